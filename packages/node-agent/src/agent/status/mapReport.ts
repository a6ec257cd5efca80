/** Makes the map report out of the ownership view. Pure. */
import { type Prefix, prefixOf, sizeNumber, sizeOf } from '@hedgerow/core/address';
import type { MemberId, NetworkId } from '@hedgerow/core/internal/crypto';
import type { MemberBody } from '@hedgerow/core/internal/entries';
import type { OwnershipView } from '@hedgerow/core/internal/ownership';
import { hasHostRanges, type Pool } from '@hedgerow/core/internal/pool';
import { type ListedRange, mayOmitRanges } from '@hedgerow/core/internal/ranges';
import type { MapHost, MapReport, MapShare, PoolMap } from '../../contract/status.ts';

/** The data from which the report of `hedgerow map` is built. */
interface MapSources {
  readonly network: NetworkId;
  readonly member: MemberId;
  readonly pools: readonly Pool[];
  readonly members: ReadonlyMap<MemberId, Pick<MemberBody, 'name' | 'inPools'>>;
  readonly ranges: readonly ListedRange[];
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
    .map(([member, addresses]) =>
      shareOf(prefix, member, members.get(member)?.name ?? '', addresses),
    );
  const { name, blockLength, range } = pool;
  const hostsField = hasHostRanges(pool) && { hosts: hostsOf(sources, pool, shares) };
  const rangeField = range && { range };
  return { name, prefix: pool.prefix, blockLength, ...rangeField, pieces, shares, ...hostsField };
}

/** Only an owner can have a range. One whose announcement is full is listed even if no range of this pool fitted. */
function hostsOf(
  { members, ranges }: MapSources,
  pool: Pool,
  owners: readonly MapShare[],
): readonly MapHost[] {
  const rangesInPool = ranges.filter((range) => range.pool === pool.name);
  const rangesByMember = Map.groupBy(rangesInPool, ({ member }) => member);
  return owners
    .map(
      ({ member, name }): MapHost => ({
        member,
        name,
        ranges: rangesByMember.get(member)?.map(({ prefix }) => prefix) ?? [],
        ...(mayOmitRanges(members.get(member) ?? {}) && { isIncomplete: true }),
      }),
    )
    .filter((host) => host.ranges.length > 0 || host.isIncomplete)
    .sort((a, b) => (`${a.name} ${a.member}` < `${b.name} ${b.member}` ? -1 : 1));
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
