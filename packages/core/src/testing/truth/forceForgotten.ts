/**
 * Tracks the space that a census takes from dead members, which moves without a grant.
 *
 * For example, n5 is dead, and so are too many of its guardians. Each member that answers the census stops exchanging
 * grants with n5, and its pending grants to n5 count as received. The heir then takes all the space of n5, whose
 * register no longer counts for those blocks.
 */

import { overlaps, prefixOf } from '../../address/index.ts';
import { isShut } from '../../estate/index.ts';
import type { Estate, OutboxEntry } from '../../estate/types.ts';
import type { GivenUp, Piece, World } from '../contract/index.ts';
import { newEntries } from './changes.ts';
import { isRetiredIn } from './memberStatus.ts';

/** The force-forgotten members of one cluster, and the blocks taken from them. */
export class SimGivenUp implements GivenUp {
  readonly members: Set<string> = new Set();
  private readonly cluster: World;
  private readonly reclaimedBlocks = new Map<string, Set<number>>();

  constructor(cluster: World) {
    this.cluster = cluster;
  }

  has(member: string, block: number): boolean {
    return this.reclaimedBlocks.get(member)?.has(block) === true;
  }

  hasAll(member: string, piece: Piece): boolean {
    return this.blocksOf([piece]).every((block) => this.has(member, block));
  }

  take(member: string, block: number): void {
    const blocks = this.reclaimedBlocks.get(member) ?? new Set();
    this.reclaimedBlocks.set(member, blocks.add(block));
  }

  isCensus(before: Estate | undefined, after: Estate): boolean {
    if (before === undefined) return false;
    return [...this.members].some((member) => {
      // A census either bars the member, or raises the grant counter of a member that is already barred. A register
      // accepts no grants from a barred member, so only inheriting its space can raise that counter.
      if (!isShut(before, member)) return isShut(after, member);
      return (after.in[member] ?? 0) > (before.in[member] ?? 0);
    });
  }

  leftTo(before: Estate | undefined, after: Estate): readonly OutboxEntry[] {
    if (before === undefined || this.members.size === 0) return [];
    return newEntries(after, before).filter((entry) => {
      if (isShut(after, entry.to) && !isShut(before, entry.to)) return true;
      return this.isOverridden(entry.to) && !isTakenBack(after, entry);
    });
  }

  /** True when an authority gave this member's space to others, and at least one running node knows of that. */
  private isOverridden(member: string): boolean {
    const { nodes } = this.cluster;
    if (nodes.some(({ replica }) => replica?.registers.isOverridden(member))) return true;
    return this.reclaimedBlocks.has(member) && isRetiredIn(this.cluster, member);
  }

  blocksOf(pieces: readonly Piece[]): readonly number[] {
    return pieces.flatMap(({ pool, prefix }) => {
      const { from, to } = this.cluster.space.range(pool, prefix);
      return Array.from({ length: to - from }, (_, at) => from + at);
    });
  }
}

/** True if the granted space is back with the donor, or is being granted to another member. */
function isTakenBack({ holdings, outbox }: Estate, { record: { body } }: OutboxEntry): boolean {
  const granted = prefixOf(body.prefix);
  const pieces = [...holdings, ...outbox.map(({ record }) => record.body)];
  return pieces.some(
    ({ pool, prefix }) => pool === body.pool && overlaps(prefixOf(prefix), granted),
  );
}

/**
 * The pending grants to a retired member, with their donors. They can be neither delivered nor taken back, so a census
 * treats them as that member's space.
 */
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
