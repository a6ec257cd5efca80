/**
 * The state of a node has one slice for each module. Every module reads all slices, and writes only its own.
 *
 * Guarantee: a write to the state compiles only through `sliceOf`, and `tests/tidy` checks that a module names only its own slice
 * there. To change another slice, call a function of its module: `quarantine`, not `state.quarantined = true`. TypeScript allows
 * assigning the state to a type that is not read-only, so review must catch that.
 */

import type { Cidr, Prefix } from '../../address/types.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { Change, Estate } from '../../estate/index.ts';
import type { FencesByPool } from '../../fence/index.ts';
import type { PoolsByName } from '../../membership/pools.ts';
import type { Pool } from '../../pool/types.ts';
import type { AcceptorState, Ask, Rules, Seed, Seen } from '../../register/index.ts';
import type { Update } from '../../replica/types.ts';
import type { Alarm, Input, Piece } from '../contract/index.ts';
import type {
  AddressRequest,
  Censuses,
  EndedRegister,
  ErrandCase,
  HandOut,
  RecoveryCase,
} from './cases.ts';
import type { Checkpoints } from './checkpoints.ts';
import type { Handovers } from './handovers.ts';
import type { Names } from './names.ts';
import type {
  BlockState,
  Call,
  Demand,
  InFlight,
  Intent,
  Offline,
  OwnRegister,
  Pace,
  Partner,
  Peer,
  Search,
  Wish,
} from './parts.ts';

/** The slices, as their modules may write them. New fields go here, where no public type shows them. */
export interface Slices extends PublicSlices {
  readonly fences: Always<'fences', 'fences'>;
  readonly blocks: PublicSlices['blocks'] & {
    /** Why some hold-downs last longer than their time, by `blockKey`. */
    readonly extended: Map<
      string,
      | { readonly cause: 'contact' }
      | { readonly cause: 'answers'; readonly addresses: readonly string[] }
      | { readonly cause: 'probe-failed'; readonly detail: string }
    >;
    probesHoldDowns: boolean;
    /** Blocks with an address that is live on this host without a claim, by `blockKey`. Replaced at each change. */
    held: ReadonlyMap<string, Piece>;
    /** The number of the latest request to the run directory, by `blockKey`, until the block is withdrawn. */
    readonly blockRequests: Map<string, number>;
    nextBlockRequest: number;
  };
  readonly guarding: Always<'guarding', 'holdDowns'>;
  readonly exchange: Always<'exchange', 'promised'>;
  readonly supply: Always<'supply', 'backlogs' | 'searches' | 'small' | 'onDemand'> & {
    /** The earliest time of the next unrequested grant to another zone. */
    zoneGrantsAtMs: number;
  };
  readonly recovery: PublicSlices['recovery'] & {
    /** By `blockKey`. */
    readonly handOuts: Map<string, HandOut>;
  };
  readonly requests: {
    /** By `blockKey`. */
    readonly requests: Map<string, AddressRequest>;
  };
  readonly handover: {
    /** Absent until this node first takes part in one. */
    handovers?: Handovers;
  };
}

/** A public slice with fields that were released as optional, and that `createNode` always sets. */
type Always<
  Module extends keyof PublicSlices,
  Field extends keyof PublicSlices[Module],
> = PublicSlices[Module] & Required<Pick<PublicSlices[Module], Field>>;

/** The fields that were released as part of `NodeState`. Add none. */
export interface PublicSlices {
  /** Written by `raise`, `lower`, `send` and `endCall`. */
  readonly state: {
    /** By `code subject`. */
    readonly alarms: Map<string, Alarm>;
    /** Members that were sent something while they were not connected, and are not yet. Empty where all are connected. */
    readonly called: Map<MemberId, Call>;
  };
  readonly writes: {
    /** What wants to be written. */
    queue: Intent[];
  };
  readonly members: {
    /** What this node says of itself. */
    announcement: Extract<Input, { type: 'announce' }>['body'] | undefined;
    /** The feature level to publish with it. */
    level?: number;
    /** When it last told that before it had booted. */
    toldEarlyMs: number;
    /** When this start last announced a change of its durable addresses. */
    toldDurableMs?: number;
    /** In the order in which this node met them. */
    readonly peers: Map<MemberId, Peer>;
    /** Connected, and no members as far as this node knows: nothing that they say counts. */
    readonly strangers: Set<MemberId>;
    /** Members that were taken out and came to the door, and when last: they run, though nobody listens to them. */
    readonly knocks: Map<MemberId, number>;
  };
  readonly pools: {
    /** As this node acts on them. */
    pools: PoolsByName;
  };
  readonly fences: {
    /** As this node obeys them. */
    fences?: FencesByPool;
    /** The pools that existed when this node last confirmed `fences`; undefined until it has. */
    confirmedFor?: PoolsByName | undefined;
  };
  readonly blocks: {
    /** By `pool prefix`. */
    readonly blocks: Map<string, BlockState>;
    /** When resting holdings may be used, by `pool prefix`. */
    readonly rests: Map<string, number>;
    /** Addresses that other machines use, by pool. Replaced at each change; absent until the first. */
    withheld?: ReadonlyMap<string, readonly Prefix[]>;
    quarantined: boolean;
    /** More than a lost run directory is wrong: what is owned here is not certain, or is others'. No word ends that. */
    isInDoubt: boolean;
  };
  readonly replication: {
    /** When hashes are compared next. */
    syncAtMs: number;
    /** This node has just joined: it has the set of nobody yet, so it does not know who owns what. */
    isNew: boolean;
    /** When each peer was last asked for what this node lacks. */
    readonly diffsAskedAtMs: Map<MemberId, number>;
    /** How many places this node's own log had when it compared vectors with each peer last. */
    readonly shared: Map<MemberId, number>;
    /** The peer that is sending what this node lacks, since when, or has sent the whole of it, and until when others wait. */
    diffFrom:
      | {
          readonly peer: MemberId;
          readonly sinceMs: number;
          readonly untilMs: number;
          readonly isWhole: boolean;
        }
      | undefined;
    /** Peers whose sets were others, by the hash that they told: they are asked next. */
    readonly differing: Map<MemberId, string>;
    /** Of this node's own log others have been told so many places. */
    toldPlaces: number;
    /** The last update that was published while nobody was connected, until it is told. */
    untold: Update | undefined;
    /** Peers are told what came by comparing sets: when next, if anything did; at the latest; and when last. */
    tellOn: {
      readonly atMs: number | undefined;
      readonly lastMs: number;
      readonly toldMs: number;
    };
  };
  readonly guarding: {
    /** Registers kept here, by `owner epoch`. */
    readonly acceptors: Map<string, AcceptorState<Estate, Change>>;
    /** The epochs of each owner that are kept here, the latest first. An owner that lies may choose any numbers. */
    readonly keptEpochs: Map<MemberId, readonly number[]>;
    /** Since when nothing is left to do for registers of members that are gone, the oldest first. */
    readonly endedAtMs: Map<MemberId, number>;
    /** How many more registers of each owner may begin here, as of when. */
    readonly begun: Map<MemberId, { readonly left: number; readonly atMs: number }>;
    /** Hold-down reports by owner, as local deadlines. `inherited`: the same by the records of a seal that this node proposed. */
    holdDowns?: Map<
      MemberId,
      {
        readonly epoch: number;
        readonly untilMs: ReadonlyMap<string, number>;
        readonly inherited?: ReadonlyMap<string, number>;
      }
    >;
    /** With what registers began here lately, by `owner epoch`: until when somebody else may publish the proof. */
    readonly seeds: Map<
      string,
      { readonly owner: MemberId; readonly seed: Seed<Estate>; readonly dueMs: number }
    >;
    /** Owners that asked this store to keep their registers before the proof of who kept them had come. */
    readonly early: Map<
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
    /** This start's boot nonce, and those that this store may have written before. */
    bootNonce: string;
    nonces: readonly string[];
    startedAtMs: number;
    heartbeatAtMs: number;
    /** Another member must confirm that the disk is not from the past before this start may write. */
    needsConfirmation: boolean;
    /** A start that knows nobody listens until then for somebody who knows it. */
    listensUntilMs: number;
    /** Set once the boot nonce of this start is in the register. */
    booted: boolean;
  };
  readonly peering: {
    /** Whom this node stays connected to, and since when; undefined: everybody. */
    stayConnectedTo: ReadonlyMap<MemberId, number> | undefined;
    /** Those of them that were drawn at random, the oldest first. */
    neighbours: readonly MemberId[];
    /** When the next one is drawn. */
    renewAtMs: number;
    /** Something changed that may change whom this node stays connected to. */
    arePeersStale: boolean;
  };
  readonly exchange: {
    readonly demands: Map<string, Demand>;
    readonly partners: Map<MemberId, Partner>;
    /** Partners whose grants wait here; some may have none left. */
    readonly waitingFrom: Set<MemberId>;
    /** Until when space is scarce, by pool. */
    readonly scarceUntilMs: Map<string, number>;
    /** Blocks that are being closed for another node's container, by `blockKey`. */
    readonly promised?: Map<string, { readonly to: MemberId; readonly atMs: number }>;
  };
  readonly supply: {
    /** Absent on a node that neither wants nor has offline blocks. */
    offline?: Offline;
    /** Pools in which somebody found nothing free, and no block was opened since. */
    readonly wanted: Set<string>;
    /** What the last of them cannot use, by pool. */
    readonly wishes: Map<string, Wish>;
    /** Blocks of requested addresses that others have, by `blockKey`, and when they were asked for. `donor` offered it in a survey. */
    readonly sought: Map<
      string,
      {
        readonly pool: Pool;
        readonly block: Cidr;
        readonly atMs: number;
        readonly donor?: MemberId;
      }
    >;
    /** By pool: how many more blocks the waiting ADDs needed at the last wish, if several. */
    readonly backlogs?: Map<string, { readonly blocks: number; readonly atMs: number }>;
    /** By pool and exclusions. */
    readonly searches?: Map<string, Search>;
    /** The small pools, each with the number of free addresses that this node keeps open by default. */
    readonly small?: Map<string, number>;
    /** Pools of which this node needs no block to be ready. */
    readonly onDemand?: Set<string>;
    /** How fast addresses are taken, by pool. */
    readonly paces: Map<string, Pace>;
  };
  readonly recovery: {
    /** What is being done about registers of others, by owner. */
    readonly recoveries: Map<MemberId, RecoveryCase>;
    /** What guardians of others are asked to do for this node, by owner. */
    readonly errands: Map<MemberId, ErrandCase>;
    nextRecovery: number;
    /** How the registers of members that are gone ended, as far as it was needed. */
    readonly endedRegisters: Map<MemberId, EndedRegister>;
    /** What the registers of silent members, as they were last read, said of what they had accepted. It only grows. */
    readonly accepted: Map<MemberId, Estate['in']>;
    /** What this node has seen of the registers of others, and can prove to their guardians of that epoch. */
    readonly seen: Map<MemberId, { readonly epoch: number; readonly seen: Seen<Estate> }>;
    /** Members whose last try to be forgotten failed, though a quorum of their guardians may seem to be in reach. */
    readonly failedForgets: Set<MemberId>;
  };
  readonly names: {
    /** Absent unless a pool's addresses follow names. */
    names?: Names;
  };
  readonly checkpoints: {
    /** Absent until this node first has to do with checkpoints. */
    checkpoints?: Checkpoints;
  };
  readonly census: { readonly censuses: Censuses };
  readonly leaving: {
    isLeaving: boolean;
    /** Until then the reserve waits for blocks that fall empty: together they are few pieces. */
    gathersUntilMs: number;
    hasLeft: boolean;
  };
  readonly commit: {
    inFlight: InFlight | undefined;
    nextWrite: number;
    /** After a failed persist: when to try again. */
    retryAtMs: number | undefined;
  };
  readonly reducer: {
    /** The tick that was asked for last. */
    wakeAtMs: number;
  };
}

/** The fields of all slices in one object. Inference from a parameter turns their union into an intersection. */
export type Joined<All> = {
  [Module in keyof All]: (slice: All[Module]) => void;
}[keyof All] extends (slice: infer Fields) => void
  ? Fields
  : never;

/** A value in which nothing can be changed, at any depth. */
export type ReadOnly<T> = T extends Value
  ? T
  : T extends ReadonlyMap<infer Key, infer Each>
    ? ReadonlyMap<Key, ReadOnly<Each>>
    : T extends ReadonlySet<infer Each>
      ? ReadonlySet<Each>
      : { readonly [Key in keyof T]: ReadOnly<T[Key]> };

type Value =
  | string
  | number
  | bigint
  | boolean
  | undefined
  | Uint8Array
  | ((...args: never) => unknown);
