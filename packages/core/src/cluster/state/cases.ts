/** The state of work in progress: a proposal, a recovery, a census, or a request for an address. */

import type { Cidr } from '../../address/types.ts';
import type { Obstacle } from '../../claims/messages/owners.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { GiveUpOrder, Order } from '../../entries/order.ts';
import type { Change, Estate } from '../../estate/index.ts';
import type { DecidedCell, ProposerState, Stuck } from '../../register/index.ts';
import type { CensusAnswer, CensusOf, Piece } from '../contract/index.ts';

/** A proposer at work on one register, with its pace. */
export interface Proposing {
  proposer: ProposerState<Estate, Change>;
  /** When guardians that have not answered are asked again; undefined while no goal is in work. */
  timeoutAtMs: number | undefined;
  pauseMs: number;
  /** Guardians that never got the value of an epoch, though the Stop before it is proven. */
  unseeded: { readonly epoch: number; readonly guardians: Set<string> };
}

/**
 * Why somebody else's register is worked on.
 * - `collect`: something for this node waits in it.
 * - `reclaim`: its owner is silent; its reserve comes to this node.
 * - `forget`: an operator says that its owner is off for good; everything comes to this node.
 * - `settle`: what its owner was giving away is delivered or taken back; its guardians are replaced.
 * - `lookUp`: how far its owner, who is silent or gone, had accepted what others gave it.
 */
export type RecoveryKind = 'collect' | 'reclaim' | 'forget' | 'settle' | 'lookUp';

/** What is being done about the register of one member. */
export interface RecoveryCase {
  readonly owner: MemberId;
  kind: RecoveryKind;
  proposing: Proposing;
  /** `forget --now`: nothing rests. */
  now: boolean;
  /** Goes on at this time; undefined while guardians are asked. */
  nextAtMs: number | undefined;
  /** Pause before the register is read again, while something is waited for; doubles. */
  pauseMs: number;
  /** Rounds in a row that failed. */
  failures: number;
  /** What each guardian said last: whether it hears the owner, and when this node learned that. */
  readonly hearing: Map<MemberId, { readonly isHeard: boolean; readonly atMs: number }>;
  /** `forget`: since when the register can be read, and some guardian in reach has not said whether it hears the owner. */
  waitsSinceMs: number | undefined;
  /** The last decided cell that was read. */
  lastRead: DecidedCell<Estate> | undefined;
  /** Members that keep no copy and want to be told what is read, and how far each has accepted what waited for it. */
  readonly askers: Map<MemberId, number>;
  /** A forget: the operator's signed word. Without it no guardian votes for the seal. */
  order: Order | undefined;
  /** The number of durable addresses that the operator agreed to release. */
  releaseDurable?: number | undefined;
  /** Where an operator typed the forget: these nodes are told how it ends. */
  readonly operators: Set<MemberId>;
}

/** Something that this node wants of a register that it does not keep: a guardian is asked to do it. */
export interface ErrandCase {
  readonly owner: MemberId;
  readonly kind: 'collect' | 'lookUp' | 'forget';
  now: boolean;
  readonly order: Order | undefined;
  /** The number of durable addresses that the operator agreed to release. */
  releaseDurable?: number | undefined;
  /** The guardian that was asked last, and since when it is at it. */
  asked: MemberId | undefined;
  askedAtMs: number;
  /** Guardians that could not do it, or did not answer. */
  readonly tried: Set<MemberId>;
  nextAtMs: number;
  pauseMs: number;
  /** Rounds of all guardians in reach that brought nothing. */
  failures: number;
  /** Digest of the register as it was read last. */
  seen: string | undefined;
  /** What the last guardian said that could not do it. */
  problem: string | undefined;
}

/** The last state of a register whose owner is gone: what it had accepted, and the proof that it ended. */
export interface EndedRegister extends Pick<Estate, 'in' | 'generations' | 'floor'> {
  readonly certificate: Uint8Array;
}

/** A census at work. */
export interface Census {
  /** As the operator said it; those of them that are gone already need no heir. */
  readonly named: readonly MemberId[];
  readonly owners: readonly MemberId[];
  /** One for each of them at least. */
  readonly orders: readonly GiveUpOrder[];
  /** `--now`: nothing rests. */
  readonly now: boolean;
  readonly deadlineMs: number;
  /** When members that have not answered are asked again. */
  nextAtMs: number;
  /** Living members whose registers are being given back to them. */
  stuck: readonly Stuck[];
  answers: Map<MemberId, CensusAnswer>;
  /** Owners of which a pool was published that only their guardians had heard of. */
  readonly added: Set<MemberId>;
  /** Set once all is signed: how many grants this node has taken from each owner when it has everything. */
  inherits: ReadonlyMap<MemberId, number> | undefined;
}

/** A census of `from` that this node answers. */
export interface Counting {
  readonly from: MemberId;
  readonly of: CensusOf;
  readonly sinceMs: number;
  readonly isAnswered: boolean;
  /** Not before this time acceptors are told again to abstain: a disk may have refused that. */
  readonly fencesAtMs: number;
}

/** What a node has to do with censuses. */
export interface Censuses {
  /** The one that this node takes. */
  taken: Census | undefined;
  /** The one that this node answers, or answered last. */
  answered: Counting | undefined;
  /** Hash of what was left of members given up when this node took the last one by itself. */
  leftovers: string;
  /** The member whose register the last census could not give back, because another member contradicted its state. */
  contradicted?: MemberId | undefined;
}

/** None yet. */
export function noCensuses(): Censuses {
  return { taken: undefined, answered: undefined, leftovers: '' };
}

// The state of requested addresses, on the requester and on a guardian of the owner. Times are monotonic milliseconds.

/** The last refusal of a block. Agents of 43d9bbca and earlier send no cause. */
interface Answer {
  readonly cause: string | undefined;
  readonly message: string;
  readonly atMs: number;
}

/** Containers on this node wait for addresses of this block. */
export interface AddressRequest {
  readonly pool: string;
  readonly block: Cidr;
  /** As the view had it at `sinceMs`. A new owner begins a new request. */
  readonly owner: MemberId | undefined;
  readonly sinceMs: number;
  /** When this node last asked. */
  atMs: number;
  /** The owner is not connected, or has not answered, so its guardians are asked too. */
  isUnanswered?: boolean;
  ofOwner?: Answer;
  ofGuardian?: Answer;
  obstacle?: Obstacle;
}

/** A block that this node, as a guardian, was asked to reclaim. */
export interface HandOut extends Piece {
  /** When it is this guardian's turn, and when it was last asked. */
  readonly dueMs: number;
  readonly atMs: number;
}
