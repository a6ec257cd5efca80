/** A node's checkpoint, for programs and for people. */
import type { NamedMember } from './disputeTypes.ts';
import { plural, shortId } from './terminal.ts';

/** The checkpoint that a node's replicated set starts from. */
export interface CheckpointReport {
  /** Counts checkpoints from 1; 0 before the first. */
  readonly generation: number;
  /** Absent before the first checkpoint. */
  readonly id?: string;
  /** The entries in this node's logs, which the next checkpoint replaces. */
  readonly entries: number;
  /** The number of entries at which the next checkpoint is due. */
  readonly dueAt: number;
  /** True while the alarm `checkpoint` has the cause `overdue`. */
  readonly isOverdue: boolean;
  /** Before the first checkpoint: the members that are not known to support checkpoints. */
  readonly waitsFor: readonly NamedMember[];
  /** A checkpoint that other members offer and this node has not taken. */
  readonly offered?: {
    readonly generation: number;
    readonly id: string;
    readonly members: readonly NamedMember[];
  };
}

const maxNamed = 20;

/** The paragraph of `status`. There is none before the first checkpoint, unless that is due and waits for members. */
export function checkpointText(report: CheckpointReport | undefined): readonly string[] {
  if (report === undefined) return [];
  const { generation, id, entries, dueAt, waitsFor } = report;
  if (id !== undefined) return [`checkpoint  generation ${generation}, id ${id}`];
  if (entries < dueAt || waitsFor.length === 0) return [];
  const names = waitsFor.map(({ member, name }) => name || shortId(member)).sort();
  const more = names.length > maxNamed ? ` and ${names.length - maxNamed} more` : '';
  return [
    `checkpoint  the first one waits for ${plural(names.length, 'member')} to be upgraded: ${names.slice(0, maxNamed).join(', ')}${more}`,
  ];
}

/** Text of `checkpoint take`. */
export function takenText({ generation, id }: CheckpointReport): string {
  return `This node has the checkpoint ${id} (generation ${generation}).`;
}
