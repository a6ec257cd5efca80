/** The events in which an authority adds and changes pools while containers run. */
import {
  bitsOf,
  enclosingPrefix,
  formatPrefix,
  mergePrefixes,
  parseAddress,
  prefixOf,
} from '../../address/index.ts';
import type { Prefix } from '../../address/types.ts';
import type { Pool, Properties } from '../../pool/types.ts';
import { must } from '../../result.ts';
import { formatSpan, parseSpan, spanOf } from '../../spans/spans.ts';
import { type Chance, type FaultEvent, liesIn, type World } from '../contract/index.ts';
import { defineFault, eventDeclaration } from './define.ts';
import { nodeAt, rateOf } from './pick.ts';

/**
 * Draws two numbers for one excluded prefix. The first selects a container whose address it covers. The second is its
 * size: how often to halve a prefix of four blocks.
 */
const drawExclusionArgs = (random: Chance): readonly number[] => [
  random.below(1024),
  random.below(9),
];

/**
 * An authority replaces a pool's exclusions, through one node. It excludes up to two prefixes around addresses in use,
 * each between one address and four blocks in size.
 */
export const setExclusionsEvent: FaultEvent = {
  ...eventDeclaration('exclude'),
  hourly: rateOf('exclude'),
  draw: (random) => {
    const exclusionArgs = Array.from({ length: random.below(3) }, () => drawExclusionArgs(random));
    return [random.below(1024), random.below(1024), ...exclusionArgs.flat()];
  },
  play(cluster, [pick, poolPick = 0, ...numbers]) {
    const node = nodeAt(cluster, pick);
    const poolIndex = poolPick % cluster.poolNames.length;
    const pool = cluster.space.all[poolIndex];
    if (!node.isUp || node.isGone || pool === undefined) return undefined;
    const excludedPrefixes = numbers.flatMap((containerPick, number) => {
      if (number % 2 === 1) return [];
      return prefixAround(
        pool,
        pickContainerAddress(cluster, containerPick, poolIndex) ?? pool.prefix,
        numbers[number + 1] ?? 0,
      );
    });
    const excluded = mergePrefixes(excludedPrefixes).map(formatPrefix);
    const properties = { exclude: excluded.length === 0 ? null : excluded };
    node.take({ type: 'membership', entries: [cluster.replicas.change(pool.name, properties)] });
    return `${node.name} learns that ${pool.name} excludes ${excluded.join(', ') || 'nothing'}`;
  },
};

/** An authority requests a new pool in the spare addresses, through one node. It may overlap an existing pool. */
export const addPoolEvent: FaultEvent = defineFault(
  'addPool',
  (cluster, [pick, name = 0, part = 0, extraBits = 0]) => {
    const node = nodeAt(cluster, pick);
    const { spare } = cluster.space;
    if (!node.isUp || node.isGone || spare === undefined) return undefined;
    const { family, value, length } = prefixOf(spare.prefix);
    const size = 1n << BigInt(bitsOf(family) - length - extraBits);
    const start = value + BigInt(part % 2 ** extraBits) * size;
    const prefix = formatPrefix({ family, value: start, length: length + extraBits });
    const pool = { ...spare, name: `more-${name}`, prefix };
    node.take({ type: 'membership', entries: [cluster.replicas.want(pool)] });
    return `${node.name} learns that ${prefix} is to be pool ${pool.name}`;
  },
);

/**
 * An authority sends one node a request to grow a pool that lies within the option `spare`. The larger prefix may
 * overlap another pool.
 */
export const growPoolEvent: FaultEvent = defineFault(
  'growPool',
  (cluster, [pick, poolPick = 0, extraDoublings = 0]) => {
    const node = nodeAt(cluster, pick);
    const { spare } = cluster.space;
    const knownPools = [...(node.replica?.pools.current.values() ?? [])];
    const pools = knownPools.filter((each) => liesIn(spare, each) && each.prefix !== spare?.prefix);
    const pool = pools[poolPick % Math.max(1, pools.length)];
    if (!node.isUp || node.isGone || spare === undefined || pool === undefined) return undefined;
    const { name, blockLength, subnet, prefix: currentPrefix } = pool;
    const length = Math.max(
      prefixOf(spare.prefix).length,
      prefixOf(currentPrefix).length - 1 - extraDoublings,
    );
    const prefix = formatPrefix(enclosingPrefix(prefixOf(currentPrefix), length));
    const request = cluster.replicas.want({ name, prefix, blockLength, subnet }, currentPrefix);
    node.take({ type: 'membership', entries: [request] });
    return `${node.name} learns that ${name} is to grow from ${currentPrefix} to ${prefix}`;
  },
);

/** The address, in the pool with this index, of the running container that `containerPick` selects. */
function pickContainerAddress(
  cluster: World,
  containerPick: number,
  pool: number,
): string | undefined {
  const { running } = nodeAt(cluster, containerPick).containers;
  const address = running[containerPick % Math.max(1, running.length)]?.addresses[pool];
  return address === undefined ? undefined : cluster.space.textOf(address);
}

function prefixAround(
  { prefix, blockLength }: Pool,
  anchorAddress: string,
  extraBits: number,
): Prefix {
  const start = anchorAddress.includes('/')
    ? prefixOf(anchorAddress)
    : must(parseAddress(anchorAddress));
  return enclosingPrefix(start, Math.max(prefixOf(prefix).length, blockLength - 2 + extraBits));
}

/**
 * An authority changes a pool's ranges or its static area, or disables or enables it. One node receives the change.
 * Another node requests the first address of a new static area, so that its block opens.
 */
export const restrictPoolEvent: FaultEvent = defineFault(
  'restrict',
  (cluster, [pick, poolPick = 0, kind = 0, containerPick = 0, size = 0]) => {
    const node = nodeAt(cluster, pick);
    const poolIndex = poolPick % cluster.poolNames.length;
    const pool = node.state?.pools.get(cluster.poolNames[poolIndex] ?? '');
    if (!node.isUp || node.isGone || pool === undefined) return undefined;
    const span = rangeAround(
      pool,
      pickContainerAddress(cluster, containerPick, poolIndex) ?? pool.prefix,
      size,
    );
    const properties = propertyChange(kind, span, pool);
    node.take({ type: 'membership', entries: [cluster.replicas.change(pool.name, properties)] });
    if (properties.static) requestFirstAddress(cluster, containerPick + 1, pool, span);
    return `${node.name} learns that ${pool.name} has ${JSON.stringify(properties)}`;
  },
);

function propertyChange(kind: number, span: string, pool: Pool): Properties {
  if (pool.disabled === true && kind % 2 === 0) return { disabled: null };
  if (kind < 3) return { range: [span] };
  if (kind < 5) return { static: [span] };
  return kind === 5 ? { disabled: true } : { range: null, static: null, disabled: null };
}

/** An unaligned range that begins up to 15 addresses before `anchorAddress`. */
function rangeAround(pool: Pool, anchorAddress: string, size: number): string {
  const { family, first: lowest, last: highest } = spanOf(prefixOf(pool.prefix));
  const start = must(parseSpan(anchorAddress)).first - BigInt(size % 16);
  const first = start < lowest || start > highest ? lowest : start;
  const end = first + BigInt(size);
  return formatSpan({ family, first, last: end > highest ? highest : end });
}

function requestFirstAddress(cluster: World, pick: number, { name }: Pool, span: string): void {
  const { family, first } = must(parseSpan(span));
  const requested = formatPrefix({ family, value: first, length: bitsOf(family) });
  cluster.after(2_000, () => {
    const node = nodeAt(cluster, pick);
    if (node.isUp && !node.isGone) node.take({ type: 'wanted', pool: name, requested });
  });
}
