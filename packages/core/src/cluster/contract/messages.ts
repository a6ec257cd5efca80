/** The messages that members send each other directly. */

import type { Cidr } from '../../address/types.ts';
import type { HandoverRefusal } from '../../claims/allocation/handover.ts';
import type { VmAddress, VmQuestion } from '../../claims/messages/vmLookups.ts';
import type { MemberId, NetworkId } from '../../crypto/types.ts';
import type { DrainOrder } from '../../entries/drainOrder.ts';
import type { MembershipEntry } from '../../entries/index.ts';
import type { GiveUpOrder, Order } from '../../entries/order.ts';
import type { RecordId, SignedRecord } from '../../entries/types.ts';
import type { Change } from '../../estate/changes.ts';
import type { Estate, HandoverTarget } from '../../estate/types.ts';
import type { Cell } from '../../register/cell.ts';
import type { Answer, Ask } from '../../register/messages.ts';
import type { Stuck } from '../../register/stuck.ts';
import type { Ballot, Vote } from '../../register/types.ts';
import type { Update, Vector } from '../../replica/types.ts';

/** A donor's hint about where free space is, sent with every refusal. */
export interface FreeHint {
  /** Blocks of the pool that the donor has in reserve (a count, capped at 2^53 - 1). */
  readonly left: number;
  /** Up to three members that the donor believes to have more space in the pool than it has. */
  readonly better: readonly MemberId[];
}

/** Why a donor refused a request. */
export type RefusalReason =
  'no-reserve' | 'too-fast' | 'quota' | 'rolled-back' | 'unknown-pool' | 'not-ready';

/**
 * An owner's report of the blocks that it can spare for a container that waits on another node. The counts are free
 * addresses that it cannot offer.
 */
export interface SurveyAnswer {
  /** The reserve blocks that the owner would grant. `idle` lists the unused open blocks that it would grant. */
  readonly reserve: readonly Cidr[];
  readonly idle: readonly Cidr[];
  /** Free addresses in empty blocks that are being opened or closed. */
  readonly moving: number;
  /** Free addresses in empty blocks that are in cooldown. The first of these blocks can move after `cooldownMs`. */
  readonly cooling: number;
  readonly cooldownMs: number;
  /** Free addresses in blocks that containers use. */
  readonly stranded: number;
  /** Free addresses in offline or disputed blocks, in hold-down, or anywhere while the owner cannot grant. */
  readonly held: number;
  /** All addresses of the pool that the sender owns, free or not. */
  readonly owned: number;
}

/** The most reserve blocks, and the most unused open blocks, that one `stock` message offers. */
export const maxOfferedBlocks = 16;

/** The most prefixes that one `survey` message may exclude. */
export const maxSurveyExclusions = 512;

/** A member's statement that a start with its key belongs to a clone. */
export interface DisownedStart {
  readonly member: MemberId;
  /** The clone's boot nonce. */
  readonly start: string;
  /** The member's signature, in hex. */
  readonly signature: string;
}

/** A node stores this many disowned starts of one member. */
export const maxDisownedStarts = 16;

/**
 * Messages of the direct protocol. Receivers check every field. From non-members they accept only `hello` and the
 * checkpoint messages.
 */
export type Message =
  /** Both peers send `hello` as the first message on every connection. */
  | {
      readonly type: 'hello';
      readonly network: NetworkId;
      readonly bootNonce: string;
      /** The hash of the sender's replicated set; see `Replica.mark`. */
      readonly hash: string;
      /** What the sender knows about the receiver. A receiver that knows less may have been rolled back. */
      readonly about: {
        /** The highest epoch of the receiver's register that the sender has proof of; 0 if none. */
        readonly epoch: number;
        /**
         * How many grants the sender accepted from the receiver (`taken`), and how many the receiver acknowledged
         * (`given`).
         */
        readonly taken: number;
        readonly given: number;
        /** How many times the receiver's durable addresses have changed, according to its last announcement. */
        readonly durableSerial?: number;
      };
      /** The first entries of the sender's log, which prove its membership. Founders need none. */
      readonly proof?: Update;
      /**
       * Present if the cluster is small and fully connected. A joining receiver then need not wait for its first sync
       * of the replicated set.
       */
      readonly isSmall?: true;
      /** Asks the receiver to send its `hello` again, because the first may have been lost. */
      readonly asks?: true;
      /** The sender's state directory is an unconfirmed copy. A receiver that it guards rewrites its register. */
      readonly isCopied?: true;
      /** The sender does not vote until an operator confirms its state directory. */
      readonly awaitsOperator?: true;
      /** The disowned starts of the sender and of the receiver. */
      readonly disowned?: readonly DisownedStart[];
      /** The id of the sender's checkpoint, once it has one. The anti-entropy messages have the same field. */
      readonly checkpoint?: string;
    }
  /**
   * Requests space from a donor. The requester stores nothing, and may repeat the request. `length` is the wanted
   * prefix length. A starved requester sends 128: see `starvedPrefixLength`.
   */
  | {
      readonly type: 'request';
      readonly pool: string;
      readonly length: number;
      /**
       * True if the requester has no block left to open. False if it only refills its reserve; the donor then keeps its
       * own.
       */
      readonly needed: boolean;
      /** How many grants the requester has accepted from this donor. */
      readonly inCounter: number;
      /**
       * The number of grants that the donor says this requester has acknowledged, sent back if the requester knows of
       * fewer. It proves to the donor that the requester was rolled back. A low `inCounter` alone is no proof, because
       * the request may be old.
       */
      readonly denies?: number;
      /** Requests this specific block instead of any space. */
      readonly block?: Cidr;
      /**
       * Present if a container waits for the requested `block`. If that block is open and unused, the donor closes and
       * grants it without another request.
       */
      readonly isWaiting?: true;
      /**
       * No other block would do. With `isWaiting`, the container requests an address of this block. Without, the requester
       * also accepts a pinned block that stays in hold-down.
       */
      readonly isRequested?: true;
      /**
       * With `isWaiting`, marks the request as part of a burst. After `more`, the donor waits briefly for the next
       * request.
       */
      readonly batch?: 'more' | 'last';
      /** The lowest checkpoint generation of a grant that the requester can accept from this donor. */
      readonly floor?: number;
    }
  /**
   * Asks the guardians of an unresponsive owner to reclaim this block, because a container requests one of its
   * addresses. A guardian replies only to refuse.
   */
  | { readonly type: 'handOut'; readonly pool: string; readonly block: Cidr }
  /**
   * Asks an owner which blocks it could spare for a container that waits for an address outside `excluded`. Changes
   * nothing.
   */
  | {
      readonly type: 'survey';
      readonly pool: string;
      readonly id: number;
      readonly excluded: readonly Cidr[];
    }
  /** Answers the `survey` message with this id, with the blocks that the sender can spare. */
  | ({ readonly type: 'stock'; readonly pool: string; readonly id: number } & SurveyAnswer)
  | {
      readonly type: 'grant';
      /** The checkpoint generation in which the donor wrote the grant. */
      readonly generation?: number;
      readonly record: SignedRecord;
      readonly counter: number;
      /** Present if the grant completes a handover, by moving the VM's address to the target. */
      readonly promisedTo?: HandoverTarget;
      /** Present if a leaving donor passes on a block with durable addresses. */
      readonly durableKeys?: string;
      readonly durableNames?: string;
      /** Present if a leaving donor passes on a block that another member pins. The block stays in hold-down. */
      readonly rest?: true;
      /** The donor is leaving, so the recipient must not grant it space. */
      readonly isLeaving?: true;
    }
  | {
      readonly type: 'refusal';
      readonly pool: string;
      readonly reason: RefusalReason;
      readonly message: string;
      readonly hint: FreeHint;
      /** With `rolled-back`: how many grants the requester had acknowledged. */
      readonly acknowledged?: number;
      /** The specific block that was requested. The refusal then says nothing about the sender's other space. */
      readonly block?: Cidr;
      /** The detailed cause within `reason`. It is sent only if a specific `block` was refused. */
      readonly cause?: string;
    }
  /**
   * Tells a donor that the recipient has accepted all its grants up to `counter`. `update` has the entry that the
   * recipient published, for the donor to spread. `isLeaving` tells the donor to grant the recipient no more space.
   */
  | {
      readonly type: 'ack';
      readonly counter: number;
      readonly update?: Update;
      readonly isLeaving?: true;
    }
  /** The recipient has missed grants, and asks for those after the counter `after`. */
  | { readonly type: 'resend'; readonly after: number }
  /** Anti-entropy: peers compare hashes first, vectors only if those differ, and ids only if the vectors are equal. */
  | { readonly type: 'syncHash'; readonly hash: string; readonly checkpoint?: string }
  | {
      readonly type: 'syncVector';
      readonly hash: string;
      readonly vector: Vector;
      readonly checkpoint?: string;
      readonly reply: boolean;
    }
  | { readonly type: 'syncUpdate'; readonly update: Update; readonly more: boolean }
  /**
   * Carries the hashes of the 16 parts of a range of entry ids. Peers send it in the rare case that their vectors are
   * equal but their sets differ.
   */
  | {
      readonly type: 'syncSlice';
      readonly slice: string;
      readonly hashes: readonly string[];
      readonly checkpoint?: string;
    }
  /** For anti-entropy, lists the ids of the sender's entries that start with the hex digits in `slice`. */
  | {
      readonly type: 'syncIds';
      readonly slice: string;
      readonly ids: readonly RecordId[];
      readonly checkpoint?: string;
      readonly reply: boolean;
    }
  /**
   * Which checkpoint the sender has: generation 0 and an empty id for none. `proof` shows its membership to a peer that
   * is behind.
   */
  | {
      readonly type: 'checkpoint';
      readonly generation: number;
      readonly id: string;
      readonly proof: readonly MembershipEntry[];
    }
  /** Asks for the bytes of the receiver's checkpoint from this offset. */
  | { readonly type: 'checkpointRequest'; readonly id: string; readonly offset: number }
  | {
      readonly type: 'checkpointPart';
      readonly id: string;
      readonly offset: number;
      readonly total: number;
      readonly bytes: Uint8Array;
    }
  /** A proposer asks a guardian about a register. */
  | { readonly type: 'register'; readonly ask: Ask<Estate, Change> }
  | { readonly type: 'registerAnswer'; readonly answer: Answer<Estate> }
  /** From an owner to its guardians, once per `heartbeatMs`. `isLast`: the agent is stopping cleanly. */
  | { readonly type: 'heartbeat'; readonly bootNonce: string; readonly isLast: boolean }
  /**
   * A guardian reports the boot nonce of a start of the receiver that it was recently in contact with. A nonce that the
   * receiver does not know indicates a clone.
   */
  | { readonly type: 'heartbeatReply'; readonly bootNonce: string }
  /** Names clones of the sender or of the receiver. Like `heartbeatReply`, it goes to every agent with the receiver's key. */
  | { readonly type: 'disowned'; readonly disowned: readonly DisownedStart[] }
  /**
   * Tells the receiver to fetch a transfer that waits for it in the register of `owner`, which is silent or has
   * departed.
   */
  | { readonly type: 'collect'; readonly owner: MemberId }
  /**
   * From a guardian of the departed `owner`, once per heartbeat: it is still in contact with that member, so hold-downs
   * must continue.
   */
  | { readonly type: 'stillHeard'; readonly owner: MemberId }
  /**
   * Tells a block's owner to extend the block's hold-down, because containers of an earlier member on the sender's
   * machine still use the block. It is sent once per heartbeat.
   */
  | { readonly type: 'stillUsed'; readonly pool: string; readonly prefix: Cidr }
  /**
   * Tells the guardians of `owner` how long that member's blocks remain in hold-down. `record` is the first 16 digits
   * of a holding's record id.
   */
  | {
      readonly type: 'holdDown';
      readonly owner: MemberId;
      readonly blocks: readonly { readonly record: string; readonly leftMs: number }[];
    }
  /**
   * Asks the receiver to confirm that it has stored the sender's pin statement `id`. `members` is a hash of the members
   * that the sender knows. The message is safe to repeat.
   */
  | { readonly type: 'pins'; readonly id: RecordId; readonly members: string }
  /** Answers `pins`: that statement is the receiver's latest, it is on the sender's disk, and both know the same members. */
  | { readonly type: 'pinsStored'; readonly id: RecordId }
  /** The sender's first start was refused. It stops once it is no longer a guardian. */
  | { readonly type: 'standDown' }
  /** The latest drain order that the sender knows, which lapses after `leftMs`. Any member may forward it. */
  | { readonly type: 'drains'; readonly order: DrainOrder; readonly leftMs: number }
  /** The remaining cooldowns of blocks that a draining node has withdrawn, and that the receiver may come to own. */
  | {
      readonly type: 'cooldowns';
      readonly blocks: readonly (Piece & { readonly leftMs: number })[];
    }
  /**
   * A request about the register of `owner`, forwarded to one of its guardians by a member that is not one. Safe to
   * repeat.
   */
  | { readonly type: 'errand'; readonly owner: MemberId; readonly errand: Errand }
  /** The guardian's answer to an `errand`. */
  | { readonly type: 'errandDone'; readonly owner: MemberId; readonly result: ErrandResult }
  /**
   * Asks a remaining member to report its space, because the members in `owners` are being force-forgotten. For each of
   * those, `orders` has an authority's order that names the sender as the heir. The message is safe to repeat.
   */
  | ({ readonly type: 'census'; readonly orders: readonly GiveUpOrder[] } & CensusScope)
  | ({ readonly type: 'censusAnswer' } & CensusAnswer)
  /**
   * Carries sticky name bindings that may be new to the receiver. `hash` is the hash of the sender's table. If the
   * receiver's table differs, the receiver replies with all its bindings.
   */
  | { readonly type: 'names'; readonly bindings: readonly NameBinding[]; readonly hash?: string }
  /**
   * Asks the receiver for the addresses of a VM, because a pod of that VM is about to start on the sender. It is safe
   * to repeat.
   */
  | ({ readonly type: 'findVm' } & VmQuestion)
  /** Answers `findVm` with the addresses of the VM's pods on the sender, and the bindings of the VM's sticky name. */
  | {
      readonly type: 'vmFound';
      readonly id: string;
      readonly addresses: readonly VmAddress[];
      readonly bindings: readonly NameBinding[];
    }
  /**
   * One step of a handover, sent between the node that holds a VM's address and the target of the migration. The target
   * picks a random `id` for each request.
   */
  | ({ readonly type: 'handover'; readonly id: string; readonly step: HandoverStep } & Piece);

/**
 * The steps of a handover. The holder has the VM's address, and the VM migrates to the target.
 * - `request`: the target asks for the address.
 * - `released`: no pod on the target has the address, or can get it under this request's id.
 * - `promised`: the holder lets the pod on the target start.
 * - `refused`: the holder rejects the request.
 * - `reminder`: the holder repeats that its earmark still stands.
 */
export type HandoverStep =
  | { readonly kind: 'request'; readonly vm: string }
  | { readonly kind: 'refused'; readonly reason: HandoverRefusal }
  | { readonly kind: 'promised' | 'reminder' | 'released' };

/**
 * The name that one address is kept for. It is a hint: ownership never depends on it. Times are wall-clock
 * milliseconds.
 */
export interface NameBinding extends Piece {
  /** Numbers the bindings of this address, from 1. The binding with the highest version wins. */
  readonly version: number;
  /** The hash of the name; empty if no name has the address. */
  readonly key: string;
  /** When the name's container got the address. */
  readonly sinceMs: number;
  /** When the container released the address. It is absent while the container may still use it. */
  readonly releasedAtMs?: number;
  /** The container's node was forgotten, and the hold-down has not ended. */
  readonly isHeldDown?: true;
}

/** A request that a member forwards to a guardian, about a register that it does not guard itself. */
export type Errand =
  /**
   * Asks the guardian to read the owner's register. `accepted` is the number of the last transfer that the sender has
   * accepted from that owner.
   */
  | { readonly want: 'read'; readonly accepted: number }
  /**
   * Asks the guardian to forget the register's owner, on behalf of an operator on the sender. `now` skips the
   * hold-down. `anyway` tells the guardian to proceed even if it cannot accept the space yet, because no other guardian
   * could either.
   */
  | {
      readonly want: 'forget';
      readonly now: boolean;
      readonly order?: Order;
      /** The number of durable addresses that the operator agreed to release. */
      readonly releaseDurable?: number;
      readonly anyway?: true;
    };

/** The outcome of a forwarded request. */
export type ErrandResult =
  /** The decided value, with a quorum's votes for the requester to verify. */
  | {
      readonly outcome: 'read';
      readonly epoch: number;
      readonly ballot: Ballot;
      readonly cell: Cell<Estate>;
      readonly votes: readonly Vote[];
    }
  /** The owner is forgotten, and `heir` has its space. */
  | { readonly outcome: 'forgotten'; readonly heir?: MemberId }
  /**
   * The guardian refused to forget the owner, and any other guardian would too. `cause` names a cause of the diagnostic
   * `refused`, if one applies.
   */
  | { readonly outcome: 'refused'; readonly message: string; readonly cause?: string }
  /** This guardian cannot carry out the request, so the requester should ask another guardian. */
  | { readonly outcome: 'failed'; readonly message: string };

/** The members that a census concerns. */
export interface CensusScope {
  /**
   * The members being force-forgotten. From now on their grants are refused, and no guardian votes on their registers.
   */
  readonly owners: readonly MemberId[];
  /**
   * The running members that have lost their quorum, because their guardians are being force-forgotten. The census ends
   * the current epoch of their registers.
   */
  readonly stuck: readonly Stuck[];
}

/** A prefix of a pool. */
export interface Piece {
  readonly pool: string;
  readonly prefix: Cidr;
}

/** The sender's counters of the grants between itself and another member. */
export interface GrantCounters {
  readonly member: MemberId;
  /**
   * Grants to that member (`out`), how many of those it acknowledged (`given`), and grants accepted from it (`taken`).
   */
  readonly out: number;
  readonly given: number;
  readonly taken: number;
}

/** A pool addition in a guardian's copy of the register of a member that is being force-forgotten. */
export interface ReportedPoolAddition {
  /** The keystone's new record, which names the added pool. The keystone's owner has signed it. */
  readonly record: SignedRecord;
  /**
   * The epoch and ballot in which the guardian accepted the pool addition. If guardians report different additions, the
   * latest wins, because it builds on all decided writes.
   */
  readonly epoch: number;
  readonly ballot: Ballot;
}

/** The limit on changes in one write. Each guardian applies them all without interruption. */
export const maxChangesPerWrite = 256;

/** The limit on pieces, and on members, in one census answer, so that it fits into a message. */
export const maxCensusItems = 2048;

/** The most blocks whose cooldowns a node tracks, and that one `cooldowns` message lists. */
export const maxCooldowns = 4096;

/** The most blocks that one `holdDown` message lists. */
export const maxHoldDowns = 1024;

/**
 * A member with this many holdings accepts no more grants. Together with the most counters that it can have, they still
 * fit the guardians' size limit for a register.
 */
export const maxHoldings = 3584;

/** One member's answer to a census. Everything that it reports is already stored. */
export interface CensusAnswer extends CensusScope {
  /** True once the sender has barred the members being force-forgotten, so that it can accept none of their space. */
  readonly isShut: boolean;
  /**
   * Present if the sender has lost its own quorum, because too many of its guardians are being force-forgotten or have
   * departed.
   */
  readonly own?: Stuck;
  /**
   * The sender's signed consent to become its own only guardian (see `signConsent`). It is present once the census
   * lists the sender among the members that have lost their quorum.
   */
  readonly consent?: Uint8Array;
  readonly held: readonly Piece[];
  /** The sender's unacknowledged grants. */
  readonly leaving: readonly (Piece & { readonly to: MemberId })[];
  /**
   * Pool additions that the members being force-forgotten may not have published. They come from the sender's copies of
   * those members' registers.
   */
  readonly additions: readonly ReportedPoolAddition[];
  /** The sender's grant counters with the members that have lost their quorum, or all if it has lost its own. */
  readonly dealings: readonly GrantCounters[];
  /**
   * A hash of the member list, and of the space of the members that are being force-forgotten or have lost their
   * quorum. The sender computes it from its replicated set.
   */
  readonly owned: string;
  /** Why the sender refuses to take part. The census then fails. */
  readonly problem?: string;
}
