/**
 * Computes a replica's content after it adopts a checkpoint: the base, plus the entries after the cut, which keep their
 * log positions.
 */

import {
  buildCheckpoint,
  type Checkpoint,
  type CheckpointBase,
  maxCheckpointBytes,
} from '../checkpoint/index.ts';
import { equalBytes } from '../crypto/index.ts';
import {
  type RecordId,
  recordId,
  type SignedEntry,
  type SignedRegister,
} from '../entries/index.ts';
import { isPinStatement, memberOfPinStatement } from '../membership/pins.ts';
import { guardianSetText } from '../register/quorum.ts';
import { runToEnd, type Work } from '../work.ts';
import { basePositions } from './basePositions.ts';
import { type ReplicaContent, UnsharedContent } from './content.ts';
import { livingMembers, mustRetain } from './fold.ts';
import { Log } from './log.ts';
import { EntrySet } from './set.ts';
import type { Place } from './types.ts';

type SetAndLog = Pick<ReplicaContent, 'set' | 'log'>;

/**
 * The content that continues from a checkpoint. It is built beside the replica's own, which it does not change, and
 * which may receive entries meanwhile. It is void once the replica has adopted any checkpoint.
 */
export class SuccessorContent {
  readonly checkpoint: Checkpoint;
  readonly content: UnsharedContent;
  /** The positions that are no longer in the logs. */
  readonly dropped: Place[] = [];
  readonly #previous: SetAndLog;
  /** For each of the replica's logs, the first clock that is neither kept nor dropped yet. */
  readonly #nextClocks = new Map<number, number>();
  /** The entries that the new content lacks, except those that `lostEntries` has found to be obsolete. */
  readonly #missingEntries = new Map<RecordId, Place>();

  private constructor({ set, log }: SetAndLog, checkpoint: Checkpoint) {
    const { logs, tombstones } = checkpoint.base;
    this.checkpoint = checkpoint;
    this.#previous = { set, log };
    this.content = new UnsharedContent({
      set: EntrySet.emptyFrom(set, checkpoint),
      log: Log.startingAt(logs.filter(({ publisher }) => !tombstones.has(publisher))),
    });
  }

  /** Builds the content. Throws if the base contradicts itself or the genesis. */
  static *build(previous: SetAndLog, checkpoint: Checkpoint): Work<SuccessorContent> {
    const { base } = checkpoint;
    yield base.records.length;
    const successor = new SuccessorContent(previous, checkpoint);
    yield base.records.length;
    for (const position of basePositions(base)) {
      successor.content.set.add(position, position.entry);
      yield 1;
    }
    for (const position of basePositions(previous.set.ledger.checkpoint?.base))
      if (!base.entries.has(position.id)) successor.#missingEntries.set(position.id, position);
    yield* successor.catchUp();
    return successor;
  }

  /** Keeps or drops the positions that the replica has now. Those that arrive during a pause need another call. */
  *catchUp(): Work<void> {
    const { content } = this;
    const { tombstones } = this.checkpoint.base;
    for (const position of this.#previous.log.missing(new Map(this.#nextClocks))) {
      this.#nextClocks.set(position.client, position.clock + 1);
      const isKept = !tombstones.has(position.publisher) && UnsharedContent.keep(content, position);
      if (!isKept) this.dropped.push(position);
      if (!content.set.has(position.id)) this.#missingEntries.set(position.id, position);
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
    for (const [id, { entry }] of this.#missingEntries) {
      if (!set.has(id) && isNeededButDropped(this.#previous.set, set, entry)) lost.push(entry);
      else this.#missingEntries.delete(id);
      yield 1;
    }
    return lost;
  }
}

function isNeededButDropped(
  { ledger: { view } }: EntrySet,
  after: EntrySet,
  entry: SignedEntry,
): boolean {
  if (entry.type === 'register' && isPinStatement(entry)) return isPinLost(after, entry);
  const status = entry.type === 'ownership' ? view.status(recordId(entry.body)) : undefined;
  return status !== 'void' && status !== 'fallen' && mustRetain(after, entry);
}

/**
 * True if a pin statement that the new base lacks must be published again. That of a departed member is not: the base
 * has dropped it together with the confirmation that ended it.
 */
function isPinLost({ ledger }: EntrySet, entry: SignedRegister): boolean {
  const member = memberOfPinStatement(entry);
  if (member === undefined || ledger.registers.isGone(member)) return false;
  return ledger.admissions.wasAdmitted(member) && ledger.pins.of(member) === undefined;
}

/** True if taking this base would change neither the view, nor the living members, nor their guardians. */
export function* basePreservesState(previous: SetAndLog, base: CheckpointBase): Work<boolean> {
  const trialCheckpoint = buildCheckpoint(base, 1, new Map());
  if (trialCheckpoint.bytes.length > maxCheckpointBytes) return false;
  const successor = yield* SuccessorContent.build(previous, trialCheckpoint);
  yield* successor.catchUp();
  // Both sides must have the same entries, so no pause comes between the next two lines.
  runToEnd(successor.catchUp());
  const [view, members] = [
    previous.set.ledger.view.canonicalBytes(),
    membersFingerprint(previous.set),
  ];
  yield base.records.length;
  const { set } = successor.content;
  return equalBytes(view, set.ledger.view.canonicalBytes()) && members === membersFingerprint(set);
}

function membersFingerprint(set: EntrySet): string {
  const lines = livingMembers(set).map((member) => {
    const guardians = set.ledger.registers.latest(member);
    return `${member} ${guardians && guardianSetText(guardians)}`;
  });
  return lines.join('\n');
}
