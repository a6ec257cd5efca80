/**
 * Finds a voter whose disk has lost what it confirmed. Replicas store and pass on a mark for each voter: the highest
 * index that it has reported as stored. The voter itself compares its mark with its state, because to others a late
 * message looks like a rollback.
 */
import type { MemberId } from '../crypto/types.ts';
import type { Message, VoterProgress } from './messages.ts';
import { type Replica, stepDown } from './replica.ts';
import type { Voter } from './types.ts';

/** Raises the marks by what a message shows. If this replica is below its own mark, it becomes a new store. */
export function recordVoterProgress(replica: Replica, from: MemberId, message: Message): void {
  const { storage } = replica;
  const { at, accepted, marks: knownMarks = [] } = storage.head;
  const sender = { member: from, store: message.store, index: storedIndexIn(message) };
  const all = [...knownMarks, ...(message.marks ?? []), sender];
  if (highestStoredIndex(all, replica.self) > (accepted?.entry ?? at).index)
    switchToNewStoreId(replica);
  const voterProgress = storage.table.voters.map((voter) => ({
    ...voter,
    index: highestStoredIndex(all, voter),
  }));
  if (
    voterProgress.length !== knownMarks.length ||
    voterProgress.some((progress) => progress.index > highestStoredIndex(knownMarks, progress))
  )
    storage.update({ marks: voterProgress });
}

/** Only some messages wait for the disk. The others may name a position that a crash undoes. */
function storedIndexIn(message: Message): number {
  if (message.type === 'vote') return message.entry.index;
  return message.type === 'state' ? message.at.index : 0;
}

function highestStoredIndex(
  voterProgress: readonly VoterProgress[],
  { member, store }: Voter,
): number {
  const matchingProgress = voterProgress.filter(
    (progress) => progress.member === member && progress.store === store,
  );
  return Math.max(0, ...matchingProgress.map(({ index }) => index));
}

/** Gives up this replica's vote. The leader makes it a voter again once its table is current. */
export function switchToNewStoreId(replica: Replica): void {
  const { self, storage } = replica;
  const storeSuffix = `+${self.start}/${++replica.serial}`;
  storage.update({ storeSuffix });
  replica.self = { ...self, store: originalStoreId(self.store) + storeSuffix };
  replica.isNewStore = true;
  stepDown(replica);
}

/** True if the voter's member still has that database, but in another state than the one that voted. */
export function isRolledBack({ self, peers }: Replica, { member, store }: Voter): boolean {
  const current = member === self.member ? self.store : (peers.get(member)?.store ?? store);
  return current !== store && originalStoreId(current) === originalStoreId(store);
}

function originalStoreId(store: string): string {
  return store.replace(/\+.*/, '');
}
