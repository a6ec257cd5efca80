/** Makes the map report out of the ownership view. Pure. */
import { formatPrefix, type Prefix, prefixOf, sizeNumber, sizeOf } from '@hedgerow/core/address';
import type { MemberId, NetworkId } from '@hedgerow/core/internal/crypto';
import type { MemberBody } from '@hedgerow/core/internal/entries';
import type { OwnershipView } from '@hedgerow/core/internal/ownership';
import { hasHostRanges, type Pool } from '@hedgerow/core/internal/pool';
import { type ListedRange, mayOmitRanges } from '@hedgerow/core/internal/ranges';
import type { MapRange, MapReport, MapShare, PoolMap } from '../../contract/status.ts';

/** The data from which the report of `hedgerow map` is built. */
interface MapSources {
  readonly network: NetworkId;
  readonly member: MemberId;
  readonly pools: readonly Pool[];
  readonly members: ReadonlyMap<MemberId, Pick<MemberBody, 'name' | 'inPools'>>;
  readonly ranges: readonly ListedRange[];
  /** The space that is left for further ranges in a pool that has ranges. */
  unassigned(pool: Pool): readonly Prefix[];
  readonly view: Pick<OwnershipView, 'pieces' | 'shares'>;
}

/** The map of all pools, or of one; an unknown pool gives no pools. */
export function mapReport(sources: MapSources, pool?: string): MapReport {
  const { network, member } = sources;
  const pools = sources.pools.filter((each) => pool === undefined || each.name === pool);
  return { network, member, pools: pools.map((each) => poolMap(sources, each)) };
}

function poolMap(sources: MapSources, pool: Pool): PoolMap {
  const { view, members } = sources;
  const prefix = prefixOf(pool.prefix);
  const pieces = [...view.pieces(pool.name)].map(({ prefix, version, owner, disputed }) => ({
    prefix,
    version,
    owner,
    disputed,
  }));
  const shares = [...view.shares(pool.name)]
    .sort(([a, first], [b, second]) =>
      first === second ? (a < b ? -1 : 1) : first > second ? -1 : 1,
    )
    .map(
      ([member, addresses]): MapShare => ({
        ...shareOf(prefix, member, members.get(member)?.name ?? '', addresses),
        ...(hasHostRanges(pool) &&
          mayOmitRanges(members.get(member) ?? {}) && { mayHaveMoreRanges: true }),
      }),
    );
  const { name, blockLength, range } = pool;
  const rangesField = hasHostRanges(pool) && {
    ranges: rangesOf(sources, pool),
    unassigned: sources.unassigned(pool).map(formatPrefix),
  };
  const rangeField = range && { range };
  return { name, prefix: pool.prefix, blockLength, ...rangeField, pieces, shares, ...rangesField };
}

function rangesOf({ members, ranges }: MapSources, pool: Pool): readonly MapRange[] {
  return ranges
    .filter((range) => range.pool === pool.name)
    .map(({ prefix, member }) => ({ prefix, member, name: members.get(member)?.name ?? '' }));
}

function shareOf(pool: Prefix, member: MemberId, name: string, addresses: bigint): MapShare {
  const poolSize = sizeOf(pool);
  return {
    member,
    name,
    addresses: Math.min(Number(addresses), Number.MAX_SAFE_INTEGER),
    // Round the share down to six decimal places. Bigint division keeps those exact for pools of any size.
    share: addresses === poolSize ? 1 : Number((addresses * 1_000_000n) / poolSize) / 1_000_000,
  };
}

/** Addresses in a prefix, at most 2^53 - 1: the size that reports show. */
export function reportedSize(cidr: string): number {
  return sizeNumber(prefixOf(cidr));
}
