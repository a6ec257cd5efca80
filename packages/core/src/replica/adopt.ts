/**
 * Computes a replica's content after it adopts a checkpoint: the base, plus the entries after the cut, which keep their
 * log positions.
 */

import {
  type Base,
  buildCheckpoint,
  type Checkpoint,
  maxCheckpointBytes,
} from '../checkpoint/index.ts';
import { equalBytes } from '../crypto/index.ts';
import {
  type RecordId,
  recordId,
  type SignedEntry,
  type SignedRegister,
} from '../entries/index.ts';
import { isPinStatement, memberOfPins } from '../membership/pins.ts';
import { setText } from '../register/quorum.ts';
import { runToEnd, type Work } from '../work.ts';
import { basePlaces } from './basePlaces.ts';
import { type Content, OwnContent } from './content.ts';
import { livingIn, matters } from './fold.ts';
import { Log } from './log.ts';
import { EntrySet } from './set.ts';
import type { Place } from './types.ts';

type Held = Pick<Content, 'set' | 'log'>;

/**
 * The content that continues from a checkpoint. It is built beside the replica's own, which it does not change, and
 * which may receive entries meanwhile. It is void once the replica has adopted any checkpoint.
 */
export class Successor {
  readonly checkpoint: Checkpoint;
  readonly content: OwnContent;
  /** The positions that are no longer in the logs. */
  readonly dropped: Place[] = [];
  readonly #before: Held;
  /** For each of the replica's logs, the first clock that is neither kept nor dropped yet. */
  readonly #next = new Map<number, number>();
  /** The entries that the new content lacks, except those that `lostEntries` has found to be obsolete. */
  readonly #lacking = new Map<RecordId, Place>();

  private constructor({ set, log }: Held, checkpoint: Checkpoint) {
    const { logs, tombstones } = checkpoint.base;
    this.checkpoint = checkpoint;
    this.#before = { set, log };
    this.content = new OwnContent({
      set: EntrySet.restarted(set, checkpoint),
      log: Log.startingAt(logs.filter(({ publisher }) => !tombstones.has(publisher))),
    });
  }

  /** Builds the content. Throws if the base contradicts itself or the genesis. */
  static *build(before: Held, checkpoint: Checkpoint): Work<Successor> {
    const { base } = checkpoint;
    yield base.records.length;
    const successor = new Successor(before, checkpoint);
    yield base.records.length;
    for (const place of basePlaces(base)) {
      successor.content.set.add(place, place.entry);
      yield 1;
    }
    for (const place of basePlaces(before.set.ledger.checkpoint?.base))
      if (!base.entries.has(place.id)) successor.#lacking.set(place.id, place);
    yield* successor.catchUp();
    return successor;
  }

  /** Keeps or drops the positions that the replica has now. Those that arrive during a pause need another call. */
  *catchUp(): Work<void> {
    const { content } = this;
    const { tombstones } = this.checkpoint.base;
    for (const place of this.#before.log.missing(new Map(this.#next))) {
      this.#next.set(place.client, place.clock + 1);
      const isKept = !tombstones.has(place.publisher) && OwnContent.keep(content, place);
      if (!isKept) this.dropped.push(place);
      if (!content.set.has(place.id)) this.#lacking.set(place.id, place);
      yield 1;
    }
  }

  /**
   * Catches up, and returns the entries that adopting the checkpoint would drop although they are still needed, so that
   * this node can publish them again. Such entries exist if a rolled-back member used one position twice, a retired
   * member published after the cut, or the new base does not follow from the old one.
   */
  *lostEntries(): Work<readonly SignedEntry[]> {
    yield* this.catchUp();
    const { set } = this.content;
    const lost: SignedEntry[] = [];
    for (const [id, { entry }] of this.#lacking) {
      if (!set.has(id) && isLost(this.#before.set, set, entry)) lost.push(entry);
      else this.#lacking.delete(id);
      yield 1;
    }
    return lost;
  }
}

function isLost({ ledger: { view } }: EntrySet, after: EntrySet, entry: SignedEntry): boolean {
  if (entry.type === 'register' && isPinStatement(entry)) return isPinLost(after, entry);
  const status = entry.type === 'ownership' ? view.status(recordId(entry.body)) : undefined;
  return status !== 'void' && status !== 'fallen' && matters(after, entry);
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
export function* changesNothing(before: Held, base: Base): Work<boolean> {
  const trial = buildCheckpoint(base, 1, new Map());
  if (trial.bytes.length > maxCheckpointBytes) return false;
  const successor = yield* Successor.build(before, trial);
  yield* successor.catchUp();
  // Both sides must have the same entries, so no pause comes between the next two lines.
  runToEnd(successor.catchUp());
  const [view, members] = [before.set.ledger.view.canonicalBytes(), membersOf(before.set)];
  yield base.records.length;
  const { set } = successor.content;
  return equalBytes(view, set.ledger.view.canonicalBytes()) && members === membersOf(set);
}

function membersOf(set: EntrySet): string {
  const lines = livingIn(set).map((member) => {
    const guardians = set.ledger.registers.latest(member);
    return `${member} ${guardians && setText(guardians)}`;
  });
  return lines.join('\n');
}
