/**
 * What a census takes from members that are gone. It changes hands without a grant. Say n5 is gone, and too many of its
 * guardians with it. Each member that answers the census shuts n5 out: a grant that was on its way to n5 counts as received.
 * Then the heir takes everything that n5 had, and what n5's register says of these blocks does not count any more.
 */

import { overlaps, prefixOf } from '../../address/index.ts';
import { isShut } from '../../estate/index.ts';
import type { Estate, OutboxEntry } from '../../estate/types.ts';
import type { GivenUp, Piece, World } from '../contract/index.ts';
import { newEntries } from './changes.ts';
import { isRetiredIn } from './standing.ts';

/** One for each cluster. */
export class SimGivenUp implements GivenUp {
  readonly members: Set<string> = new Set();
  private readonly cluster: World;
  private readonly taken = new Map<string, Set<number>>();

  constructor(cluster: World) {
    this.cluster = cluster;
  }

  has(member: string, block: number): boolean {
    return this.taken.get(member)?.has(block) === true;
  }

  hasAll(member: string, piece: Piece): boolean {
    return this.blocksOf([piece]).every((block) => this.has(member, block));
  }

  take(member: string, block: number): void {
    const blocks = this.taken.get(member) ?? new Set();
    this.taken.set(member, blocks.add(block));
  }

  isCensus(before: Estate | undefined, after: Estate): boolean {
    if (before === undefined) return false;
    return [...this.members].some((member) => {
      // Who shut a member out takes no grants from it: if its counter rises all the same, this is the inheritance.
      if (!isShut(before, member)) return isShut(after, member);
      return (after.in[member] ?? 0) > (before.in[member] ?? 0);
    });
  }

  leftTo(before: Estate | undefined, after: Estate): readonly OutboxEntry[] {
    if (before === undefined || this.members.size === 0) return [];
    return newEntries(after, before).filter((entry) => {
      if (isShut(after, entry.to) && !isShut(before, entry.to)) return true;
      return this.isOverridden(entry.to) && !isBack(after, entry);
    });
  }

  /** True when an authority gave this member's space to others, and at least one running node has heard of it. */
  private isOverridden(member: string): boolean {
    const { nodes } = this.cluster;
    if (nodes.some(({ replica }) => replica?.registers.isOverridden(member))) return true;
    return this.taken.has(member) && isRetiredIn(this.cluster, member);
  }

  blocksOf(pieces: readonly Piece[]): readonly number[] {
    return pieces.flatMap(({ pool, prefix }) => {
      const { from, to } = this.cluster.space.range(pool, prefix);
      return Array.from({ length: to - from }, (_, at) => from + at);
    });
  }
}

/** True when what was given is the giver's again, or on its way to somebody else. */
function isBack({ holdings, outbox }: Estate, { record: { body } }: OutboxEntry): boolean {
  const given = prefixOf(body.prefix);
  const pieces = [...holdings, ...outbox.map(({ record }) => record.body)];
  return pieces.some(({ pool, prefix }) => pool === body.pool && overlaps(prefixOf(prefix), given));
}

/** The outbox entries to a retired member, with their donors. They can be neither delivered nor taken back, so a census takes them as its. */
export function grantsToRetired(
  cluster: World,
  member: string,
): readonly (readonly [donor: string, entry: OutboxEntry])[] {
  if (!isRetiredIn(cluster, member)) return [];
  return cluster.registers
    .all()
    .flatMap(({ member: donor, outbox }) =>
      outbox.filter(({ to }) => to === member).map((entry) => [donor, entry] as const),
    );
}
