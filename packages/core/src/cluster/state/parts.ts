/** The parts that the state of a node is made of. */
import type { Cidr, Prefix } from '../../address/types.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { SignedEntry } from '../../entries/types.ts';
import type { Change, Estate, Guardian } from '../../estate/index.ts';
import type { HandoverTarget } from '../../estate/types.ts';
import type { DecidedCell, SelfState, Versioned } from '../../register/index.ts';
import type { Update } from '../../replica/types.ts';
import type { Message, OfflineMarks, Piece, SurveyAnswer } from '../contract/index.ts';
import type { ProposerWithTimer } from './cases.ts';

/** A pending write. A grant's prefix and record are computed from the estate at the time of the write. */
export type Intent =
  | { readonly kind: 'change'; readonly change: Change }
  | {
      readonly kind: 'grant';
      readonly to: MemberId;
      readonly pool: string;
      readonly length: number;
      /** How many reserve blocks the donor keeps. */
      readonly minLeft: number;
      /** Grant exactly this prefix, instead of choosing one. */
      readonly prefix?: Cidr;
      /**
       * Present if the grant completes a handover. `prefix` is then the withdrawn block that was earmarked for this
       * target.
       */
      readonly promisedTo?: HandoverTarget;
      /** Present if `prefix` is a withdrawn block that is granted with its durable addresses. */
      readonly keepsDurable?: true;
      /** Present if `prefix` is in hold-down, and is granted as it is. */
      readonly rest?: true;
    }
  | { readonly kind: 'publish'; readonly entries: readonly SignedEntry[] }
  | { readonly kind: 'republish'; readonly ids: readonly string[] };

/** A queued intent that was included in a write, with the change that it produced. */
export interface AppliedIntent {
  readonly intent: Intent;
  /** The change that was applied, if the intent changed the estate. */
  readonly change?: Change;
}

/** The write in flight. */
export interface InFlightWrite {
  readonly write: number;
  readonly applied: readonly AppliedIntent[];
  /** The entries that the write adds to the replicated set. */
  readonly entries: readonly SignedEntry[];
  /** The register writes that this disk write stores, which the guardians have already decided. */
  readonly decided: readonly DecidedWrite[];
  /** True if this persist itself decides a register write, because the node stores its register alone. */
  readonly isSelf: boolean;
  readonly update: Update | undefined;
}

/** A decided write: the intents to carry out and the entries to publish once this node has stored it. */
export interface DecidedWrite {
  readonly applied: readonly AppliedIntent[];
  readonly entries: readonly SignedEntry[];
}

/** The state of this node's own register. */
export interface OwnRegister {
  /** The last decided value that is known. */
  value: Versioned;
  /** The register's state while this node stores it alone, as it does initially. One disk write decides a change. */
  self: SelfState | undefined;
  /** The proposer, present while guardians store the register. */
  proposing: ProposerWithTimer | undefined;
  /** True once this start has read the decided value. */
  isRead: boolean;
  /**
   * Set while this node cannot know whether it was forgotten, as after a suspension. It changes from `new` to `read`
   * when the node starts to read its register to find out.
   */
  doubt: 'new' | 'read' | undefined;
  /** The queued writes in the proposal that the guardians are voting on. */
  writing: readonly AppliedIntent[] | undefined;
  /** The writes that the guardians have decided and this node has not stored yet. */
  decided: DecidedWrite[];
  /** True if another member may have written to the register, so this node must reread it once its proposer is idle. */
  wantsRead: boolean;
  /** When a change of guardians may be tried again. */
  moveAtMs: number;
  /** Until when this node waits for its newly chosen guardians to connect. */
  lookAtMs: number;
  /** In a large cluster, the drawn guardians that are awaited until `lookAtMs`. There is no new draw meanwhile. */
  drawn: readonly Guardian[];
  drawnAtMs: number;
  /** The membership changed, so the choice of guardians must be reviewed. */
  isSetStale: boolean;
  /** True if a value read from the guardians may list open blocks that this node has not put in its run directory. */
  mayHoldUnknownCommits: boolean;
  /** Members that say that they know of more grants than this register does. */
  readonly doubtedBy: Set<MemberId>;
  /** Guardians that answer but have stopped voting on this register, and since when. */
  readonly abstaining: Map<string, number>;
  /** An overloaded guardian that is to be replaced. */
  relieved: MemberId | undefined;
  /** Members that declined to guard the next epoch or did not answer, and until when draws skip them. */
  readonly declined: Map<string, number>;
  /** When the register last entered an epoch for which a member had refused to enlist. */
  skippedEpochAtMs?: number;
  /**
   * The members that this node recently replaced as unreachable guardians. Each entry has the time of the last
   * replacement, and whether the member had been replaced before.
   */
  replaced?: Map<MemberId, { readonly atMs: number; readonly isRepeated: boolean }>;
  /**
   * The last value that this node read together with its votes, and their epoch. The node can prove this value to
   * others.
   */
  proven: { readonly epoch: number; readonly decided: DecidedCell<Estate> } | undefined;
  /** This member was force-forgotten or retired, and writes nothing any more. */
  isGivenUp: boolean;
}

/**
 * A peer's counts of the grants that it accepted from this node (`taken`), and of its own that this node acknowledged
 * (`given`).
 */
export interface PeerCounters {
  readonly taken: number;
  readonly given: number;
  readonly durableSerial?: number;
}

/**
 * The phase of a block in the run directory. The less obvious ones:
 *
 * - `found`: it was there when the agent started, and is used until the register has been read.
 * - `late`: it should be open by now; an earlier start may have been closing it.
 * - `closed`: its ownership is in doubt, or it is another member's.
 * - `lost`: it is not this node's, and is being withdrawn.
 * - `lent`: closed while its VM migrates away.
 * - `borrowed`: another node's, closed to all but the pod of a VM that migrates here.
 */
export type BlockPhase =
  | 'found'
  | 'opening'
  | 'late'
  | 'open'
  | 'withdrawing'
  | 'closed'
  | 'lost'
  | 'lent'
  | 'borrowed'
  | 'withdrawn';

/** A block as the run directory has it. */
export interface BlockState {
  readonly pool: string;
  readonly prefix: Cidr;
  phase: BlockPhase;
  openedAtMs: number;
  /** True if the block was, or may have been, opened for a waiting container. */
  readonly isAwaited: boolean;
  /** The number of addresses in the block that containers may get. */
  usable: number;
  used: number;
  /** See `BlockUsage.previous`. */
  previous?: number | undefined;
  /** False until the block's usage has been counted once, since it may have containers from before this start. */
  isCounted: boolean;
  /** Since when the block has been empty. It is undefined while the block is in use. */
  emptySinceMs: number | undefined;
  /** An offline block that this start is opening before it has booted. The run directory has not answered yet. */
  isPublishing?: boolean;
  /** True if the run directory did not have the block when it began to open, so no earlier start was closing it. Also true for a host's range. */
  readonly hasLongTimeout?: boolean;
}

/** This node's offline blocks. */
export interface OfflineState {
  /** How many offline blocks this node wants in each pool. */
  readonly count: number;
  /** True if `count` is only an upper limit, and the node keeps as many offline blocks as its containers need. */
  readonly isFitted?: boolean;
  /** True if this node pins its offline blocks. */
  readonly pins?: boolean;
  /** The offline blocks that a program has chosen. Absent if this node chooses them itself. */
  chosen?: readonly Piece[];
  /**
   * True from a start until the program renews its choice. The disk may be older than the ranges that the program uses,
   * so the node meanwhile withdraws no block, and keeps its pin statement.
   */
  awaitsChoice?: boolean;
  /** True once the program has reported that its first start succeeded. */
  isEstablished?: boolean;
  /** True once this start has opened its pinned blocks without a confirmation. */
  hasOpenedPins?: boolean;
  stored: OfflineMarks | undefined;
  /** The record of offline blocks that is being stored. */
  writing?: OfflineMarks | undefined;
  /** After a failed write: when to try again. */
  retryAtMs?: number | undefined;
  /** The offline blocks that have left the run directory, by `pool prefix`. */
  readonly withdrawn: Map<string, Piece>;
  /**
   * The earliest plausible wall-clock time of this start, derived from the timestamp in `stored`. It is set only if the
   * clock showed an earlier time at startup. The node trusts the clock again once the current time minus the agent's
   * uptime reaches this value.
   */
  readonly earliestStartMs?: number;
  /** Since when this start has waited for a confirmation, with no quorum or no objection from its peers. */
  cutOffSinceMs?: number | undefined;
  /**
   * The wall-clock time until which plugins may allocate from unconfirmed offline blocks, or 0 if they may not. It is
   * set from when this start first uses those blocks until it has booted.
   */
  untilMs?: number | undefined;
}

/** The poll in which this node asks all members to store its latest pin statement. */
export interface PinPoll {
  readonly id: string;
  readonly storedBy: Set<MemberId>;
  /** True once every member has stored the statement. */
  isComplete: boolean;
  /** The hash of the member list that the last round named. Undefined before the first round. */
  members?: string;
  askAtMs: number;
  pauseMs: number;
}

/** One round of asking donors for space in a pool. */
export interface RequestRound {
  readonly length: number;
  /** True if this node needs a block now. False if the round only refills its reserve. */
  readonly needed: boolean;
  /** The waiting ADD excludes addresses, so a grant may not help it. */
  readonly isChoosy: boolean;
  readonly tried: Set<MemberId>;
  /** The donors that other donors' refusals named as having more space. */
  readonly hinted: MemberId[];
  asked: MemberId | undefined;
  deadlineMs: number;
}

/** A request whose grant a node without spare space waits for. `block` is set if it names one. */
export interface ExpectedGrant {
  readonly donor: MemberId;
  readonly block: Cidr | undefined;
  readonly sinceMs: number;
}

/** A donor's refusal: how many reserve blocks it has left (undefined if it did not answer), and its reason. */
interface DonorAnswer {
  readonly left: number | undefined;
  readonly message: string;
  /** The donor has no reserve that it may grant. */
  readonly isDry: boolean;
}

/** The state of this node's requests for space in one pool. */
export interface PoolDemand {
  round: RequestRound | undefined;
  pausedUntilMs: number;
  pauseMs: number;
  /**
   * True if the pause follows an urgent round of requests for space. It then delays urgent rounds as well as refills.
   */
  pausesAll: boolean;
  /** How many grants in a row arrived for a waiting ADD that excludes addresses. Above a limit, request rounds pause. */
  unhelpfulGrants: number;
  /** Each donor's answer in the last round of requests: its remaining reserve, and why it refused. */
  answers: Map<MemberId, DonorAnswer>;
}

/** The connection state of a member that this node has had contact with. */
export interface Peer {
  connected: boolean;
  /** When the peer last connected, or undefined if it never has. */
  connectedAtMs: number | undefined;
  /** The boot nonce in the peer's last `hello`. */
  bootNonce?: string;
  /** When the peer first connected during this start. */
  metAtMs?: number;
  /** The estimated round-trip time of the peer's last connection. */
  roundTripMs?: number;
  lastHeardMs: number | undefined;
  /**
   * When the peer's last connection ended. It may have been running until then, so `unreachableMs` counts only from this
   * time.
   */
  lostAtMs?: number;
  /** When this node last sent a test message to see whether the peer responds. */
  probedAtMs?: number;
  /** True if the peer's last connection timed out instead of closing. */
  isSilent?: boolean;
  /** True while the peer is connected, but does not vote until an operator confirms its state directory. */
  awaitsOperator?: boolean;
  /** True if the peer has said on this connection that its first start was refused. */
  standsDown?: boolean;
  /** True if the peer has said that it is leaving the cluster. */
  isLeaving: boolean;
}

/** An on-demand dial: this node has sent messages to a member that has not connected yet. */
export interface PendingDial {
  /** The time of the first message. It resets after a pause of `dialExpiryHeartbeats` heartbeats. */
  readonly sinceMs: number;
  /** When the current attempt to dial the member began. A message after a pause of `dialRetryMs` starts a new one. */
  readonly triedMs: number;
  readonly lastMs: number;
}

/** The state for a member that requests space from this node, or exchanges grants with it. */
export interface GrantPartner {
  /** The tokens left in the bucket that rate-limits this member's requests for space. */
  tokens: number;
  tokensAtMs: number;
  /** When this node next resends its unacknowledged grants to the member. `resendPauseMs` is the pause after that. */
  resendAtMs: number;
  resendPauseMs: number;
  /** The grant that the member must accept next, and since when this node has waited for that. */
  oldestGrant?: { readonly counter: number; readonly sinceMs: number } | undefined;
  /** Grants that cannot be judged before a predecessor arrives, by counter. */
  readonly waitingGrants: Map<number, Extract<Message, { type: 'grant' }>>;
  /** When this node last asked the member to send missing grants again. */
  askedAgainAtMs: number;
  /** Set once the member has sent a handover's grant under a counter that it had used before. */
  hasReusedCounter?: true;
  /** True if this node has reread its register since the member claimed more grants than the register shows. */
  isDoubtRead: boolean;
  /** When the member last asked this node, by a `survey`, which blocks it could spare. */
  surveyedAtMs?: number;
  /** The member's latest batch of requests: when it began, its blocks, and whether its last request has arrived. */
  batch?: { readonly atMs: number; readonly blocks: Cidr[]; isComplete: boolean };
}

/** The search for an address for waiting containers with the same exclusions. Times are monotonic milliseconds. */
export interface AddressSearch {
  readonly pool: string;
  readonly excluded: readonly Cidr[];
  requestedAtMs: number;
  /**
   * True if the owners must be surveyed again, because an ADD repeated its request after the last survey began, or
   * because that survey was inconclusive.
   */
  isRepeated: boolean;
  /** The earliest time of the next poll of the pool's owners for spare blocks. */
  nextAtMs: number;
  survey?: Survey | undefined;
  /** Why the last poll of the pool's owners found no spare block. */
  shortage?: Shortage | undefined;
  /** The start time of the last survey that found no free addresses except those kept for sticky names. */
  onlyKeptAtMs?: number;
  /** True if a reachable owner did not answer a poll for spare blocks in time. */
  hasSilent: boolean;
  /** Donors that offered a block and did not grant it, with the reason. Their offers come last. */
  readonly slow: Map<MemberId, string>;
}

/** One poll of a pool's owners for blocks that they can spare. */
export interface Survey {
  readonly id: number;
  readonly startedMs: number;
  readonly startedWallMs: number;
  readonly excluded: readonly Cidr[];
  readonly unasked: MemberId[];
  /** When each owner was asked. */
  readonly asked: Map<MemberId, number>;
  readonly answers: Map<MemberId, SurveyAnswer>;
  /** Offered blocks that have not been requested. The lowest rank is requested first. */
  offers: { readonly donor: MemberId; readonly block: Cidr; readonly rank: number }[];
}

/** Why no owner offered a block. The counts are the sums of those in `SurveyAnswer`. */
export interface Shortage extends Pick<SurveyAnswer, 'cooling' | 'stranded' | 'held'> {
  readonly kind: 'full' | 'stranded' | 'cooldown' | 'unreachable';
  /** The members that have the free addresses counted here, or the owners that are unreachable. */
  readonly members: readonly MemberId[];
  /** When the survey began, by the wall clock, and when it ended, by the monotonic one. */
  readonly checkedWallMs: number;
  readonly atMs: number;
  /** The time from `atMs` until the first block ends its cooldown and can be granted. */
  readonly cooldownMs?: number;
}

/** A waiting ADD's request for a block, with the prefixes that it cannot use. */
export interface BlockRequest {
  readonly excluded: readonly Prefix[];
  /** When the ADD last made the request, in monotonic milliseconds. */
  readonly atMs: number;
}

/** The recent allocation rate in one pool; see `supply/allocationRate.ts`. */
export interface AllocationRate {
  readonly level: number;
  readonly headroom: number;
  /** When the rate was last updated, in monotonic milliseconds. */
  readonly atMs: number;
}

/** The rate before any allocation. */
export const zeroAllocationRate: AllocationRate = { level: 0, headroom: 0, atMs: 0 };

/** What a node knows about the members that are joining. */
export interface Arrivals {
  /** The size of the replicated set and the number of connected members at the last count. */
  replicaSize: number;
  connectedCount: number;
  admittedCount: number;
  /** When `admittedCount` last grew. */
  admittedAtMs: number;
  /** The admitted members that run, or may start soon. */
  expectedCount: number;
  /** Those of them that are not ephemeral. */
  expectedLastingCount: number;
  /** The expected members whose first start is not complete, up to a limit. It is 0 from `untilMs` on. */
  newcomerCount: number;
  /** Grows whenever a member is admitted, starts or connects. */
  progress: number;
  /** Until when this node expects further arrivals. */
  untilMs: number;
}
