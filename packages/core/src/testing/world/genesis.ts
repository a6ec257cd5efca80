/** Builds the genesis of a simulated cluster, and formats estates for traces. */
import { formatPrefix, halves, prefixOf } from '../../address/index.ts';
import { maxOfflineBlocks } from '../../cluster/contract/tuning.ts';
import { firstEstate } from '../../estate/index.ts';
import type { Estate } from '../../estate/types.ts';
import { genesisHoldings } from '../../membership/genesis.ts';
import { featureLevel } from '../../membership/levels.ts';
import type { Founder, Genesis } from '../../membership/types.ts';
import { parseNewPools, parsePoolSpec, parseRangePool } from '../../pool/poolSpec.ts';
import type { Pool } from '../../pool/types.ts';
import { must } from '../../result.ts';
import type { ClusterOptions, Past, RunOptions } from '../contract/index.ts';

/** The default pools of a cluster: one pool of 64 blocks. */
export const defaultPools: readonly Pool[] = [
  { name: 'default', prefix: '10.32.0.0/20', blockLength: 26, subnet: 'pool' },
];

/** Returns the options with each pool as an object. Throws on a string that is not a valid pool. */
export function withParsedPools(
  options: RunOptions,
): ClusterOptions & { readonly pools: readonly Pool[] } {
  const { pools, spare, ...others } = options;
  if (!Array.isArray(pools ?? []))
    throw new Error("pools must be a list, as in ['default=10.244.0.0/20']");
  const parse = (pool: Pool | string): Pool =>
    typeof pool === 'string' ? must((options.ranges ? parseRangePool : parsePoolSpec)(pool)) : pool;
  const specs = pools ?? defaultPools;
  return {
    ...others,
    pools: options.ranges ? specs.map(parse) : must(parseNewPools(specs)),
    ...(spare && { spare: parse(spare) }),
  };
}

/** With the option `ranges`, adds what `openRanges` sets for its agent. */
export function withPeerSettings<Options extends ClusterOptions>(options: Options): Options {
  if (!options.ranges) return options;
  return {
    featureLevels: [featureLevel],
    ...options,
    tuning: { ...options.tuning, lowFree: 1, highFree: 1 },
    offlineBlocks: maxOfflineBlocks,
    fitsOfflineBlocks: false,
    pinsBlocks: true,
    probesHoldDowns: false,
  };
}

/** The authority's key, which no node has. */
export const authorityName = 'authority';

/** The member id of the node with this number, unless the cluster has a `durable=only` pool. */
export function memberName(index: number): string {
  return `node-${index}`;
}

/**
 * The member id of a node in a cluster with these pools. The name log accepts only the characters of peer ids, so with
 * a `durable=only` pool, `node-10` becomes `node1o`.
 */
export function memberIdAt(pools: readonly Pool[], index: number): string {
  const name = memberName(index);
  return pools.some(({ durable }) => durable) ? name.replace('-', '').replaceAll('0', 'o') : name;
}

/** An estate in one line. */
export function estateText(estate: Estate): string {
  const holdings = estate.holdings.map(({ prefix, use }) =>
    use === 'reserve' ? prefix : `${prefix}!`,
  );
  const outbox = estate.outbox.map(
    ({ to, counter, record }) => ` out ${record.body.prefix}→${to}#${counter}`,
  );
  return `[${holdings.join(' ')}]${outbox.join('')}`;
}

/**
 * Builds the genesis of a simulated cluster. The founders get equal parts of each pool, as far as powers of two and
 * whole blocks allow.
 */
export function buildGenesis(seed: number, pools: readonly Pool[], founders: number): Genesis {
  const shareCount = founders > 1 ? 2 ** Math.ceil(Math.log2(founders)) : 1;
  const prefixes: { pool: string; prefix: string }[][] = Array.from({ length: founders }, () => []);
  for (const { name, prefix, blockLength } of pools) {
    const blockCount = 2 ** (blockLength - prefixOf(prefix).length);
    let pieces = [prefixOf(prefix)];
    while (pieces.length < Math.min(shareCount, blockCount))
      pieces = pieces.flatMap((each) => halves(each) ?? [each]);
    for (const [at, piece] of pieces.entries()) {
      prefixes[at % founders]?.push({ pool: name, prefix: formatPrefix(piece) });
    }
  }
  const list: Founder[] = prefixes.map((each, index) => ({
    member: memberIdAt(pools, index),
    prefixes: each,
  }));
  const nonce = (seed >>> 0).toString(16).padStart(32, '0');
  return { cluster: 'simulated', nonce, pools, founders: list, authorities: [authorityName] };
}

/** A member's disk before its first start: from `options.past`, or else its share of the genesis. */
export function initialDiskState(member: string, genesis: Genesis, { past }: ClusterOptions): Past {
  if (past !== undefined) return past(member, genesis);
  return { estate: firstEstate(member, genesisHoldings(genesis, member)), updates: [] };
}

/** The zone of the node with this index, or '' in a cluster without zones. */
export function zoneOf(index: number, { zones = 0 }: ClusterOptions): string {
  return zones === 0 ? '' : `zone-${index % zones}`;
}
