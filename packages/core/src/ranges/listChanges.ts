/**
 * Follows the list of ranges for a watcher. While no space changes its owner, an update reads only the ranges of the
 * members that have published something.
 *
 * Guarantee: after each update, `at` agrees with `listRanges`.
 */
import type { Cidr } from '../address/types.ts';
import { announcedRanges } from '../cluster/blocks/index.ts';
import type { Piece } from '../cluster/contract/index.ts';
import type { MemberId } from '../crypto/types.ts';
import type { MemberBody } from '../entries/types.ts';
import type { RangeKeeper } from './keeper.ts';
import { isBlockOf, type ListedRange } from './list.ts';

/** A member's listed ranges, and the immutable objects that they were read from. */
interface MemberRanges {
  readonly pinned: readonly Piece[] | undefined;
  readonly announcement: MemberBody | undefined;
  readonly ranges: ReadonlyMap<Cidr, ListedRange>;
}

/** The list of ranges, as of the last call of `update`. */
export class RangeListFollower {
  readonly #keeper: RangeKeeper;
  readonly #byMember = new Map<MemberId, MemberRanges>();
  readonly #ofOthers = new Map<Cidr, ListedRange>();
  #pools: readonly unknown[] = [];
  #shares: readonly unknown[] = [];

  constructor(keeper: RangeKeeper) {
    this.#keeper = keeper;
  }

  /** The range with this prefix, if the list has one. */
  at(prefix: Cidr): ListedRange | undefined {
    const own = this.#byMember.get(this.#keeper.ports.state.member);
    return own?.ranges.get(prefix) ?? this.#ofOthers.get(prefix);
  }

  /** Returns the prefixes of the ranges that have appeared or gone, or whose pool or announcement may have changed. */
  update(): ReadonlySet<Cidr> {
    const { state, env } = this.#keeper.ports;
    const { members, pins, view } = env.replica;
    const pools = [...env.replica.pools.current.values()];
    // The view replaces a pool's shares whenever an owner in that pool changes.
    const shares = pools.map(({ name }) => view.shares(name));
    const arePoolsSame = areSame(pools, this.#pools);
    const areOwnersSame = arePoolsSame && areSame(shares, this.#shares);
    this.#pools = pools;
    this.#shares = shares;
    const pinnedBy = new Map(pins.inForce().map(({ member, blocks }) => [member, blocks]));
    pinnedBy.set(state.member, this.#keeper.usable);
    const touched = new Set<Cidr>();
    for (const member of new Set([
      ...this.#byMember.keys(),
      ...members.keys(),
      ...pinnedBy.keys(),
    ])) {
      const before = this.#byMember.get(member);
      const [pinned, announcement] = [pinnedBy.get(member), members.get(member)];
      const looksSame = arePoolsSame && before?.announcement === announcement;
      if (looksSame && areOwnersSame && before?.pinned === pinned) continue;
      const isOwn = member === state.member;
      const announced = isOwn ? [] : announcedRanges(pools, announcement ?? {});
      const ranges = new Map<Cidr, ListedRange>();
      for (const block of [...(pinned ?? []), ...announced]) {
        const { pool, prefix } = block;
        const wasChecked = areOwnersSame && before?.ranges.get(prefix)?.pool === pool;
        if (isOwn || wasChecked || isBlockOf(env.replica, member, block))
          ranges.set(prefix, { pool, prefix, member });
      }
      for (const prefix of before?.ranges.keys() ?? [])
        if (!ranges.has(prefix)) touched.add(prefix);
      for (const prefix of ranges.keys())
        if (!looksSame || !before?.ranges.has(prefix)) touched.add(prefix);
      this.#replace(member, { pinned, announcement, ranges });
    }
    return touched;
  }

  #replace(member: MemberId, next: MemberRanges): void {
    if (member !== this.#keeper.ports.state.member) {
      // The same update may already have given a range to its next member.
      for (const prefix of this.#byMember.get(member)?.ranges.keys() ?? [])
        if (this.#ofOthers.get(prefix)?.member === member) this.#ofOthers.delete(prefix);
      for (const [prefix, range] of next.ranges) this.#ofOthers.set(prefix, range);
    }
    if (next.pinned === undefined && next.announcement === undefined) this.#byMember.delete(member);
    else this.#byMember.set(member, next);
  }
}

function areSame(one: readonly unknown[], other: readonly unknown[]): boolean {
  return one.length === other.length && one.every((each, at) => each === other[at]);
}
