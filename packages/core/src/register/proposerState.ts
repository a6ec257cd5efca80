/** A proposer's state, goals, inputs and effects. All are plain data, and cheap to copy. */

import type { MemberId } from '../crypto/types.ts';
import type { GuardianSet } from '../estate/types.ts';
import type { Cell, Digest } from './cell.ts';
import type {
  Answer,
  Ask,
  Basis,
  Body,
  Equivocation,
  QuorumPromises,
  Reading,
  Seed,
} from './messages.ts';
import type { Ballot, Proof, StopProof, Vote } from './types.ts';

/** A cell, its digest, and the ballot that decided it. */
export interface DecidedCell<V> {
  readonly ballot: Ballot;
  readonly digest: Digest;
  readonly cell: Cell<V>;
  /** The votes, from which a certificate can be built. Present in an outcome if this proposer collected them. */
  readonly votes?: readonly Vote[];
}

/**
 * Signed votes and promises that a guardian collected while proposing in another member's register. The guardian needs
 * them in later rounds, because its report of a cell that it proposed does not count on its own (see choice.ts).
 */
export interface Seen<V> {
  /** The last cell that the guardian saw decided, with the votes. */
  readonly proven?: DecidedCell<V> & Proof;
  /** The promises of a prepare round after `proven`, and the cell that the guardian chose from them (`from`). */
  readonly shown?: QuorumPromises & { readonly from: DecidedCell<V> };
}

/** Identifies the cell that a write last proposed, so that a retry can tell whether it took effect. */
interface LastProposedCell {
  readonly digest: Digest;
  readonly version: number;
  readonly mark: string;
}

/** The operation that a proposer carries out: a read, a write or a change of guardians. */
export type Goal<C> =
  /** With `proof`, the guardians vote again on an already decided cell, so that a certificate can be built. */
  | {
      readonly kind: 'read';
      readonly proof?: true;
      /** Sends the whole value at once, because the read may end before a lagging guardian has asked for it. */
      readonly sendsValue?: boolean;
    }
  /** Writes changes. With `base`, the write is a compare-and-set. Without it, the changes apply to the current cell. */
  | {
      readonly kind: 'write';
      readonly changes: readonly C[];
      readonly base?: Digest;
      readonly sent?: LastProposedCell;
    }
  /** Changes the guardians to `next`. `ready` is set once all of them have enlisted. */
  | { readonly kind: 'move'; readonly next: GuardianSet; readonly ready?: true };

/** How the proposer's operation ends once the cell of this round is decided. */
export type WriteVerdict = 'decided' | 'conflict' | 'uncertain';

/** A guardian's promise, with the accepted cell that it reported. */
export interface PromiseWithCell<V> extends Reading {
  readonly cell: Cell<V>;
}

/** A proposer's current phase. Answers are indexed by `guardianKey`, so that no guardian counts twice. */
export type Phase<V, C> =
  | { readonly kind: 'idle' }
  /** Another proposer has a higher ballot. This proposer waits for a timeout, then raises its own. */
  | { readonly kind: 'waiting' }
  | { readonly kind: 'enlisting'; readonly next: GuardianSet; readonly ready: readonly string[] }
  | {
      readonly kind: 'preparing';
      readonly ballot: Ballot;
      readonly promises: Readonly<Record<string, PromiseWithCell<V>>>;
      readonly outbid: readonly string[];
      /** The ballot counters that the refusing guardians (`outbid`) said they had promised, highest first. */
      readonly named?: readonly number[];
    }
  | {
      readonly kind: 'accepting';
      readonly held: DecidedCell<V>;
      readonly body: Body<V, C>;
      /** The cell from which the proposed cell was derived. Present only if the proposer is not the owner. */
      readonly parent?: Cell<V>;
      readonly votes: Readonly<Record<string, Vote>>;
      readonly outbid: readonly string[];
      /** The ballot counters that the refusing guardians (`outbid`) said they had promised, highest first. */
      readonly named?: readonly number[];
      readonly verdict: WriteVerdict;
    }
  | { readonly kind: 'seeding'; readonly seeded: readonly string[] };

/** A proposer of one register: its owner, an heir, or a guardian. */
export interface ProposerState<V, C> {
  readonly owner: MemberId;
  readonly member: MemberId;
  /** The random id of this start, which keeps two starts from using the same ballot. */
  readonly bootNonce: string;
  /** The latest set of guardians that this proposer knows. Its `members` list is never empty. */
  readonly set: GuardianSet;
  /** The highest ballot counter seen or used. */
  readonly highest: number;
  /** A ballot that a quorum has already promised. The next write on `current` uses it, and skips the prepare round. */
  readonly standing?: Ballot;
  /** Proof that this proposer continues from the latest cell. The owner needs none. */
  readonly basis?: Basis;
  /** The last decided cell that is known. */
  readonly current?: DecidedCell<V>;
  /** Evidence from earlier rounds. Present only if the proposer is not the owner. */
  readonly seen?: Seen<V>;
  /** The previous epoch's reconfiguration with its votes, for guardians of `set` that are not seeded yet. */
  readonly seed?: Seed<V>;
  /**
   * Proofs of the reconfigurations that the current guardians have decided. If one promise reports such a
   * reconfiguration or the cell before it, the proposer enters the next epoch without waiting for a quorum.
   */
  readonly stops?: readonly StopProof[];
  readonly goal?: Goal<C>;
  /**
   * What the proposer last sent to each guardian that answered `unseeded`: the seed (`seeded`), or the repeated request
   * after it (`asked`). A guardian gets each of the two only once until the next round or timeout.
   */
  readonly helped?: Readonly<Record<string, 'seeded' | 'asked'>>;
  readonly phase: Phase<V, C>;
  /** How many rounds and timeouts the current goal has taken so far. */
  readonly tries: number;
}

/**
 * How a goal ended.
 * - `decided`: it took effect durably. `value` is the register's cell, which may include later writes by others.
 * - `conflict`: it did not take effect. `value` is the cell that was decided instead.
 * - `uncertain`: other proposers have written since, and `value` may or may not include this write.
 * - `unreachable`: no quorum answered. The proposal may still have been decided.
 * - `frozen`: the owner signed two cells under one ballot, so the register accepts no more writes.
 */
export type ProposerOutcome<V> =
  | { readonly kind: WriteVerdict; readonly value: DecidedCell<V> }
  | { readonly kind: 'unreachable'; readonly reason: string }
  | { readonly kind: 'frozen'; readonly proof: Equivocation };

/** A message that a proposer wants sent. The caller may send such messages in any order. */
export interface ProposerEffect<V, C> {
  readonly type: 'send';
  readonly to: MemberId;
  readonly message: Ask<V, C>;
}

/** A proposer's new state and effects after one input. `outcome` is set when the goal has ended. */
export interface ProposerStep<V, C> {
  readonly state: ProposerState<V, C>;
  readonly effects: readonly ProposerEffect<V, C>[];
  readonly outcome?: ProposerOutcome<V>;
}

/** An input to a proposer's state machine. `from` is the authenticated sender. */
export type ProposerInput<V, C> =
  | { readonly type: 'answer'; readonly from: MemberId; readonly answer: Answer<V, C> }
  | { readonly type: 'timeout' };
