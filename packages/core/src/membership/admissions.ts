/**
 * Derives the members, their roles and their sponsors from the genesis, admissions, revocations and authority votes.
 *
 * Guarantees: the result does not depend on the order of entries. An entry counts only while its signer is entitled to
 * sign it. Removing an authority or revoking a sponsor therefore also removes the members that only it admitted. To
 * keep them, have another signer repeat its entries first (`signedBy`).
 */

import type { MemberId } from '../crypto/types.ts';
import type {
  MembershipEntry,
  Role,
  SignedAdmission,
  SignedAuthorities,
  SignedRevocation,
} from '../entries/types.ts';
import { Authorities } from './authorities.ts';
import { EphemeralMarks } from './ephemeralMarks.ts';
import { type LatestByWriter, latestEntry, storeIfLatest, takesPrecedence } from './latest.ts';
import type { Genesis } from './types.ts';

/** The parts of the genesis that determine who may admit members. */
export type TrustRoots = Pick<Genesis, 'nonce' | 'authorities'> & {
  readonly founders: readonly Pick<Genesis['founders'][number], 'member'>[];
};

/** A member's role, and the details of its admission. */
export interface Standing {
  readonly role: Role;
  /** The admission's random salt (see `AdmissionBody`). For a founder, the nonce of the genesis. */
  readonly salt: string;
  /** The key that admitted this member. Undefined for a founder. */
  readonly by: MemberId | undefined;
  /** The host addresses at which the sponsor saw this member. */
  readonly nodeAddresses: readonly string[];
}

/** The members and authorities that follow from a set of membership entries. */
export class Admissions {
  readonly #founders: ReadonlySet<MemberId>;
  readonly #authorities: Authorities;
  /** Each writer's latest admission, keyed by the admitted member. */
  readonly #admissions: Map<MemberId, LatestByWriter<SignedAdmission>>;
  readonly #revocations = new Map<MemberId, LatestByWriter<SignedRevocation>>();
  readonly #writers = new Set<MemberId>();
  readonly #marks = new EphemeralMarks(
    (key) => this.#founders.has(key) || this.#authorities.ever.has(key),
  );
  readonly roots: TrustRoots;
  /** A second instance that evaluates these admissions as if no member had been revoked and no authority removed. */
  readonly #withoutRevocations: Admissions;
  /** Cache of `standing`, cleared for the members that a new entry can affect. */
  readonly #standingCache = new Map<MemberId, Standing | undefined>();

  /**
   * Creates an instance that knows only the genesis. Callers omit `shared`: the constructor uses it to share its
   * admissions with an inner instance that ignores revocations (`#withoutRevocations`).
   */
  constructor(roots: TrustRoots, shared?: Map<MemberId, LatestByWriter<SignedAdmission>>) {
    this.roots = roots;
    this.#founders = new Set(roots.founders.map(({ member }) => member));
    this.#authorities = new Authorities(roots.authorities);
    this.#admissions = shared ?? new Map();
    this.#withoutRevocations =
      shared === undefined ? new Admissions(roots, this.#admissions) : this;
  }

  /** The current and past authorities, and the sequence number of the current list. */
  get authorities(): Pick<Authorities, 'current' | 'ever' | 'sequence' | 'votersFor'> {
    return this.#authorities;
  }

  /** Adds an entry whose signature was verified. True if any membership or role may have changed. */
  add(entry: MembershipEntry): boolean {
    if (entry.type === 'authorities') {
      this.#withoutRevocations.#addVote(entry);
      return this.#addVote(entry);
    }
    const { member } = entry.body;
    if (entry.type === 'admission') {
      storeIfLatest(this.#admissions, member, entry);
      this.#marks.add(entry);
      this.#withoutRevocations.#invalidateCache(entry);
    } else storeIfLatest(this.#revocations, member, entry);
    this.#invalidateCache(entry);
    return true;
  }

  /** A member's role and admission. Undefined for a non-member. */
  standing(member: MemberId): Standing | undefined {
    const cached = this.#standingCache.get(member);
    if (cached !== undefined || this.#standingCache.has(member)) return cached;
    const standing = this.#computeStanding(member);
    this.#standingCache.set(member, standing);
    return standing;
  }

  /** True if the key has a valid admission or is a founder, and is not revoked. */
  isAdmitted(member: MemberId): boolean {
    return this.standing(member) !== undefined;
  }

  /** Like `isAdmitted`, but also true after a revocation, because the member's name and space must remain visible. */
  wasAdmitted(member: MemberId): boolean {
    return this.#withoutRevocations.isAdmitted(member);
  }

  /** True if the member joined as one that may vanish at any time. No later admission or revocation changes that. */
  isEphemeral(member: MemberId): boolean {
    return !this.#founders.has(member) && this.#marks.has(member);
  }

  /** False if no member is ephemeral, or was. It saves other clusters a pass over their members. */
  get hasEphemeral(): boolean {
    return !this.#marks.isEmpty;
  }

  /** True if this key signed an admission or a revocation, so other memberships may depend on its own. */
  hasAdmitted(member: MemberId): boolean {
    return this.#writers.has(member);
  }

  /** True if a current authority revoked this member. No admission overrides that. */
  isRevoked(member: MemberId): boolean {
    return this.#revocation(member) !== undefined;
  }

  /** Proof of a revocation: the votes that appointed its authority, then the revocation. Empty if there is none. */
  proofOfEnd(member: MemberId): readonly MembershipEntry[] {
    const revocation = this.#revocation(member);
    if (revocation === undefined) return [];
    return [...(this.#authorities.votesFor(revocation.writer) ?? []), revocation];
  }

  /** True if `writer` may admit a member with this role. */
  mayAdmit(writer: MemberId, role: Role = 'member'): boolean {
    const rolesWriterMayAssign = this.#assignableRoles(writer);
    return rolesWriterMayAssign === 'any role' || rolesWriterMayAssign === role;
  }

  /**
   * True for an authority and an operator: they may order that a member is forgotten. With `ever`, also true for a
   * former authority and a revoked operator.
   */
  mayOrder(writer: MemberId, when: 'now' | 'ever' = 'now'): boolean {
    if (this.#authorities.current.includes(writer)) return true;
    if (this.standing(writer)?.role === 'operator') return true;
    if (when === 'now') return false;
    return (
      this.#authorities.ever.has(writer) ||
      this.#withoutRevocations.standing(writer)?.role === 'operator'
    );
  }

  /** All members, sorted. */
  members(): readonly MemberId[] {
    const candidates = new Set([...this.#founders, ...this.#admissions.keys()]);
    return [...candidates].filter((member) => this.isAdmitted(member)).sort();
  }

  /**
   * The effective admissions and revocations by this writer. Another writer must sign them again before this one is
   * removed.
   */
  signedBy(writer: MemberId): readonly AdmissionOrRevocation[] {
    const admissions = this.members().map((member) => this.#effectiveAdmission(member));
    const revocations = [...this.#revocations.keys()].map((member) => this.#revocation(member));
    return [...admissions, ...revocations].flatMap((entry) =>
      entry?.writer === writer ? [entry] : [],
    );
  }

  /**
   * The entries that prove a membership from the genesis alone: the votes for the authority, the sponsor's admission,
   * then the member's own. Empty for a founder, and undefined for a non-member.
   */
  proofOf(member: MemberId): readonly MembershipEntry[] | undefined {
    if (!this.isAdmitted(member)) return undefined;
    const admission = this.#effectiveAdmission(member);
    if (admission === undefined) return [];
    const { writer } = admission;
    const writerProof = this.#authorities.votesFor(writer) ?? this.proofOf(writer) ?? [];
    return [...writerProof, admission];
  }

  #addVote(vote: SignedAuthorities): boolean {
    const isChanged = this.#authorities.add(vote);
    if (isChanged) this.#standingCache.clear();
    return isChanged;
  }

  /**
   * Clears the cached role and admission of the entry's member. If that member has admitted others, clears the whole
   * cache.
   */
  #invalidateCache({ body: { member }, writer }: AdmissionOrRevocation): void {
    if (this.#writers.has(member)) this.#standingCache.clear();
    else this.#standingCache.delete(member);
    this.#writers.add(writer);
  }

  #computeStanding(member: MemberId): Standing | undefined {
    if (this.isRevoked(member)) return undefined;
    const admission = this.#effectiveAdmission(member);
    if (admission === undefined) {
      if (!this.#founders.has(member)) return undefined;
      return { role: 'operator', salt: this.roots.nonce, by: undefined, nodeAddresses: [] };
    }
    const { writer, body } = admission;
    const role = this.#assignableRoles(writer) === 'member' ? 'member' : body.role;
    return { role, salt: body.salt, by: writer, nodeAddresses: body.nodeAddresses ?? [] };
  }

  #revocation(member: MemberId): SignedRevocation | undefined {
    return latestEntry(this.#revocations.get(member), (writer) => this.#isAuthority(writer));
  }

  /** Returns a member's effective admission. An authority's takes precedence, then a founder's, then a sponsor's. */
  #effectiveAdmission(member: MemberId): SignedAdmission | undefined {
    const directAdmission = this.#directAdmission(member);
    if (directAdmission !== undefined || this.#founders.has(member)) return directAdmission;
    return latestEntry(this.#admissions.get(member), (writer) => this.#isSponsor(writer));
  }

  #directAdmission(member: MemberId): SignedAdmission | undefined {
    const all = this.#admissions.get(member);
    const byAuthority = latestEntry(all, (writer) => this.#isAuthority(writer));
    if (byAuthority !== undefined || this.#founders.has(member)) return byAuthority;
    return latestEntry(all, (writer) => this.#isFounder(writer), outranks);
  }

  /** The roles that this writer may assign in an admission. */
  #assignableRoles(writer: MemberId): 'any role' | 'member' | 'nothing' {
    if (this.#isAuthority(writer) || this.#isFounder(writer)) return 'any role';
    return this.#isSponsor(writer) ? 'member' : 'nothing';
  }

  #isAuthority(writer: MemberId): boolean {
    if (this.#withoutRevocations === this) return this.#authorities.ever.has(writer);
    return this.#authorities.current.includes(writer);
  }

  /** True for a founder that no authority has revoked or demoted. */
  #isFounder(writer: MemberId): boolean {
    if (!this.#founders.has(writer) || this.isRevoked(writer)) return false;
    return (this.#directAdmission(writer)?.body.role ?? 'operator') === 'operator';
  }

  /**
   * True if an authority or a founder admitted this member as sponsor or operator. A sponsor cannot pass that role on.
   */
  #isSponsor(writer: MemberId): boolean {
    const role = this.#directAdmission(writer)?.body.role ?? 'member';
    return role !== 'member' && !this.isRevoked(writer);
  }
}

type AdmissionOrRevocation = SignedAdmission | SignedRevocation;

const roles: readonly Role[] = ['member', 'sponsor', 'operator'];

/**
 * Ranks admissions by founders: the higher role wins. Otherwise a Byzantine founder could demote another founder's
 * sponsor, and so remove all members that this sponsor admitted.
 */
function outranks(one: SignedAdmission, other: SignedAdmission): boolean {
  const roleDiff = roles.indexOf(one.body.role) - roles.indexOf(other.body.role);
  return roleDiff > 0 || (roleDiff === 0 && takesPrecedence(one, other));
}

/** True if these entries and the genesis alone prove a membership. The caller verifies their signatures. */
export function provesAdmission(
  roots: TrustRoots,
  member: MemberId,
  proof: readonly MembershipEntry[],
): boolean {
  const admissions = new Admissions(roots);
  for (const entry of proof) admissions.add(entry);
  return admissions.isAdmitted(member);
}
