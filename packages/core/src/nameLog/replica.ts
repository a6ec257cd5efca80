/** The state of one replica, and the two ways in which it sends a message. */
import type { MemberId } from '../crypto/types.ts';
import type { RecentConflictKeys } from './lateCalls.ts';
import { peerTimeoutMs, type SizeLimits } from './limits.ts';
import type { Body, CommandBatch, Message, MessageHeader } from './messages.ts';
import type { Accepted, Entry, Position, Row } from './rows.ts';
import type { Storage } from './storage.ts';
import type { Table } from './table.ts';
import type {
  NameChange,
  NameCommand,
  NameLogIdentity,
  NameLogStatus,
  NameLogView,
  NameOutcome,
  Voter,
} from './types.ts';

/** A peer's state, as its latest message reported it. */
interface Peer extends MessageHeader {
  readonly lastContactMs: number;
  /** The last index that the peer has reported as being on its disk. */
  readonly storedIndex: number;
  /** True if its history contradicts this replica's. */
  isRival: boolean;
}

/** The replicas that decide an entry: a majority of the voters, or all members in a census. */
export interface Electorate {
  readonly voters: readonly Voter[];
  readonly isCensus: boolean;
}

/** A replica that collects promises. */
export interface Candidate {
  readonly type: 'candidate';
  readonly electorate: Electorate;
  readonly promises: Map<MemberId, Accepted | undefined>;
}

/** A batch in the leader's queue. */
export interface QueuedBatch {
  readonly batch: CommandBatch;
  /** True if its sender has repeated it with a later `seen`. */
  readonly isRenewed: boolean;
  /** When the leader asked the sender to renew it. */
  renewRequestedAtMs?: number;
}

/** A replica that proposes entries, one at a time. */
export interface Leader {
  readonly type: 'leader';
  readonly electorate: Electorate;
  readonly sinceMs: number;
  /** Since when a member has been ready to become a voter. */
  standbyReadySinceMs?: number | undefined;
  /** The batches that wait for the next entry. */
  readonly batches: Map<MemberId, QueuedBatch>;
  readonly recentKeys: RecentConflictKeys;
  proposal?: { readonly entry: Entry; readonly votes: Set<MemberId>; sentMs: number } | undefined;
}

/** An entry with the position that it follows. */
interface LinkedEntry {
  readonly after: Position;
  readonly entry: Entry;
}

/** A snapshot that this replica sends. */
export interface SnapshotUpload {
  readonly id: string;
  readonly of: Position;
  readonly rows: readonly Row[];
  lastUsedMs: number;
}

/** A snapshot that this replica receives. */
export interface SnapshotDownload {
  readonly id: string;
  readonly from: MemberId;
  readonly generation: number;
  readonly table: Table;
  offset: number;
}

/** The batch that this replica is forwarding. */
export interface ForwardedBatch {
  readonly id: string;
  readonly calls: readonly number[];
  commands: readonly NameCommand[];
  /** The calls that have not been cancelled. */
  readonly awaitedCalls: Set<number>;
  /** The leader wants the batch again once this replica has applied this index. */
  renewAtIndex?: number | undefined;
  sent?: { readonly to: MemberId; readonly term: number; readonly atMs: number } | undefined;
}

/** A message with its recipient. */
export interface OutgoingMessage {
  readonly to: MemberId;
  readonly message: Message;
}

/** The state of `sleep.ts`. */
interface SleepState {
  /** The last reading of the program's clock. */
  realClockMs: number;
  /** When the replica last had work. */
  lastActiveMs: number;
  /** The time at which the replica's clock last paused. */
  pausedAtMs: number;
  /** For how long the replica's clock may stay paused before the next heartbeat. */
  remainingMs: number;
  /** The peers that have offered the current sleep, or agreed to it. */
  readonly idlePeers: Set<MemberId>;
}

/** Everything that a replica knows. Only `storage` survives a restart. */
export interface Replica {
  self: NameLogIdentity;
  readonly sizes: SizeLimits;
  readonly storage: Storage;
  readonly peers: Map<MemberId, Peer>;
  view: NameLogView;
  /** The replica's own clock, which pauses while it sleeps. */
  nowMs: number;
  readonly sleep: SleepState;
  /** Numbers the calls, batches and snapshots of this start. */
  serial: number;
  /** True if the replica has become a new store since its start. */
  isNewStore?: boolean;
  /** The members' answers to a copied store. Its own answer completes the confirmation. */
  readonly witnesses: Map<MemberId, Message<'witness'>>;
  invalidEntry?: NameLogStatus['invalidEntry'];

  role?: Candidate | Leader | undefined;
  /** The leader that this replica follows. `proposal` is that leader's entry, if one awaits this replica's vote. */
  following?:
    | {
        readonly member: MemberId;
        readonly lastContactMs: number;
        proposal: LinkedEntry | undefined;
      }
    | undefined;
  campaignAtMs?: number | undefined;
  heartbeatAtMs: number;

  /** The recently applied entries, the oldest first. Each is keyed by the index of the entry before it. */
  readonly tail: Map<number, LinkedEntry & { readonly appliedMs: number }>;
  tailWeight: number;
  readonly uploads: Map<MemberId, SnapshotUpload>;
  download?: SnapshotDownload | undefined;
  fetchAtMs: number;

  /** The calls that have not been forwarded yet. */
  readonly queue: Map<number, NameCommand>;
  forwarded?: ForwardedBatch | undefined;

  readonly outbox: OutgoingMessage[];
  /** The messages that wait for the next write. A later one replaces one of the same type to the same member. */
  readonly heldMessages: Map<string, OutgoingMessage>;
  readonly answers: { readonly call: number; readonly outcome: NameOutcome }[];
  readonly changes: NameChange[];
}

/** The leader with which this replica is in direct contact, which may be itself. */
export function leaderOf({ role, self, following, nowMs }: Replica): MemberId | undefined {
  if (role?.type === 'leader') return self.member;
  return following && nowMs - following.lastContactMs < peerTimeoutMs
    ? following.member
    : undefined;
}

/**
 * Returns the state that a member last reported, or undefined if it is unreachable. A replica always reaches itself.
 */
export function lastReportedHeader(replica: Replica, member: MemberId): MessageHeader | undefined {
  if (member === replica.self.member) return headerOf(replica);
  const peer = replica.peers.get(member);
  return peer && replica.nowMs - peer.lastContactMs < peerTimeoutMs ? peer : undefined;
}

/** Like `lastReportedHeader`, but a member with a contradicting history counts as unreachable. */
export function reachablePeer(replica: Replica, member: MemberId): MessageHeader | undefined {
  return replica.peers.get(member)?.isRival ? undefined : lastReportedHeader(replica, member);
}

/** True while the store may be an outdated copy, which must neither promise nor vote. */
export function isStoreUnconfirmed({ view, witnesses, self }: Replica): boolean {
  return view.isCopied === true && !witnesses.has(self.member);
}

/** The members other than this one. */
export function otherMembers({ view, self }: Replica): readonly MemberId[] {
  return view.members.filter((member) => member !== self.member);
}

/** The other members that are reachable. */
export function followers(replica: Replica): readonly MemberId[] {
  return otherMembers(replica).filter((member) => reachablePeer(replica, member));
}

/** Sends a message without waiting for a disk write. Promises and votes must use `sendWhenStored` instead. */
export function send(replica: Replica, recipients: readonly MemberId[], body: Body): void {
  const message = { ...headerOf(replica), ...body };
  for (const to of recipients) replica.outbox.push({ to, message });
}

/** Sends a message once the replica's present state is on disk. */
export function sendWhenStored(
  replica: Replica,
  to: MemberId,
  body: Body & Partial<MessageHeader>,
): void {
  replica.heldMessages.set(`${to} ${body.type}`, {
    to,
    message: { ...headerOf(replica), ...body },
  });
}

/** Stops leading, campaigning and following. */
export function stepDown(replica: Replica): void {
  replica.role = undefined;
  replica.following = undefined;
  replica.campaignAtMs = undefined;
}

function headerOf(replica: Replica): MessageHeader {
  const { term, at, marks = [], hasForked } = replica.storage.head;
  const hasLeader = leaderOf(replica) !== undefined;
  return {
    store: replica.self.store,
    term,
    at,
    isLeaving: replica.view.isLeaving,
    hasLeader,
    marks,
    ...(isStoreUnconfirmed(replica) && { isUnconfirmed: true }),
    ...(hasForked && { mustSuspend: true }),
  };
}
