/**
 * The state of a node has one slice for each module. Every module reads all slices, and writes only its own.
 *
 * Guarantee: a write to the state compiles only through `sliceOf`, and `tests/tidy` checks that a module names only its
 * own slice there. To change another slice, call a function of its module: `quarantine`, not `state.quarantined =
 * true`. TypeScript allows assigning the state to a type that is not read-only, so review must catch that.
 */

import type { Cidr, Prefix } from '../../address/types.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { Order } from '../../entries/order.ts';
import type { Change, Estate } from '../../estate/index.ts';
import type { FencesByPool } from '../../fence/index.ts';
import type { PoolsByName } from '../../membership/pools.ts';
import type { Pool } from '../../pool/types.ts';
import type { AcceptorState, Ask, Rules, Seed, Seen } from '../../register/index.ts';
import type { Update } from '../../replica/types.ts';
import type { Alarm, Input, Message, Piece } from '../contract/index.ts';
import type {
  AddressRequest,
  BlockReclaim,
  CensusState,
  ForwardedRequest,
  FreeRangeSearch,
  KnownStarts,
  RecoveryCase,
  SealedRegister,
} from './cases.ts';
import type { CheckpointState } from './checkpoints.ts';
import type { CloneDetection, UnconfirmedCopy } from './copies.ts';
import type { BlockCooldown, DrainState } from './drains.ts';
import type { HandoverState } from './handovers.ts';
import type { NameState } from './names.ts';
import type {
  AddressSearch,
  AllocationRate,
  Arrivals,
  BlockRequest,
  BlockState,
  ExpectedGrant,
  GrantPartner,
  InFlightWrite,
  Intent,
  OfflineState,
  OwnRegister,
  Peer,
  PendingDial,
  PinPoll,
  PoolDemand,
} from './parts.ts';

/** The writable parts ("slices") of a node's state, one for each module. */
export interface StateSlices {
  /** The alarms and on-demand dials. Only `raise`, `lower`, `send` and `clearDial` write them. */
  readonly state: {
    /** The raised alarms, keyed by code and subject with a space between them. */
    readonly alarms: Map<string, Alarm>;
    /** Members that were dialled on demand and have not connected yet. Empty in a fully connected cluster. */
    readonly pendingDials: Map<MemberId, PendingDial>;
  };
  readonly writes: {
    /** The pending writes, in order. */
    queue: Intent[];
  };
  readonly members: {
    /** This node's announcement, as the shell supplied it. */
    announcement: Extract<Input, { type: 'announce' }>['body'] | undefined;
    /** The feature level to publish with the announcement. */
    level?: number;
    /** When this start last published its announcement without having booted. */
    earlyAnnouncedAtMs: number;
    /** When this start last announced a change of its durable addresses. */
    durableAnnouncedAtMs?: number;
    /** The members that this node has had contact with, in the order of first contact. */
    readonly peers: Map<MemberId, Peer>;
    /** Connected peers that this node does not know as members. Their messages are ignored. */
    readonly nonMembers: Set<MemberId>;
    /**
     * Revoked or retired members that tried to connect, with the time of the last attempt. It shows that they still
     * run.
     */
    readonly refusedDialsAtMs: Map<MemberId, number>;
    /** Absent unless this node follows the members that are joining. */
    arrivals?: Arrivals;
  };
  readonly pools: {
    /** The pools, with the properties that this node currently applies. */
    pools: PoolsByName;
    /** The pools of the replicated set, from which `pools` was derived. */
    publishedPools: PoolsByName;
    /** The ranges that this host wants: see `NodeOptions`. Undefined unless this node is a host. */
    namedRanges: readonly Cidr[] | undefined;
  };
  readonly fences: {
    /** The migration fences that this node currently applies. */
    fences: FencesByPool;
    /** The pools that existed when this node last confirmed `fences`; undefined until it has. */
    confirmedFor?: PoolsByName | undefined;
  };
  readonly blocks: {
    /** The blocks in this node's run directory, by `blockKey`. */
    readonly blocks: Map<string, BlockState>;
    /** When each hold-down ends, by `pool prefix`. */
    readonly holdDownDeadlines: Map<string, number>;
    /** Addresses that other machines use, by pool. Replaced at each change; absent until the first. */
    withheld?: ReadonlyMap<string, readonly Prefix[]>;
    quarantined: boolean;
    /**
     * The node is quarantined because its space is uncertain or belongs to others, not just for a wiped run directory.
     * This quarantine continues even if an operator accepts the loss of wiped blocks.
     */
    isInDoubt: boolean;
    /** The causes of extended hold-downs, by `blockKey`. */
    readonly holdDownExtensions: Map<
      string,
      | { readonly cause: 'contact' }
      | { readonly cause: 'answers'; readonly addresses: readonly string[] }
      | { readonly cause: 'probe-failed'; readonly detail: string }
    >;
    /**
     * The inherited holdings that another member pins, by `blockKey`. They have no timer. The value is the deadline of
     * the hold-down, which applies again if the pin ends.
     */
    readonly pinnedHoldDowns: Map<string, number>;
    probesHoldDowns: boolean;
    /** The latest blocks in hold-down that other nodes have requested for a container, newest first. */
    requestedInHoldDown?: readonly Piece[];
    /** Blocks with an address that is live on this host without a claim, by `blockKey`. Replaced at each change. */
    held: ReadonlyMap<string, Piece>;
    /** The number of the latest request to the run directory, by `blockKey`, until the block is withdrawn. */
    readonly blockRequests: Map<string, number>;
    /** The blocks that left the run directory during a quarantine, and so stay committed, by `blockKey`. */
    readonly unreleased: Map<string, Piece>;
    nextBlockRequest: number;
    /** The cooldowns that travel with their blocks, by `blockKey`. Replaced at each change. */
    cooldowns?: ReadonlyMap<string, BlockCooldown>;
  };
  readonly replication: {
    /** When this node next compares the hash of its replicated set with a peer's. */
    syncAtMs: number;
    /** This node has just joined and has not synced with any member, so it does not know who owns what. */
    isNew: boolean;
    /** When each peer was last asked for what this node lacks. */
    readonly diffsAskedAtMs: Map<MemberId, number>;
    /** The hash of the replicated set when each peer was last asked to fill a gap. */
    readonly gapsAskedAtHash: Map<MemberId, string>;
    /** The length of this node's own log when it last compared vectors with each peer. */
    readonly comparedPlaces: Map<MemberId, number>;
    /**
     * The peer whose turn it is to sync: when the turn began, until when other peers wait, and whether it has sent
     * everything.
     */
    diffFrom:
      | {
          readonly peer: MemberId;
          readonly sinceMs: number;
          readonly untilMs: number;
          readonly isWhole: boolean;
        }
      | undefined;
    /** The peers that are queued for a sync, each with the differing hash that it reported. */
    readonly differing: Map<MemberId, string>;
    /** How many positions of this node's own log have been gossiped. */
    gossipedPlaces: number;
    /** The last update that was published while no member was connected, until it is gossiped. */
    ungossiped: Update | undefined;
    /**
     * The timer for notifying peers of entries that arrived by sync: the next time, if any; its deadline; and the
     * previous time.
     */
    relayTimer: {
      readonly atMs: number | undefined;
      readonly deadlineMs: number;
      readonly previousAtMs: number;
    };
  };
  readonly guarding: {
    /** The acceptors of the registers that this node guards, by `owner epoch`. */
    readonly acceptors: Map<string, AcceptorState<Estate, Change>>;
    /** The epochs that this node stores for each owner, the latest first. A Byzantine owner may choose any numbers. */
    readonly keptEpochs: Map<MemberId, readonly number[]>;
    /** For each departed member, since when its register has needed no more work. The oldest comes first. */
    readonly endedAtMs: Map<MemberId, number>;
    /** Each owner's remaining allowance of new epochs on this node, and when it was computed. */
    readonly epochAllowances: Map<MemberId, { readonly left: number; readonly atMs: number }>;
    /**
     * The hold-down deadlines that each guarded owner has reported, converted to this node's clock. If this node has
     * proposed the owner's seal, `inherited` has the same deadlines under the ids of the new records.
     */
    holdDowns: Map<
      MemberId,
      {
        readonly epoch: number;
        readonly untilMs: ReadonlyMap<string, number>;
        readonly inherited?: ReadonlyMap<string, number>;
      }
    >;
    /**
     * Recently received initial values of epochs, by `owner epoch`. At `dueMs`, this node publishes the proof unless
     * another member has.
     */
    readonly seeds: Map<
      string,
      { readonly owner: MemberId; readonly seed: Seed<Estate>; readonly dueMs: number }
    >;
    /** `enlist` requests that wait for the proof of their owner's current guardians, by owner. */
    readonly earlyEnlists: Map<
      MemberId,
      {
        readonly ask: Extract<Ask<Estate, Change>, { type: 'enlist' }>;
        readonly untilMs: number;
      }
    >;
    rules: Rules<Estate, Change> | undefined;
  };
  readonly register: {
    readonly register: OwnRegister;
    /** This start's boot nonce, and those of this state directory's earlier starts. */
    bootNonce: string;
    nonces: readonly string[];
    startedAtMs: number;
    heartbeatAtMs: number;
    /** Another member must confirm that the disk was not rolled back before this start may write. */
    needsConfirmation: boolean;
    /** The time until which a start that knows no other member waits for one to connect, before it boots. */
    listensUntilMs: number;
    /** Set once the boot nonce of this start is in the register. */
    booted: boolean;
    readonly clones: CloneDetection;
    /** Present until peers have confirmed a copied state directory. */
    copied?: UnconfirmedCopy | undefined;
    /** The next read writes the value again, so that every guardian accepts a new ballot. */
    wantsRewrite?: boolean;
  };
  readonly peering: {
    /** The members that this node stays connected to, and since when. Undefined means all members. */
    stayConnectedTo: ReadonlyMap<MemberId, number> | undefined;
    /** The members of `stayConnectedTo` that were drawn at random, the oldest first. */
    neighbours: readonly MemberId[];
    /** When the oldest neighbour is next replaced. */
    renewAtMs: number;
    /** Something changed that may change whom this node stays connected to. */
    arePeersStale: boolean;
  };
  readonly exchange: {
    readonly demands: Map<string, PoolDemand>;
    /** By pool. */
    readonly expectedGrants: Map<string, ExpectedGrant>;
    readonly partners: Map<MemberId, GrantPartner>;
    /** The donors whose grants this node has deferred. A donor may stay listed after its last grant was accepted. */
    readonly waitingFrom: Set<MemberId>;
    /** True if this node has postponed requesting space or accepting a grant, because it cannot accept space yet. */
    isExchangeDeferred?: boolean;
    /** Until when each pool counts as out of reserve. */
    readonly scarceUntilMs: Map<string, number>;
    /** Blocks that are being closed for another node's container, by `blockKey`. */
    readonly promised: Map<string, { readonly to: MemberId; readonly atMs: number }>;
  };
  readonly supply: {
    /** The state of the offline blocks. It is absent on a node that neither wants nor has any. */
    offline?: OfflineState;
    /** Pools in which an ADD found no free address, and no block has opened since. */
    readonly wanted: Set<string>;
    /** The exclusions of the latest waiting ADD, by pool. */
    readonly waitingRequests: Map<string, BlockRequest>;
    /**
     * Specific blocks that this node has requested from other members, by `blockKey`. `donor` is set if it offered the
     * block in a survey.
     */
    readonly sought: Map<
      string,
      {
        readonly pool: Pool;
        readonly block: Cidr;
        /** True if the block was requested together with others, for a burst of ADDs. */
        readonly isBatched?: boolean;
        /** True if no other block would do. */
        readonly isRequested?: boolean;
        readonly atMs: number;
        readonly donor?: MemberId;
      }
    >;
    /** By pool: how many more blocks the waiting ADDs needed at their last request, if several. */
    readonly backlogs: Map<string, { readonly blocks: number; readonly atMs: number }>;
    /** The searches for waiting containers' addresses, by pool and exclusions. */
    readonly searches: Map<string, AddressSearch>;
    /** The small pools, each with the number of free addresses that this node keeps open by default. */
    readonly small: Map<string, number>;
    /** Pools of which this node needs no block to be ready. */
    readonly onDemand: Set<string>;
    /** The recent allocation rate, by pool. */
    readonly allocationRates: Map<string, AllocationRate>;
    /** The earliest time of the next unrequested grant to another zone. */
    zoneGrantsAtMs: number;
    /** Present while this node's latest pin statement has blocks that its disk does not pin yet. */
    pinPoll?: PinPoll | undefined;
  };
  readonly recovery: {
    /** The open recovery cases on other members' registers, by owner. */
    readonly recoveries: Map<MemberId, RecoveryCase>;
    /** The requests that this node has forwarded to other members' guardians, by owner. */
    readonly forwardedRequests: Map<MemberId, ForwardedRequest>;
    nextRecovery: number;
    /** The final state of the departed members' registers that this node has had to read. */
    readonly endedRegisters: Map<MemberId, SealedRegister>;
    /** Each silent member's counters of accepted grants, as last read from its register. The counters only grow. */
    readonly accepted: Map<MemberId, Estate['in']>;
    /**
     * The last value that this node saw of each other member's register, and can prove to the guardians of that epoch.
     */
    readonly seen: Map<MemberId, { readonly epoch: number; readonly seen: Seen<Estate> }>;
    /** Members whose last `forget` failed, although a quorum of their guardians may seem reachable. */
    readonly failedForgets: Set<MemberId>;
    /** For each member that this node was ordered to forget, the starts that the order covers. */
    readonly knownStarts: Map<MemberId, KnownStarts>;
    /** The blocks that this guardian was asked to reclaim for requested addresses, by `blockKey`. */
    readonly blockReclaims: Map<string, BlockReclaim>;
    /** The members that an operator forgets here with `--now`, until that confirmation is published. */
    readonly pendingConfirmations: Map<
      MemberId,
      { readonly order: Order | undefined; readonly wasGone: boolean; isForgotten: boolean }
    >;
  };
  readonly names: {
    /** The table of sticky names. It is absent unless a pool's addresses follow names between nodes. */
    names?: NameState;
  };
  readonly checkpoints: {
    /** The state of the work on checkpoints, which is created on first use. */
    checkpoints?: CheckpointState;
  };
  readonly requests: {
    /** The blocks of requested addresses that containers here wait for, by `blockKey`. */
    readonly requests: Map<string, AddressRequest>;
    /** By pool. */
    readonly freeRangeSearches: Map<string, FreeRangeSearch>;
  };
  readonly handover: {
    /** The state of VM address handovers. It is absent until this node first takes part in one. */
    handovers?: HandoverState;
  };
  readonly census: { readonly censuses: CensusState };
  readonly leaving: {
    isLeaving: boolean;
    /**
     * Until then, a leaving node waits for its blocks to become empty, so that it can grant its space in few prefixes.
     */
    gathersUntilMs: number;
    /** After the seal: the members for which this node stays as a guardian, and when that list last changed. */
    awaitedByLeave?: { readonly members: readonly MemberId[]; readonly sinceMs: number };
    hasLeft: boolean;
    /** It is absent until this start learns of a drain order. */
    drains?: DrainState;
    /** A drain order whose signer this node does not know as an operator yet, as before its first sync. */
    unverifiedDrains?:
      | { readonly from: MemberId; readonly message: Extract<Message, { type: 'drains' }> }
      | undefined;
  };
  readonly commit: {
    inFlight: InFlightWrite | undefined;
    nextWrite: number;
    /** When to propose the queued writes, if they wait for the rest of a batch. */
    proposeAtMs?: number | undefined;
    /** After a failed persist: when to try again. */
    retryAtMs: number | undefined;
  };
  readonly reducer: {
    /** The time of the tick that the reducer last requested. */
    wakeAtMs: number;
  };
}

/** The fields of all slices in one object. Inference from a parameter turns their union into an intersection. */
export type MergedSlices<All> = {
  [Module in keyof All]: (slice: All[Module]) => void;
}[keyof All] extends (slice: infer Fields) => void
  ? Fields
  : never;

/** A value in which nothing can be changed, at any depth. */
export type ReadOnly<T> = T extends LeafValue
  ? T
  : T extends ReadonlyMap<infer Key, infer Each>
    ? ReadonlyMap<Key, ReadOnly<Each>>
    : T extends ReadonlySet<infer Each>
      ? ReadonlySet<Each>
      : { readonly [Key in keyof T]: ReadOnly<T[Key]> };

type LeafValue =
  string | number | bigint | boolean | undefined | Uint8Array | ((...args: never) => unknown);
