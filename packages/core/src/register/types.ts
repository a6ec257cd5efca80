import type { MemberId } from '../crypto/types.ts';
import type { GiveUpOrder } from '../entries/order.ts';
import type { SignedEntry, SignedRecord, SignedRegister } from '../entries/types.ts';
import type { Estate, Guardian, GuardianSet } from '../estate/types.ts';

/** Orders proposals: (counter, proposer, boot nonce). Compared in that order. */
export interface Ballot {
  readonly counter: number;
  readonly proposer: string;
  readonly bootNonce: string;
}

/** One guardian's vote: its signature on a ballot and a cell's digest. */
export interface Vote {
  readonly guardian: Guardian;
  readonly signature: Uint8Array;
}

/** Proof that guardians decided the cell of this digest. */
export interface Proof {
  readonly ballot: Ballot;
  readonly digest: string;
  readonly votes: readonly Vote[];
}

/** Proof that an epoch's guardians decided a reconfiguration, which passes the register to the guardians in `next`. */
export interface StopProof extends Proof {
  readonly next: GuardianSet;
}

/** An estate as the register holds it: the value and the ballot that decided it. */
export interface Versioned {
  readonly ballot: Ballot;
  readonly estate: Estate;
}

/**
 * What the proofs in the replicated set establish about all registers: their guardians, and which have ended. This
 * knowledge only grows, and does not depend on the order of the proofs.
 */
export interface RegisterBook {
  /**
   * Adds a register's certificate or override. Returns true if it proves something new; the caller must then recheck
   * the records that wait for a proof. `place.entry` must keep returning this entry, because rarely needed votes are
   * decoded from it on demand.
   */
  add(entry: SignedRegister, place?: Readonly<{ entry: SignedEntry }>): boolean;
  /**
   * Applies the overrides whose ordering key has become an authority. The caller must then recheck uncertified records.
   */
  recheck(): void;
  /** The guardians of an owner's latest epoch that is proven; undefined before the first change of guardians. */
  latest(owner: MemberId): GuardianSet | undefined;
  /**
   * The proven guardians of one epoch. If several sets are proven, returns the first in canonical order. In epoch 1 the
   * owner is the only guardian, and its vote in a proof of that epoch supplies its store id.
   */
  setOf(owner: MemberId, epoch: number): GuardianSet | undefined;
  /**
   * One proof for each known reconfiguration of an epoch. Empty for epochs more than two before the latest, which no
   * guardian needs.
   */
  stopsOf(owner: MemberId, epoch: number): readonly StopProof[];
  /** True for a member that was a guardian of this owner's register in any epoch that is proven. */
  hasKept(member: MemberId, owner: MemberId): boolean;
  /** How many registers a guardian keeps, as far as is proven: those of departed members do not count. */
  keptBy(guardian: Guardian): number;
  /** True for members whose estate was sealed or overridden: they left, or were forgotten. */
  isGone(member: MemberId): boolean;
  /** The force-forgotten members, each with its order. Of several orders, the one with the smallest heir id counts. */
  readonly overridden: ReadonlyMap<MemberId, GiveUpOrder>;
  /** True if the member was force-forgotten, so its register no longer counts. */
  isOverridden(member: MemberId): boolean;
  /** The other members that a census force-forgot together with this one, sorted. Their overrides have one Merkle root. */
  overriddenWith(member: MemberId): readonly MemberId[];
  /**
   * If a census made this living owner its own only guardian after a lost quorum, returns the resulting guardian set.
   * After several such censuses, returns the latest set.
   */
  givenBack(owner: MemberId): GuardianSet | undefined;
  /**
   * The owner of the register whose certificate or override proves this record, if any. The caller must check that this
   * member owned the record's predecessors, because a register can only vouch for transfers of its own space.
   */
  vouchedBy(record: SignedRecord): MemberId | undefined;
}
