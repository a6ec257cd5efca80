// Test helpers that create both kinds of replica, and publish and exchange entries.
import { fakeSigner, fakeVerify } from '../crypto/index.ts';
import type { SignedEntry } from '../entries/index.ts';
import { freshLedger, network, sample } from './fixtures.ts';
import type { Ledger } from './ledger.ts';
import { createPlainReplica, type PlainReplica } from './plainReplica.ts';
import { bytesOf, type Received, type Replica, type Update } from './types.ts';
import { createYjsReplica, type YjsReplica } from './yjsReplica.ts';

/** An empty plain replica of a member on the store 'store'. */
export function makePlain(member: string): PlainReplica {
  const options = { network, member, storeId: 'store', verify: fakeVerify, ledger: freshLedger() };
  return createPlainReplica(options);
}

/** An empty Yjs replica of a member on the store 'store'. */
export function makeYjs(member: string): YjsReplica {
  const signer = fakeSigner(member);
  const options = { network, signer, storeId: 'store', verify: fakeVerify, ledger: freshLedger() };
  return createYjsReplica(options);
}

/** Makes an empty replica of a member. */
export type ReplicaFactory = (member: string) => Replica;

/** Every kind of replica, by name. */
export const kinds: readonly (readonly [name: string, make: ReplicaFactory])[] = [
  ['plain', makePlain],
  ['yjs', makeYjs],
];

/** Publishes, as if storing took no time and never failed. */
export function publish(replica: Replica, ...entries: readonly SignedEntry[]): Update {
  const update = replica.prepare(entries);
  if (update === undefined) throw new Error('nothing was left to publish');
  const { refused } = replica.receive(update);
  if (refused !== undefined) throw new Error(refused.message);
  return update;
}

/** Publishes sample entries one by one, and returns the updates that an agent would have stored. */
export function publishSamples(replica: YjsReplica, from: number, to: number): Uint8Array[] {
  const stored: Uint8Array[] = [];
  for (let n = from; n < to; n += 1) {
    const update = replica.prepare([sample(n)]);
    if (update === undefined) continue;
    stored.push(bytesOf(update));
    replica.receive(update);
  }
  return stored;
}

/** Sends `to` the entries of `from` that it lacks according to its vector. */
export function pull(to: Replica, from: Replica): Received | undefined {
  const update = from.diff(to.vector());
  return update === undefined ? undefined : to.receive(update);
}

/** A replica's state for comparisons, without the publishers of its entries. */
export function contents(replica: Replica): unknown {
  const { size, members } = replica;
  return { hash: replica.hash(), ids: replica.ids(), size, members, ...ledgerContents(replica) };
}

/** A ledger's state for comparisons, as far as it concerns the fixtures. */
export function ledgerContents({
  view,
  registers,
  admissions,
}: Pick<Ledger, 'view' | 'registers' | 'admissions'>): object {
  const sets = [1, 2, 3].map((epoch) => registers.setOf('silent', epoch));
  const latest = registers.latest('silent');
  const departed = ['silent', 'lost'].map((member) => registers.isGone(member));
  return {
    view: view.canonicalBytes(),
    sets,
    latest,
    gone: departed,
    admitted: admissions.members(),
  };
}

/** Some entries of every sort. */
export function samples(first: number, count: number): SignedEntry[] {
  return Array.from({ length: count }, (_, n) => sample(first + n));
}

/** Runs anti-entropy between two replicas: exchanges diffs, compares entry ids, then exchanges diffs again. */
export function syncReplicas(one: Replica, other: Replica): void {
  pull(one, other);
  pull(other, one);
  const [oneIds, otherIds] = [one.ids(), other.ids()];
  for (const [replica, ids, peerIds] of [
    [one, oneIds, new Set(otherIds)],
    [other, otherIds, new Set(oneIds)],
  ] as const) {
    const update = replica.republish(ids.filter((id) => !peerIds.has(id)));
    if (update !== undefined) replica.receive(update);
  }
  pull(one, other);
  pull(other, one);
}
