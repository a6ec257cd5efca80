/** A node's checkpoint, for programs and for people. */

import type { CheckpointReport } from '../../contract/checkpoints.ts';
import { plural, shortId } from '../../support/text.ts';

const maxNamed = 20;

/** The paragraph of `status`. There is none before the first checkpoint, unless that is offered, or is due and waits for members. */
export function checkpointText(report: CheckpointReport | undefined): readonly string[] {
  if (report === undefined) return [];
  const { generation, id, entries, dueAt, waitsFor, offered } = report;
  const own = id === undefined ? 'none' : `generation ${generation}, id ${id}`;
  if (offered !== undefined)
    return [
      `checkpoint  ${own}\n  Other members offer generation ${offered.generation}. Until this node takes it, its members, guardians and address counts may be out of date.`,
    ];
  if (id !== undefined) return [`checkpoint  ${own}`];
  if (entries < dueAt || waitsFor.length === 0) return [];
  const names = waitsFor.map(({ member, name }) => name || shortId(member)).sort();
  const more = names.length > maxNamed ? ` and ${names.length - maxNamed} more` : '';
  return [
    `checkpoint  the first one waits for ${plural(names.length, 'member')} to be upgraded: ${names.slice(0, maxNamed).join(', ')}${more}`,
  ];
}

/** Text of `checkpoint take`. */
export function takenText({ generation, id, offered }: CheckpointReport): string {
  const own = `This node has the checkpoint ${id} (generation ${generation}).`;
  if (offered === undefined) return own;
  return `${own} Other members still offer generation ${offered.generation}. To take that, read its id from "hedgerow status" on a member that you trust.`;
}
