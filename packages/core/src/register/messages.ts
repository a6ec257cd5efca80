/** The messages between the proposers and acceptors of one register. They are plain data. */

import type { MemberId } from '../crypto/types.ts';
import type { Change } from '../estate/changes.ts';
import type { Guardian, GuardianSet } from '../estate/types.ts';
import type { Cell, Digest, Step } from './cell.ts';
import type { Ballot, Proof, Vote } from './types.ts';

/**
 * How an accept request conveys the proposed cell. `step` has only the changes, and `keep` proposes the accepted cell
 * again. `whole` goes only to a guardian that answered `lacks`: it has the proposed cell, or its parent and the step.
 *
 * A proposer other than the owner must add `basis`, the proof that it continues from the latest cell. Otherwise a
 * Byzantine guardian could take an outdated cell that one acceptor still has, and raise it above all later ones.
 */
export type Body<V, C> = { readonly basis?: Basis } & (
  | { readonly kind: 'keep' }
  | { readonly kind: 'step'; readonly parent: Digest; readonly step: Step<C> }
  | { readonly kind: 'whole'; readonly cell: Cell<V>; readonly step?: Step<C> }
);

/** A guardian's signed promise, with the proposal that it had last accepted. Any node can verify it. */
export interface Reading {
  readonly guardian: Guardian;
  readonly accepted: Proposal;
  readonly signature: Uint8Array;
}

/** A quorum's promises of one ballot. */
export interface QuorumPromises {
  readonly ballot: Ballot;
  readonly readings: readonly Reading[];
}

/**
 * Proof that a proposer continues from the right cell.
 *
 * - `promises`: a quorum's promises for its ballot. It may add evidence that is newer than any cell they report: the
 *   votes for a decided cell (`proven`), or the promises for one of its earlier ballots (`shown`).
 * - `votes`: a quorum's votes for the cell under the proposer's previous ballot.
 */
export type Basis =
  | {
      readonly kind: 'promises';
      readonly readings: readonly Reading[];
      readonly proven?: Proof;
      readonly shown?: QuorumPromises;
    }
  | { readonly kind: 'votes'; readonly votes: readonly Vote[] };

/** A cell's digest and ballot, signed by the ballot's proposer. Under `seedBallot` the signature is empty. */
export interface Proposal {
  readonly ballot: Ballot;
  readonly digest: Digest;
  readonly signature: Uint8Array;
  /** If a guardian proposed the cell: the ballot of the cell that the proposal was based on. */
  readonly from?: Ballot;
}

/**
 * The justification of a guardian's proposal. Acceptors verify it, and so does each proposer to which they report the
 * cell. A Byzantine guardian therefore cannot pass off an invented or outdated cell.
 */
export interface Grounds<V, C = Change> {
  readonly basis: Basis;
  /** The parent cell and the step applied to it. Absent if the guardian proposed an existing cell again. */
  readonly made?: { readonly of: Cell<V>; readonly step: Step<C> };
}

/** The proposal that a guardian last accepted, with its cell. */
export interface Accepted<V, C = Change> extends Proposal {
  readonly cell: Cell<V>;
  /** The proposal's justification. Present if a guardian proposed the cell instead of the owner. */
  readonly grounds?: Grounds<V, C>;
}

/** `Accepted` as sent in a promise. The cell is omitted if the proposer has it, or can compute it from `grounds`. */
export type Report<V, C = Change> = Omit<Accepted<V, C>, 'cell'> & { readonly cell?: Cell<V> };

/**
 * A reconfiguration, with the votes by which the set `from` decided it. It gives each guardian of `stop.next` its first
 * cell, and is valid regardless of the sender.
 */
export interface Seed<V> {
  readonly from: GuardianSet;
  readonly stop: Cell<V>;
  readonly ballot: Ballot;
  readonly votes: readonly Vote[];
}

/** Two different cells that the owner signed under one ballot. */
export interface Equivocation {
  readonly ballot: Ballot;
  readonly digests: readonly [Digest, Digest];
  readonly signatures: readonly [Uint8Array, Uint8Array];
}

interface RegisterEpoch {
  readonly owner: MemberId;
  readonly epoch: number;
}

/** A proposer's request to an acceptor. */
export type Ask<V, C> = RegisterEpoch &
  (
    | { readonly type: 'prepare'; readonly ballot: Ballot; readonly has: Digest }
    | {
        readonly type: 'accept';
        readonly ballot: Ballot;
        readonly digest: Digest;
        readonly signature: Uint8Array;
        readonly body: Body<V, C>;
      }
    /** Asks a member to serve as a guardian in `set`, which is to succeed `previous`. */
    | { readonly type: 'enlist'; readonly set: GuardianSet; readonly previous: GuardianSet }
    | { readonly type: 'seed'; readonly seed: Seed<V> }
    | { readonly type: 'freeze'; readonly proof: Equivocation }
  );

/** Why an acceptor does not do what it was asked. */
export type RefusedBecause =
  /** The acceptor has promised a higher ballot. */
  | 'promised'
  /** The acceptor lacks the cell that the request refers to. The proposer must send the whole cell. */
  | 'lacks'
  /** The acceptor has no value for this register and epoch yet. */
  | 'unseeded'
  /** The acceptor has stopped voting, for example because it suspects that it was rolled back. */
  | 'abstains'
  /** Another start of the owner is running, or was a moment ago. */
  | 'nonce'
  /** The proposal would seal the register of an owner that is reachable from this guardian. */
  | 'heard'
  /** The request fails validation, for example of its signature, digest or ballot. */
  | 'invalid';

/**
 * Whether an owner is reachable from a guardian. `yes`: it is, so the guardian would not vote for a seal. `unsure`: it
 * is not, but the guardian was itself cut off until recently, and the owner may be about to reconnect. An absent value
 * means unreachable.
 */
export type Heard = 'yes' | 'unsure';

/** An acceptor's answer to a proposer. */
export type Answer<V, C = Change> = RegisterEpoch & { readonly guardian: Guardian } & (
    | {
        readonly type: 'promise';
        readonly ballot: Ballot;
        readonly accepted: Report<V, C>;
        /** The guardian's signature of the promise, which lets the proposer forward it as a `Reading`. */
        readonly signature: Uint8Array;
        /** Whether the owner is reachable from this guardian. Only sent to proposers other than the owner. */
        readonly heard?: Heard;
      }
    /** The guardian's vote. It also promises the proposer's next ballot. */
    | {
        readonly type: 'accepted';
        readonly ballot: Ballot;
        readonly digest: Digest;
        readonly signature: Uint8Array;
      }
    | {
        readonly type: 'refused';
        readonly of: 'prepare' | 'accept' | 'enlist' | 'seed';
        readonly ballot: Ballot;
        readonly because: RefusedBecause;
        readonly promised: Ballot;
        /** Whether the owner is reachable from this guardian. Only sent to proposers other than the owner. */
        readonly heard?: Heard;
      }
    | { readonly type: 'ready' }
    | { readonly type: 'seeded' }
    | { readonly type: 'frozen'; readonly proof: Equivocation }
  );
