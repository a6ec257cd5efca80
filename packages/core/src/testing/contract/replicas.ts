/** Replicas of one cluster, as honest nodes start with them and as liars fake what comes of them. */
import type { MemberId, Signer } from '../../crypto/types.ts';
import type { GiveUpOrder, Order } from '../../entries/order.ts';
import type {
  ClusterEntry,
  MembershipEntry,
  RecordId,
  RulingBody,
  SignedEntry,
} from '../../entries/types.ts';
import type { Pool, Properties } from '../../pool/types.ts';
import type { Replica, Update, Vector } from '../../replica/types.ts';
import type { Disk } from './disk.ts';

/** Makes replicas. */
export interface Replicas {
  /** A replica without anything, or with only this encoded checkpoint. */
  empty(signer: Signer, storeId: string, checkpoint?: Uint8Array): Replica;
  /** A replica with everything that a disk has. */
  load(signer: Signer, disk: Disk): Replica;
  /** What the store of a new member begins with. */
  birth(signer: Signer, storeId: string): readonly Update[];
  /** What an authority signs to take a member out and to keep all others. */
  revoke(member: MemberId): readonly MembershipEntry[];
  /** An authority's word on what a pool is like from now on: later than all before. */
  change(pool: string, properties: Properties): ClusterEntry;
  /** An authority's wish for one more pool, or for a wider one that has the prefix `grows` now: later than all before. */
  want(pool: Pool, grows?: string): ClusterEntry;
  /** An authority rules. */
  rule(body: RulingBody): ClusterEntry;
  /** An authority's word that a member is off for good. */
  order(member: MemberId): Order;
  /** An authority's word that a member is given up, and who is the heir. */
  giveUp(member: MemberId, heir: MemberId): GiveUpOrder;
  /** What a liar can publish: any entry under any id, in good form, after the proof that the liar is a member. */
  published(signer: Signer, storeId: string, id: RecordId, entry: SignedEntry): Update;
  /** A vector that says so. */
  vectorOf(next: ReadonlyMap<number, number>): Vector;
}
