/**
 * Derives which members are ephemeral. The admission with which a member joined decides: the one with the lowest sequence.
 *
 * Guarantees: the result does not depend on the order of entries. A new role, a revocation, or a change of the signer's
 * rights never changes it. If two sponsors admitted one key and disagree, the member is lasting. To a node that gets the
 * unmarked admission late, that looks like any other join of a lasting member, and no voter loses its vote.
 */
import type { MemberId } from '../crypto/types.ts';
import type { SignedAdmission } from '../entries/types.ts';

/** The marks in a set of admissions. */
export class EphemeralMarks {
  readonly #isRoot: (key: MemberId) => boolean;
  /** Every admission, keyed by the admitted member. */
  readonly #admissions = new Map<MemberId, SignedAdmission[]>();
  /** The members of which any admission has the mark. */
  readonly #marked = new Set<MemberId>();

  /** `isRoot` is true for a founder, and for a present or past authority. */
  constructor(isRoot: (key: MemberId) => boolean) {
    this.#isRoot = isRoot;
  }

  /** Adds an admission whose signature was verified. */
  add(admission: SignedAdmission): void {
    const { member } = admission.body;
    const known = this.#admissions.get(member);
    if (known === undefined) this.#admissions.set(member, [admission]);
    else known.push(admission);
    if (admission.body.ephemeral) this.#marked.add(member);
  }

  /** True if no admission has the mark. */
  get isEmpty(): boolean {
    return this.#marked.size === 0;
  }

  /** True if the member's first admissions, by writers that could ever admit, all have the mark. */
  has(member: MemberId): boolean {
    if (!this.#marked.has(member)) return false;
    let firstMarked = Number.POSITIVE_INFINITY;
    let firstUnmarked = Number.POSITIVE_INFINITY;
    for (const { writer, body } of this.#admissions.get(member) ?? []) {
      if (!this.#couldEverAdmit(writer)) continue;
      if (body.ephemeral) firstMarked = Math.min(firstMarked, body.sequence);
      else firstUnmarked = Math.min(firstUnmarked, body.sequence);
    }
    return firstMarked < firstUnmarked;
  }

  #couldEverAdmit(key: MemberId): boolean {
    if (this.#isRoot(key)) return true;
    const admissions = this.#admissions.get(key) ?? [];
    return admissions.some(({ writer, body }) => body.role !== 'member' && this.#isRoot(writer));
  }
}
