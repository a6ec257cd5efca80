/**
 * Computes a replica's content after it adopts a checkpoint: the base, plus the entries after the cut, which keep their
 * log positions.
 */

import {
  type Base,
  type Checkpoint,
  checkpointOf,
  maxCheckpointBytes,
} from '../checkpoint/index.ts';
import { equalBytes } from '../crypto/index.ts';
import { recordId, type SignedEntry, type SignedRegister } from '../entries/index.ts';
import { isPinStatement, memberOfPins } from '../membership/pins.ts';
import { setText } from '../register/quorum.ts';
import { type Content, OwnContent } from './content.ts';
import { livingIn, matters } from './fold.ts';
import { Log } from './log.ts';
import { EntrySet } from './set.ts';
import type { Place } from './types.ts';

type Held = Pick<Content, 'set' | 'log'>;

/** The result of `cutAt`. */
export interface AfterCut {
  readonly content: OwnContent;
  /** The positions that are no longer in the logs. */
  readonly dropped: readonly Place[];
}

/**
 * Builds the content that continues from `checkpoint`, without changing `before`. Throws if the base contradicts itself
 * or the genesis.
 */
export function cutAt(before: Held, checkpoint: Checkpoint): AfterCut {
  const { logs, tombstones } = checkpoint.base;
  const log = Log.startingAt(logs.filter(({ publisher }) => !tombstones.has(publisher)));
  const content = new OwnContent({ set: EntrySet.startingFrom(before.set, checkpoint), log });
  const dropped: Place[] = [];
  for (const place of before.log.missing(new Map())) {
    const isKept = !tombstones.has(place.publisher) && OwnContent.keep(content, place);
    if (!isKept) dropped.push(place);
  }
  return { content, dropped };
}

/**
 * Returns the entries that adopting a checkpoint would drop although they are still needed, so that this node can
 * publish them again. Such entries exist if a rolled-back member used one position twice, a retired member published
 * after the cut, or the new base does not follow from the old one.
 */
export function lostEntries(before: Held, { content, dropped }: AfterCut): readonly SignedEntry[] {
  const { view, checkpoint } = before.set.ledger;
  const had = new Map(checkpoint?.base.entries);
  for (const place of dropped) if (!content.set.has(place.id)) had.set(place.id, place.entry);
  return [...had].flatMap(([id, entry]) => {
    if (content.set.has(id)) return [];
    if (entry.type === 'register' && isPinStatement(entry))
      return isPinLost(content.set, entry) ? [entry] : [];
    const status = entry.type === 'ownership' ? view.status(recordId(entry.body)) : undefined;
    return status !== 'void' && status !== 'fallen' && matters(content.set, entry) ? [entry] : [];
  });
}

/**
 * True if a pin statement that the new base lacks must be published again. That of a departed member is not: the base
 * has dropped it together with the confirmation that ended it.
 */
function isPinLost({ ledger }: EntrySet, entry: SignedRegister): boolean {
  const member = memberOfPins(entry);
  if (member === undefined || ledger.registers.isGone(member)) return false;
  return ledger.admissions.wasAdmitted(member) && ledger.pins?.of(member) === undefined;
}

/** True if taking this base would change neither the view, nor the living members, nor their guardians. */
export function changesNothing(before: Held, base: Base): boolean {
  const trial = checkpointOf(base, 1, new Map());
  if (trial.bytes.length > maxCheckpointBytes) return false;
  const [now, then] = [before.set, cutAt(before, trial).content.set];
  const isSameView = equalBytes(
    now.ledger.view.canonicalBytes(),
    then.ledger.view.canonicalBytes(),
  );
  return isSameView && membersOf(now) === membersOf(then);
}

function membersOf(set: EntrySet): string {
  const lines = livingIn(set).map((member) => {
    const guardians = set.ledger.registers.latest(member);
    return `${member} ${guardians && setText(guardians)}`;
  });
  return lines.join('\n');
}
