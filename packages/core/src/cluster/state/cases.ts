/** The state of work in progress: a proposal, a recovery, a census, or a request for an address. */

import type { Cidr, Prefix } from '../../address/types.ts';
import type { BlockObstacle } from '../../claims/messages/owners.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { GiveUpOrder, Order } from '../../entries/order.ts';
import type { Change, Estate } from '../../estate/index.ts';
import type { DecidedCell, ProposerState, Stuck } from '../../register/index.ts';
import type { CensusAnswer, CensusScope, Piece } from '../contract/index.ts';

/** A proposer for one register, with its retry timer. */
export interface ProposerWithTimer {
  proposer: ProposerState<Estate, Change>;
  /** When guardians that have not answered are asked again; undefined while the proposer is idle. */
  timeoutAtMs: number | undefined;
  pauseMs: number;
  /** Guardians that never received their epoch's initial value, although the reconfiguration is proven. */
  unseeded: { readonly epoch: number; readonly guardians: Set<string> };
}

/**
 * Why this node works on another member's register.
 *
 * - `collect`: to accept transfers to this node from its outbox.
 * - `reclaim`: to take the reserve of a silent owner.
 * - `forget`: to seal it and take all its space, for an operator.
 * - `settle`: to complete or take back the owner's grants, and to replace its guardians.
 * - `lookUp`: to learn which grants a silent or departed owner accepted.
 */
export type RecoveryKind = 'collect' | 'reclaim' | 'forget' | 'settle' | 'lookUp';

/** This node's work in progress on the register of one silent or departed member. */
export interface RecoveryCase {
  readonly owner: MemberId;
  kind: RecoveryKind;
  proposing: ProposerWithTimer;
  /** `forget --now`: skip the hold-down. */
  now: boolean;
  /** When the recovery's next round starts; undefined during a round. */
  nextAtMs: number | undefined;
  /** The pause before a waiting recovery case reads the register again. It doubles each time. */
  pauseMs: number;
  /** How many consecutive rounds of this recovery have failed. */
  failures: number;
  /** Each guardian's last report of whether it is in contact with the owner, and when it arrived. */
  readonly hearing: Map<MemberId, { readonly isHeard: boolean; readonly atMs: number }>;
  /**
   * For a forget: since when it has been waiting only for a reachable guardian to report on its contact with the owner.
   */
  waitsSinceMs: number | undefined;
  /** The last decided cell that was read. */
  lastRead: DecidedCell<Estate> | undefined;
  /**
   * The members that asked this guardian to read the register, each with the counter up to which it has accepted the
   * owner's transfers.
   */
  readonly askers: Map<MemberId, number>;
  /** The signed order of a `forget`, without which no guardian votes for the seal. */
  order: Order | undefined;
  /** The number of durable addresses that the operator agreed to release. */
  releaseDurable?: number | undefined;
  /** The nodes on which an operator requested the `forget`. Each is told the outcome. */
  readonly operators: Set<MemberId>;
}

/** The starts of a member that precede the latest order to forget it. */
export interface KnownStarts {
  readonly orderedAtMs: number;
  /** Their boot nonces. */
  nonces: readonly (string | undefined)[];
  /** The boot nonce that this node last read in the member's register. The next order covers that start. */
  lastRead: string | undefined;
}

/** A request about a register that this node has forwarded to one of its guardians. */
export interface ForwardedRequest {
  readonly owner: MemberId;
  readonly kind: 'collect' | 'lookUp' | 'forget';
  now: boolean;
  order: Order | undefined;
  /** The number of durable addresses that the operator agreed to release. */
  releaseDurable?: number | undefined;
  /** The guardian that is handling the request, and when it was first asked. */
  asked: MemberId | undefined;
  askedAtMs: number;
  /** For a `forget`: since when this node has waited for the read that precedes the order. */
  readAtMs?: number | undefined;
  /** For a `forget`: true if that read was repeated, because the previous answer came late. */
  isReread?: boolean;
  /** The guardians that failed to carry out the request, or did not answer. */
  readonly tried: Set<MemberId>;
  nextAtMs: number;
  pauseMs: number;
  /** How many rounds through all reachable guardians have failed. */
  failures: number;
  /** Digest of the register as it was read last. */
  seen: string | undefined;
  /** The error message of the last guardian that failed. */
  problem: string | undefined;
}

/** The final counters of accepted grants in a departed member's register, and the proof of its seal. */
export interface SealedRegister extends Pick<Estate, 'in' | 'generations' | 'floor'> {
  readonly certificate: Uint8Array;
}

/** A census that this node runs as the heir. */
export interface Census {
  /** The members that the operator named. `owners` omits those that have already departed and need no heir. */
  readonly named: readonly MemberId[];
  readonly owners: readonly MemberId[];
  /** At least one signed order for each of the `owners`. */
  readonly orders: readonly GiveUpOrder[];
  /** `--now`: skip the hold-down. */
  readonly now: boolean;
  /** With `now`: the machines of all earlier members are off too. */
  readonly allDestroyed?: boolean | undefined;
  readonly deadlineMs: number;
  /** When members that have not answered are asked again. */
  nextAtMs: number;
  /** Running members that have lost their quorum. This round of the census makes each its own only guardian. */
  stuck: readonly Stuck[];
  answers: Map<MemberId, CensusAnswer>;
  /** The owners for which this census has published a pool addition that only their guardians knew of. */
  readonly added: Set<MemberId>;
  /**
   * Set once all records are signed: for each owner, the counter of accepted transfers at which this node has all its
   * space.
   */
  inherits: ReadonlyMap<MemberId, number> | undefined;
}

/** A census of the heir `from` that this node answers. */
export interface CensusPoll {
  readonly from: MemberId;
  readonly of: CensusScope;
  readonly sinceMs: number;
  readonly isAnswered: boolean;
  /** When to retry storing that this node has stopped voting, in case the write failed. */
  readonly fencesAtMs: number;
}

/** The censuses that a node runs or answers. */
export interface CensusState {
  /** The census that this node runs as the heir. */
  taken: Census | undefined;
  /** The census that this node is answering, or answered last. */
  answered: CensusPoll | undefined;
  /** A hash of the force-forgotten members' remaining space, as of this node's last automatic census. */
  leftovers: string;
  /** The member whose register the last census could not give back, because another member contradicted its state. */
  contradicted?: MemberId | undefined;
}

/** The initial state, before any census. */
export function initialCensusState(): CensusState {
  return { taken: undefined, answered: undefined, leftovers: '' };
}

// The state of requested addresses, on the requester and on a guardian of the owner. Times are monotonic milliseconds.

/** The last refusal of a block. */
interface BlockRefusal {
  readonly cause: string | undefined;
  readonly message: string;
  readonly atMs: number;
}

/** Containers on this node wait for addresses of this block. */
export interface AddressRequest {
  /** For a named range: when this node repeats the request, which does not expire before then. */
  repeatAtMs?: number;
  readonly pool: string;
  readonly block: Cidr;
  /** The block's owner in the view at `sinceMs`. A new owner begins a new request. */
  readonly owner: MemberId | undefined;
  readonly sinceMs: number;
  /** When this node last requested the block. */
  atMs: number;
  /** True if the block's owner is unreachable or has not answered. This node then asks the owner's guardians too. */
  isUnanswered?: boolean;
  ofOwner?: BlockRefusal;
  ofGuardian?: BlockRefusal;
  obstacle?: BlockObstacle;
}

/** A block that this node, as a guardian, was asked to reclaim. */
export interface BlockReclaim extends Piece {
  /** When this guardian's turn to reclaim the block begins. `atMs` is the time of the latest request. */
  readonly dueMs: number;
  readonly atMs: number;
}

/** The search for a free range by name. It makes passes over the owners of spare blocks. */
export interface FreeRangeSearch {
  readonly sinceMs: number;
  nextAtMs: number;
  /** The owners of which this pass got no block. */
  readonly triedOwners: Set<MemberId>;
  /** The blocks that this pass found open or in hold-down. */
  takenBlocks: Prefix[];
  target?: FreeRangeTarget | undefined;
}

/** The block that a search for a free range asks for. */
export interface FreeRangeTarget {
  readonly block: Cidr;
  readonly owner: MemberId;
  readonly sinceMs: number;
  untilMs: number;
  askOwnerAtMs: number;
  /** The owner's guardians that cannot reclaim it. */
  readonly refusers: Set<MemberId>;
}
