import type { Refusal, Result } from '@hedgerow/core';
import type { Message } from '@hedgerow/core/cluster';
import type { MemberId, NetworkId } from '@hedgerow/core/crypto';
import type { AgentKey } from '../identity/keys/index.ts';
import type { DirectVersions } from './directVersions.ts';

/** What is to become of a gossiped update: pass it on, drop it, or drop it and blame who sent it. */
export type Verdict = 'accept' | 'ignore' | 'reject';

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

/** What somebody asks who is no member, or not known as one here. */
export interface JoinQuestion {
  /** The network that it means. */
  readonly network: NetworkId;
  /** The invitation of a token, and the proof that the asker has that token. */
  readonly invitation?: Uint8Array;
  readonly proof?: Uint8Array;
  /** The feature level of the asker. Version 2 of the join protocol does not carry it. */
  readonly level?: number;
}

/** What a member answers. */
export type JoinAnswer =
  /** The asker is a member: the canonical bytes of the genesis, and the entries that prove it, encoded. */
  | {
      readonly kind: 'welcome';
      readonly genesis: Uint8Array;
      readonly proof: readonly Uint8Array[];
    }
  | { readonly kind: 'other-network'; readonly network: string }
  /** Members that may let the asker in are at these multiaddrs. */
  | { readonly kind: 'elsewhere'; readonly dial: readonly string[] }
  | { readonly kind: 'refused'; readonly code: string; readonly message: string };

/** Where a member can be dialled, as it says of itself. */
export interface PeerAddresses {
  readonly member: MemberId;
  readonly dial: readonly string[];
}

/** One place that is dialled until it is connected, for `status`. */
export interface DialState {
  /** Unknown for an address from a token that nobody has answered at yet. */
  readonly member: MemberId | undefined;
  readonly addresses: readonly string[];
  readonly connected: boolean;
  /** Failures since the last connection. */
  readonly failures: number;
  /** Why the last attempt failed, in words. */
  readonly refusal: Refusal<DialFault> | undefined;
}

/** What the transport tells. Called one at a time, never from inside a call into the transport. */
interface TransportHandlers {
  /** The peer's messages arrive and ours leave. `onMessage` and `send` make sense from here on. `roundTripMs` is an estimate. */
  onConnected(peer: MemberId, roundTripMs?: number): void;
  /** `isSilent`: it did not answer any more. */
  onDisconnected(peer: MemberId, isSilent: boolean): void;
  /** From who is no member this is a greeting, and the last message unless it shows that the peer is one. */
  onMessage(from: MemberId, message: Message): void;
  /** Why somebody who is connected is turned away, in words for it. */
  whyNot(peer: MemberId): string;
  /** Somebody asks to come in, or whether it is known here. `seenAt`: the IP address at its end of the connection. */
  onJoin(peer: MemberId, question: JoinQuestion, seenAt: string): JoinAnswer;
  /** A member tells which pre-shared keys are in use, see `tellKeys`. */
  onKeys(from: MemberId, told: Uint8Array): void;
  /** A member passes on what `orderLeave` has about this node. Whoever may have signed it. */
  onOrdered?(order: Uint8Array): void;
  /** A member asks how this node is, see `ask`. It gets no answer where there is none. */
  onAsked?(): Uint8Array | undefined;
  /** The same for `askRoutes`. */
  onAskedRoutes?(): Uint8Array | undefined;
  /** The same for `askAlarms`. */
  onAskedAlarms?(): Uint8Array | undefined;
  /** The same for `query`. */
  onQuery?(question: Uint8Array): Promise<Uint8Array | undefined>;
  /** The same for `askToLook`. */
  onAskedToLook?(): Promise<Uint8Array | undefined>;
  /**
   * Takes an update in, and says whether it may be passed on to others. Must be quick. `from` is the neighbour, not the
   * author.
   */
  checkGossip(from: MemberId, update: Uint8Array): Verdict;
}

/** Bounds of a transport, all with defaults in `defaultLimits`. */
export interface Limits {
  /** Connections that others dialled; beyond it only members to stay connected with are taken. */
  readonly maxConnections: number;
  /** Connections dialled for a message; for one more, that which has been quiet for longest ends. */
  readonly maxVisits: number;
  /** Inbound connections whose handshake has not ended. */
  readonly maxPending: number;
  /** Inbound connections that one host may open in a second. */
  readonly maxInboundPerSecond: number;
  /** What waits for one slow peer before messages to it are dropped. */
  readonly maxQueuedBytes: number;
  /** A connection that nobody stays with is closed by who dialled it when nothing was said for so long. */
  readonly idleMs: number;
}

/** How to make a transport. */
export interface TransportOptions {
  readonly key: AgentKey;
  /**
   * 32 bytes that all members share: without them nobody gets as far as a handshake. Two while they change, the one to
   * dial with first.
   */
  readonly keys: () => readonly Uint8Array[];
  readonly network: NetworkId;
  /** Multiaddrs to listen on, `/ip4/0.0.0.0/tcp/4710`. Empty: dial only. */
  readonly listen: readonly string[];
  /** Multiaddrs to tell others, where they differ from those listened on. */
  readonly advertise?: readonly string[];
  /** Multiaddrs that are dialled until somebody answers there. */
  readonly bootstrap?: readonly string[];
  /** Multiaddrs of a token: they may be old, and are dialled only while no member is connected. */
  readonly fallback?: readonly string[];
  readonly handlers: TransportHandlers;
  /** True for a member; others may greet and ask to come in, and no more. Everybody by default. */
  readonly admits?: (peer: MemberId) => boolean;
  /** True for a non-member that may stay connected, but only to exchange a checkpoint. Default: none. */
  readonly isGuest?: (peer: MemberId) => boolean;
  /**
   * Where a member is that was not given to `setPeers`. A message to it connects the two; the connection ends when nothing was
   * said for a minute. Undefined where a message to somebody who is not connected is dropped, which is so by default.
   */
  readonly placesOf?: (member: MemberId) => readonly string[] | undefined;
  /** Versions of the direct protocol to speak. Default: `directVersions`. */
  readonly versions?: DirectVersions;
  readonly limits?: Partial<Limits>;
  readonly log?: Log;
}

/** Counts since the start. */
export interface TransportStats {
  readonly sent: number;
  readonly received: number;
  /** Of messages and gossip, without what the transport adds. */
  readonly bytesSent: number;
  readonly bytesReceived: number;
  /** Messages that a slow or absent peer made us drop. */
  readonly dropped: number;
  readonly published: number;
  readonly gossiped: number;
  readonly rejected: number;
}

/** The network as the agent sees it. Nothing here is durable, and nothing waits for a peer. */
export interface Transport {
  /** Listens and begins to dial. Codes: `address-in-use`, `address-denied`, `address-unknown`, `listen-failed`. */
  start(): Promise<Result<void>>;
  /** Sends what waits, within half a second, and closes everything; resolves when the ports are free. */
  stop(): Promise<void>;
  /** Hands a message to a connected peer's queue. Others are dialled, and get it where `placesOf` knows them; else it is dropped. */
  send(to: MemberId, message: Message): void;
  /** Tells everybody, best effort: anti-entropy makes up for what is lost. */
  gossip(update: Uint8Array): void;
  /** Tells this member which pre-shared keys are in use, or all that are connected. */
  tellKeys(told: Uint8Array, to?: MemberId): void;
  /** Passes an order to leave, or the word that it was taken out, on to a connected member. False where it did not take it. */
  orderLeave(to: MemberId, order: Uint8Array): Promise<boolean>;
  /** How a connected member is, in its own bytes; undefined when it does not say within a second. */
  ask(member: MemberId): Promise<Uint8Array | undefined>;
  /** The same for a member's mode of `routes`. */
  askRoutes(member: MemberId): Promise<Uint8Array | undefined>;
  /** The same for a member's alarms. In a large cluster it connects first, which may take three more seconds. */
  askAlarms(member: MemberId): Promise<Uint8Array | undefined>;
  /** The same for the result of a new look at its containers, which may take three seconds more. */
  askToLook(member: MemberId): Promise<Uint8Array | undefined>;
  /** Asks a member about its addresses, and dials it if necessary. */
  query(member: MemberId, question: Uint8Array): Promise<Uint8Array | 'unreachable' | 'too-old'>;
  /** Dials these addresses now and until they are connected; the outcome of the first attempt. */
  dial(addresses: readonly string[]): Promise<Result<MemberId, Refusal<DialFault>>>;
  /**
   * The members that are known, with their addresses: dialled until connected. Those who are `gone` for good are
   * not dialled at all. Replaces both lists before.
   */
  setPeers(peers: readonly PeerAddresses[], gone?: ReadonlySet<MemberId>): void;
  /** Closes all connections to a peer. */
  disconnect(peer: MemberId): Promise<void>;
  /** Members that are connected, as `onConnected` told. */
  connected(): readonly MemberId[];
  /** The version of the direct protocol in use with a peer, from `onConnected` on; undefined when it is not connected. */
  versionOf(peer: MemberId): number | undefined;
  /** IP addresses at the other ends of the connections that stand. */
  remoteAddresses(): ReadonlyMap<MemberId, readonly string[]>;
  /** Multiaddrs where others can dial this node, with its member id. */
  addresses(): readonly string[];
  dials(): readonly DialState[];
  stats(): TransportStats;
}
