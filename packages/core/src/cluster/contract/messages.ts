/** What members say to each other directly. */

import type { Cidr } from '../../address/types.ts';
import type { HandoverRefusal } from '../../claims/allocation/handover.ts';
import type { VmAddress, VmQuestion } from '../../claims/messages/vmLookups.ts';
import type { MemberId, NetworkId } from '../../crypto/types.ts';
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

/** What a donor tells with every answer: all the free-space knowledge there is. */
export interface FreeHint {
  /** Blocks of the pool that the donor has in reserve (a count, capped at 2^53 - 1). */
  readonly left: number;
  /** Up to three members that the donor believes to have more. */
  readonly better: readonly MemberId[];
}

/** Why a donor gave nothing. */
export type RefusalReason =
  | 'no-reserve'
  | 'too-fast'
  | 'quota'
  | 'rolled-back'
  | 'unknown-pool'
  | 'not-ready';

/** What an owner has for a container that waits on another node. The counts are free addresses that it cannot offer. */
export interface Stock {
  /** Blocks that it would grant: from its reserve, and open ones that no container uses. */
  readonly reserve: readonly Cidr[];
  readonly idle: readonly Cidr[];
  /** In empty blocks that are being opened or closed. */
  readonly moving: number;
  /** In empty blocks that are in cooldown. The first of these blocks can move after `cooldownMs`. */
  readonly cooling: number;
  readonly cooldownMs: number;
  /** In blocks that containers use. */
  readonly stranded: number;
  /** In offline or disputed blocks, in the hold-down, or anywhere while the owner cannot grant. */
  readonly held: number;
  /** All addresses of the pool that it owns, free or not. */
  readonly owned: number;
}

/** Most blocks of each kind in one `stock`. */
export const maxOffers = 16;

/** Most prefixes that one `survey` excludes. */
export const maxSurveyExcluded = 512;

/** Messages of the direct protocol. Receivers check every field; a stranger's never arrive. */
export type Message =
  /** First on every connection, both ways. */
  | {
      readonly type: 'hello';
      readonly network: NetworkId;
      readonly bootNonce: string;
      /** See `Replica.mark`. */
      readonly hash: string;
      /** What I know of the receiver: it was restored from the past when it knows less. */
      readonly about: {
        /** The highest epoch of its register that I have proof of; 0: none. */
        readonly epoch: number;
        /** Grants that I accepted from it, and grants of mine that it acknowledged. */
        readonly taken: number;
        readonly given: number;
        /** The `serial` of the durable addresses that it announced last. */
        readonly durableSerial?: number;
      };
      /** What the sender's log begins with: it shows that the sender is a member. Founders need none. */
      readonly proof?: Update;
      /** The sender knows of few members, and stays connected to all: its set is not worth waiting for. */
      readonly isSmall?: true;
      /** The sender still waits for a greeting of the receiver, and wants one: the first was lost. */
      readonly asks?: true;
      /** The id of the sender's checkpoint, once it has one. Likewise in the messages that compare sets. */
      readonly checkpoint?: string;
    }
  /** B asks A for space: nothing durable, safe to repeat. `length`: prefix length wanted; 128: see `oneAddress` in the exchange. */
  | {
      readonly type: 'request';
      readonly pool: string;
      readonly length: number;
      /** True: B has no block left to commit. False: B fills up its reserve, and A keeps its own. */
      readonly needed: boolean;
      /** B's `in[A]`. */
      readonly inCounter: number;
      /**
       * "You say that I acknowledged this many, and I know of fewer": proves a rollback of B. A low
       * `inCounter` alone does not, a request may be old.
       */
      readonly denies?: number;
      /** This very block: somebody there wants an address of it. */
      readonly block?: Cidr;
      /** With `block`: a container waits for it. If it is open and unused, A closes it and grants it without another request. */
      readonly isWaiting?: true;
      /** With `isWaiting`: the container requests an address of this block, so no other block would do. */
      readonly isRequested?: true;
      /** B can accept no grant of an earlier generation from A. */
      readonly floor?: number;
    }
  /** To the guardians of this block's owner, which does not answer: a container requests an address of it. Answered only by a `refusal`. */
  | { readonly type: 'handOut'; readonly pool: string; readonly block: Cidr }
  /** A container waits on B for an address outside `excluded`: what could A spare? Changes nothing. */
  | {
      readonly type: 'survey';
      readonly pool: string;
      readonly id: number;
      readonly excluded: readonly Cidr[];
    }
  /** The answer to the survey with this id. */
  | ({ readonly type: 'stock'; readonly pool: string; readonly id: number } & Stock)
  | {
      readonly type: 'grant';
      /** That of its outbox entry. */
      readonly generation?: number;
      readonly record: SignedRecord;
      readonly counter: number;
      /** That of its outbox entry. */
      readonly promisedTo?: HandoverTarget;
      /** The giver leaves: do not give it back. */
      readonly isLeaving?: true;
    }
  | {
      readonly type: 'refusal';
      readonly pool: string;
      readonly reason: RefusalReason;
      readonly message: string;
      readonly hint: FreeHint;
      /** With `rolled-back`: how many grants the asker had acknowledged. */
      readonly acknowledged?: number;
      /** That of the request: it says nothing of what else the sender has. */
      readonly block?: Cidr;
      /** With `block`: which of the reason's causes applies. */
      readonly cause?: string;
    }
  /**
   * B accepted everything up to `counter`; `update` is B's published entry of it, for A to pass on. `isLeaving`: B hands over all that it has, so A
   * gives it no more.
   */
  | {
      readonly type: 'ack';
      readonly counter: number;
      readonly update?: Update;
      readonly isLeaving?: true;
    }
  /** B misses grants: send again those after `after`. */
  | { readonly type: 'resend'; readonly after: number }
  /** Anti-entropy: what `Replica.mark` says first, vectors only where they differ, ids only where vectors are equal. */
  | { readonly type: 'syncHash'; readonly hash: string; readonly checkpoint?: string }
  | {
      readonly type: 'syncVector';
      readonly hash: string;
      readonly vector: Vector;
      readonly checkpoint?: string;
      readonly reply: boolean;
    }
  | { readonly type: 'syncUpdate'; readonly update: Update; readonly more: boolean }
  /** For the rare case of equal vectors and different hashes: hashes of the 16 parts of a slice of ids. */
  | {
      readonly type: 'syncSlice';
      readonly slice: string;
      readonly hashes: readonly string[];
      readonly checkpoint?: string;
    }
  /** Ids of the sender's entries that start with the hex digits of `slice`. */
  | {
      readonly type: 'syncIds';
      readonly slice: string;
      readonly ids: readonly RecordId[];
      readonly checkpoint?: string;
      readonly reply: boolean;
    }
  /** Which checkpoint the sender has: generation 0 and an empty id for none. `proof` shows its membership to a peer that is behind. */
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
  /** To my guardians only, once a minute: I live. `isLast`: I stop cleanly now. */
  | { readonly type: 'heartbeat'; readonly bootNonce: string; readonly isLast: boolean }
  /** From a guardian: the start of yours that I heard last. Another one than yours is a clone. */
  | { readonly type: 'heartbeatReply'; readonly bootNonce: string }
  /** Something for you waits in the register of `owner`, who is silent or gone: fetch it. */
  | { readonly type: 'collect'; readonly owner: MemberId }
  /** From a guardian of `owner`, once an interval: it is gone, and I am connected to it. What it had must go on resting. */
  | { readonly type: 'stillHeard'; readonly owner: MemberId }
  /** To the owner of this block, once an interval: containers on my machine live in it, from when it was another member. It must go on resting. */
  | { readonly type: 'stillUsed'; readonly pool: string; readonly prefix: Cidr }
  /** To the guardians of `owner`: how long its blocks remain in hold-down. `record` is the first 16 digits of a holding's record id. */
  | {
      readonly type: 'holdDown';
      readonly owner: MemberId;
      readonly blocks: readonly { readonly record: string; readonly leftMs: number }[];
    }
  /**
   * From a member that does not keep the register of `owner`, to a guardian that does: what it wants done there. Safe to
   * repeat.
   */
  | { readonly type: 'errand'; readonly owner: MemberId; readonly errand: Errand }
  /** The guardian's answer. */
  | { readonly type: 'errandDone'; readonly owner: MemberId; readonly result: ErrandResult }
  /**
   * To every living member: these owners are given up, tell what you have. Safe to repeat. `orders`: one for each owner at least,
   * with the sender as the heir.
   */
  | ({ readonly type: 'census'; readonly orders: readonly GiveUpOrder[] } & CensusOf)
  | ({ readonly type: 'censusAnswer' } & CensusAnswer)
  /** Bindings that may be new to the receiver. With `hash`, that of the sender's table, a receiver whose table differs sends all of it. */
  | { readonly type: 'names'; readonly bindings: readonly NameBinding[]; readonly hash?: string }
  /** A pod of this VM is about to start on the sender. Safe to repeat. */
  | ({ readonly type: 'findVm' } & VmQuestion)
  /** The addresses of that VM's pods on the sender, and the bindings of the name. */
  | {
      readonly type: 'vmFound';
      readonly id: string;
      readonly addresses: readonly VmAddress[];
      readonly bindings: readonly NameBinding[];
    }
  /** Between the holder of a VM's address and the node that the VM migrates to. The target draws `id`, once for each request. */
  | ({ readonly type: 'handover'; readonly id: string; readonly step: HandoverStep } & Piece);

/**
 * From the target: `request`, and `released` once no pod there has the address or can get it under this id. From the holder: `promised`,
 * which lets the second pod start; `refused`; and `reminder`, which only says that the promise stands.
 */
export type HandoverStep =
  | { readonly kind: 'request'; readonly vm: string }
  | { readonly kind: 'refused'; readonly reason: HandoverRefusal }
  | { readonly kind: 'promised' | 'reminder' | 'released' };

/** The name that one address is kept for. It is a hint: ownership never depends on it. Times are wall-clock milliseconds. */
export interface NameBinding extends Piece {
  /** Counts the bindings of this address, from 1. The highest counts. */
  readonly version: number;
  /** The hash of the name; empty if no name has the address. */
  readonly key: string;
  /** When the name's container got the address. */
  readonly sinceMs: number;
  /** Absent while that container may use it. */
  readonly releasedAtMs?: number;
  /** The container's node was forgotten, and the hold-down has not ended. */
  readonly isHeldDown?: true;
}

/** What somebody who keeps no copy of a register may want of one who does. */
export type Errand =
  /** Read it to me. `accepted`: I have taken everything up to this counter that was on its way to me there. */
  | { readonly want: 'read'; readonly accepted: number }
  /** An operator says here that its owner is off for good. `now`: nothing rests. `anyway`: no guardian could take at once what it owned. */
  | {
      readonly want: 'forget';
      readonly now: boolean;
      readonly order?: Order;
      /** The number of durable addresses that the operator agreed to release. */
      readonly releaseDurable?: number;
      readonly anyway?: true;
    };

/** How an errand ended. */
export type ErrandResult =
  /** What is decided, with the votes of a quorum, for the asker to check. */
  | {
      readonly outcome: 'read';
      readonly epoch: number;
      readonly ballot: Ballot;
      readonly cell: Cell<Estate>;
      readonly votes: readonly Vote[];
    }
  /** `heir`: who has everything now. */
  | { readonly outcome: 'forgotten'; readonly heir?: MemberId }
  /** The owner is not forgotten, and no other guardian would do it. `cause`: one of the refusal `refused`, if any applies. */
  | { readonly outcome: 'refused'; readonly message: string; readonly cause?: string }
  /** This guardian cannot do it: ask another one. */
  | { readonly outcome: 'failed'; readonly message: string };

/** Whom a census is about. */
export interface CensusOf {
  /** Given up for good: nothing is taken from them from now on, and their registers are not kept any more. */
  readonly owners: readonly MemberId[];
  /** They live, but owners that are given up were their guardians: their registers end in this epoch. */
  readonly stuck: readonly Stuck[];
}

/** A prefix of a pool. */
export interface Piece {
  readonly pool: string;
  readonly prefix: Cidr;
}

/** What the sender and another member gave each other, as the sender has it. */
export interface Dealings {
  readonly member: MemberId;
  /** Grants that the sender gave to it, those of them that it acknowledged, and those taken from it. */
  readonly out: number;
  readonly given: number;
  readonly taken: number;
}

/** A pool that one of the owners put into its register, as a guardian of that register has it. */
export interface KeptAddition {
  /** The record of the keystone that names the pool, signed by the owner. */
  readonly record: SignedRecord;
  /** When that register took it: of several the last counts, as it knows what was decided before. */
  readonly epoch: number;
  readonly ballot: Ballot;
}

/** Most changes of one write: each guardian works all of them out, and does nothing else meanwhile. */
export const maxChanges = 256;

/** Most pieces, and most members, that one answer names: with more it would not fit a message. */
export const maxCounted = 2048;

/** The most blocks that one `holdDown` message lists. */
export const maxHoldDowns = 1024;

/**
 * With so many holdings a member takes no more grants. These, and counters of as many partners as there can be, still fit into a register that its
 * guardians take.
 */
export const mostHoldings = 3584;

/** What one living member answers to a census. All that it says is durable. */
export interface CensusAnswer extends CensusOf {
  /** True once the owners are shut out of the sender's register: nothing of theirs can come to it any more. */
  readonly isShut: boolean;
  /** The sender cannot write: so many of its guardians are among the owners, or gone. */
  readonly own?: Stuck;
  /** With `own`, where that is one of `stuck`: it goes on with its own store. See `signConsent`. */
  readonly consent?: Uint8Array;
  readonly held: readonly Piece[];
  /** On its way from the sender to others. */
  readonly leaving: readonly (Piece & { readonly to: MemberId })[];
  /** Pools that owners had added, where the sender keeps their registers: those may be in no set. */
  readonly additions: readonly KeptAddition[];
  /** Where `stuck` are concerned. */
  readonly dealings: readonly Dealings[];
  /** Hash of who lives, and of what the owners and the stuck own, as the sender's set has it. */
  readonly owned: string;
  /** Why the sender takes no part: the census must end. */
  readonly problem?: string;
}
