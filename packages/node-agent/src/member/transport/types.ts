import type { Refusal, Result } from '@hedgerow/core';
import type { Message } from '@hedgerow/core/internal/cluster';
import type { MemberId, NetworkId } from '@hedgerow/core/internal/crypto';
import type { AgentKey } from '../identity/keys/index.ts';
import type { Reader } from '../wording/advice.ts';
import type { DirectProtocolVersions } from './directVersions.ts';

/** What to do with a gossiped update: forward it, drop it, or drop it and penalize the sender. */
export type GossipVerdict = 'accept' | 'ignore' | 'reject';

/** Severity of a log line. */
type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** Where log lines go: a sentence, and plain data beside it. */
export type Log = (level: LogLevel, text: string, data?: Readonly<Record<string, unknown>>) => void;

/** Why a peer could not be reached. */
export type DialFault =
  | 'wrong-key'
  | 'other-network'
  | 'other-version'
  | 'wrong-identity'
  | 'self'
  | 'same-address'
  | 'bad-address'
  | 'refused'
  | 'unreachable'
  | 'no-answer'
  | 'not-hedgerow'
  | 'not-admitted'
  | 'failed';

/** A join request, from a node that this one does not know as a member. */
export interface JoinQuestion {
  /** The id of the cluster that the node wants to join. */
  readonly network: NetworkId;
  /** The invitation of the joining node's token. The field `proof` shows that the node has the token itself. */
  readonly invitation?: Uint8Array;
  readonly proof?: Uint8Array;
  /** The highest feature level that the joining node reads. A question without an invitation has none. */
  readonly level?: number;
  /** The voucher with which the joining node requests the authority key. Only `Ipam.invite` creates vouchers. */
  readonly voucher?: Uint8Array;
  /** The kind that the joining node will run as. */
  readonly kind?: MemberKind;
  /** True if the node must not join a cluster that sends container traffic in clear text. */
  readonly needsEncryption?: boolean;
  /** True if the node must be admitted as an ephemeral member. */
  readonly ephemeral?: boolean;
}

/** An agent for containers, a replica of `openIpam` or a peer of `openRanges`. */
export type MemberKind = 'host' | 'replica' | 'peer';

/** A member's answer to a join request. */
export type JoinAnswer =
  /**
   * The node is admitted. Carries the canonical bytes of the genesis, and the encoded entries that prove its
   * membership.
   */
  | {
      readonly kind: 'welcome';
      readonly genesis: Uint8Array;
      readonly proof: readonly Uint8Array[];
      /** The seed of the authority key, if the question had a valid voucher. */
      readonly authority?: Uint8Array;
    }
  | { readonly kind: 'other-network'; readonly network: string }
  /** A referral: the multiaddrs of members that may admit the joining node. */
  | { readonly kind: 'elsewhere'; readonly dial: readonly string[] }
  | { readonly kind: 'refused'; readonly code: string; readonly message: string };

/** A member and the multiaddrs that it advertises. */
export interface PeerAddresses {
  readonly member: MemberId;
  readonly dial: readonly string[];
  /** If true, one failed dial ends the attempts until the member has connected again. It must dial this node itself. */
  readonly dialsBack?: boolean;
}

/** The state of one address or member that is dialled until it is connected, for `status`. */
export interface DialState {
  /** The member at this address. It is undefined for an address from a token until an agent answers there. */
  readonly member: MemberId | undefined;
  readonly addresses: readonly string[];
  readonly connected: boolean;
  /** Failures since the last connection. */
  readonly failures: number;
  /** Why the last attempt failed, in words. */
  readonly refusal: Refusal<DialFault> | undefined;
}

/** The transport's callbacks. They are called one at a time, and never from inside a call into the transport. */
interface TransportHandlers {
  /** A session with the peer is open, so messages flow in both directions from now on. `roundTripMs` is an estimate. */
  onConnected(peer: MemberId, roundTripMs?: number): void;
  /** The session ended. `isSilent`: the peer stopped answering, instead of closing the connection. */
  onDisconnected(peer: MemberId, isSilent: boolean): void;
  /**
   * Delivers a message. A non-member may send only `hello`, and nothing further unless that proves its membership or
   * makes it a guest.
   */
  onMessage(from: MemberId, message: Message): void;
  /** Delivers a member's `sendNameLog`. The handler must validate the frame. */
  onNameLog?(from: MemberId, frame: Uint8Array): void;
  /** A dial failed for a new reason, which `dials` now reports. */
  onDialFault?(fault: DialFault): void;
  /** The reason to send a connected non-member for rejecting it. */
  rejectionReason(peer: MemberId): string;
  /** A node asks to join, or whether it is known here. `remoteIp` is the IP address at its end of the connection. */
  onJoin(
    peer: MemberId,
    question: JoinQuestion,
    remoteIp: string,
  ): JoinAnswer | Promise<JoinAnswer>;
  /** A member sent the signed list of pre-shared keys; see `sendKeys`. */
  onKeys(from: MemberId, keyRing: Uint8Array): void;
  /** A member forwarded an order about this node; see `orderLeave`. The handler must check who signed it. */
  onLeaveOrder?(order: Uint8Array): void;
  /** Answers a member's `queryStatus` for this node's status. Undefined sends no answer. */
  onStatusQuery?(): Uint8Array | undefined;
  /** Answers a member's `queryRoutes`. */
  onRoutesQuery?(): Uint8Array | undefined;
  /** Answers a member's `queryAlarms`. */
  onAlarmsQuery?(): Uint8Array | undefined;
  /** Answers a member's `query`. */
  onQuery?(question: Uint8Array, from: MemberId): Promise<Uint8Array | undefined>;
  /** Answers a member's `queryHealth`. */
  onHealthQuery?(): Promise<Uint8Array | undefined>;
  /** Answers a member's `requestScan`. */
  onScanRequest?(): Promise<Uint8Array | undefined>;
  /**
   * Processes a gossiped update, and says whether to forward it. The handler must be quick. `from` is the peer that
   * forwarded the update, which need not be its writer.
   */
  checkGossip(from: MemberId, update: Uint8Array): GossipVerdict;
}

/** Bounds of a transport, all with defaults in `defaultLimits`. */
export interface TransportLimits {
  /** The limit on inbound connections. Beyond it, only members that this node stays connected to are accepted. */
  readonly maxConnections: number;
  /**
   * The limit on on-demand connections, which are dialled for a message. At the limit, the one idle longest is closed.
   */
  readonly maxOnDemand: number;
  /** The limit on inbound connections whose handshake is still in progress. */
  readonly maxPending: number;
  /** Inbound connections that one host may open in a second. */
  readonly maxInboundPerSecond: number;
  /** How many bytes may queue for one slow peer before messages to it are dropped. */
  readonly maxQueuedBytes: number;
  /** The dialler closes an on-demand connection after this long without a message. */
  readonly idleMs: number;
}

/** The keys that listed replicas derive from their secret: one opens a connection, and one authenticates a poll. */
export interface PollKeys {
  readonly psk: Uint8Array;
  readonly mac: Uint8Array;
}

/** Answers the polls of listed replicas. `answer` must validate the question, and may throw. */
export interface PollService {
  readonly keys: PollKeys;
  answer(question: unknown): unknown;
}

/** The options of `createTransport`. */
export interface TransportOptions extends Reader {
  readonly key: AgentKey;
  /**
   * The accepted 32-byte pre-shared keys, without which no peer reaches the handshake. During a rotation there are two,
   * the one to dial with first.
   */
  readonly keys: () => readonly Uint8Array[];
  readonly network: NetworkId;
  /** Multiaddrs to listen on, `/ip4/0.0.0.0/tcp/4710`. Empty: dial only. */
  readonly listen: readonly string[];
  /** Multiaddrs to tell others, where they differ from those listened on. */
  readonly advertise?: readonly string[];
  /** Multiaddrs that are dialled until an agent answers. */
  readonly bootstrap?: readonly string[];
  /** Multiaddrs of a token: they may be old, and are dialled only while no member is connected. */
  readonly fallback?: readonly string[];
  readonly handlers: TransportHandlers;
  readonly polls?: PollService | undefined;
  /** True for a member. Other peers may only send `hello` or a join request. Default: true for all. */
  readonly admits?: (peer: MemberId) => boolean;
  /** True for a non-member that may stay connected, but only to exchange a checkpoint. Default: none. */
  readonly isGuest?: (peer: MemberId) => boolean;
  /**
   * The addresses of a member that is not in `setPeers`. A message to it opens an on-demand connection, which closes
   * after `idleMs` without traffic. Without addresses, which is the default, a message to an unconnected member is
   * dropped.
   */
  readonly lookUpAddresses?: (member: MemberId) => readonly string[] | undefined;
  /** Versions of the direct protocol to speak. Default: `directProtocolVersions`. */
  readonly versions?: DirectProtocolVersions;
  readonly limits?: Partial<TransportLimits>;
  readonly log?: Log;
}

/** The transport's traffic counters since it started. */
export interface TransportStats {
  readonly sent: number;
  readonly received: number;
  /** The bytes of messages and gossip sent, without transport overhead. */
  readonly bytesSent: number;
  readonly bytesReceived: number;
  /** The number of messages dropped because their recipient was slow or not connected. */
  readonly dropped: number;
  readonly published: number;
  readonly gossiped: number;
  readonly rejected: number;
}

/** The agent's interface for talking to other nodes. It stores nothing on disk, and never blocks on a peer. */
export interface Transport {
  /** Listens and begins to dial. Codes: `address-in-use`, `address-denied`, `address-unknown`, `listen-failed`. */
  start(): Promise<Result<void>>;
  /**
   * Sends the queued messages for up to half a second, and closes all connections. Resolves when the ports are free.
   */
  stop(): Promise<void>;
  /**
   * Queues a message for a connected peer. An unconnected member is dialled; the message waits for that if `lookUpAddresses`
   * has its addresses, and is dropped otherwise.
   */
  send(to: MemberId, message: Message): void;
  /** Sends a member a frame about a `durable=only` pool, best effort. */
  sendNameLog(to: MemberId, frame: Uint8Array): void;
  /** Broadcasts an update, best effort: anti-entropy repairs losses. */
  gossip(update: Uint8Array): void;
  /** Sends the signed list of pre-shared keys to one member or, without `to`, to all connected members. */
  sendKeys(keyRing: Uint8Array, to?: MemberId): void;
  /** Sends a connected member an order to leave, or the notice of its revocation. False if it could not be delivered. */
  orderLeave(to: MemberId, order: Uint8Array): Promise<boolean>;
  /**
   * Asks a connected member for its encoded status. Resolves to undefined if the member does not reply within a second
   * plus two round trips.
   */
  queryStatus(member: MemberId): Promise<Uint8Array | undefined>;
  /** Asks a connected member for the value of its option `routes`. It times out like `queryStatus`. */
  queryRoutes(member: MemberId): Promise<Uint8Array | undefined>;
  /** Like `queryStatus`, for a member's alarms. It dials the member first if necessary. */
  queryAlarms(member: MemberId): Promise<Uint8Array | undefined>;
  /** Like `queryAlarms`, but has the member inspect its containers again, which may take another three seconds. */
  requestScan(member: MemberId): Promise<Uint8Array | undefined>;
  /** Like `requestScan`, for whether containers can start and talk on the member. */
  queryHealth(member: MemberId): Promise<Uint8Array | undefined>;
  /** Asks a member about its addresses, and dials it if necessary. */
  query(member: MemberId, question: Uint8Array): Promise<Uint8Array | 'unreachable' | 'too-old'>;
  /** Dials these addresses now, and retries until they are connected. Resolves to the outcome of the first attempt. */
  dial(addresses: readonly string[]): Promise<Result<MemberId, Refusal<DialFault>>>;
  /**
   * Sets the members to stay connected to, with their addresses. Members in `departed` have departed permanently and are
   * never dialled. Replaces both earlier lists. With `dialsFirst`, this node does not wait for new members to dial it.
   */
  setPeers(
    peers: readonly PeerAddresses[],
    departed?: ReadonlySet<MemberId>,
    dialsFirst?: boolean,
  ): void;
  /**
   * Replaces the contacts: multiaddrs that are dialled while a member is missing, beside those that members have announced.
   * A node of a large cluster misses only its own peers, so `missing` names further members.
   */
  setContacts(addresses: readonly string[], missing: readonly MemberId[]): void;
  /** Dials the contacts now, if a member is missing. Resolves to the failures, or to none if one of them answered. */
  dialContacts(): Promise<readonly Refusal<DialFault>[]>;
  /** Closes all connections to a peer. */
  disconnect(peer: MemberId): Promise<void>;
  /** Lists the members with which a session is open, as reported by `onConnected`. */
  connected(): readonly MemberId[];
  /** The version of the direct protocol in use with a peer, from `onConnected` on; undefined when it is not connected. */
  versionOf(peer: MemberId): number | undefined;
  /** True if the member's agent has answered within the last minute, but shares no protocol version with this node. */
  runsOtherVersion(member: MemberId): boolean;
  /** The remote IP addresses of the open connections, by member. */
  remoteAddresses(): ReadonlyMap<MemberId, readonly string[]>;
  /** Multiaddrs where others can dial this node, with its member id. */
  addresses(): readonly string[];
  dials(): readonly DialState[];
  stats(): TransportStats;
}
