/** Compares what an old allocator allocates with what the pools allow, and advises a pool where there is none. */
import { must } from '@hedgerow/core';
import {
  type Address,
  bitsOf,
  contains,
  formatAddress,
  formatPrefix,
  type Prefix,
  prefixOf,
  sizeOf,
} from '@hedgerow/core/address';
import { outsideZoneText, zoneAdvice } from '@hedgerow/core/internal/claims';
import { parsePoolSpec } from '@hedgerow/core/internal/pool';
import {
  countSpans,
  formatSpan,
  parseSpan,
  type Span,
  spanOf,
  withoutSpans,
} from '@hedgerow/core/internal/spans';
import type { PoolReport } from '../../contract/pools.ts';
import type { ClusterState } from './fence.ts';
import type { ImportPlan } from './types.ts';

type Findings = Pick<ImportPlan, 'objections' | 'notes'>;

/** A pool has at most this many ranges. */
const maxRanges = 32;
/** The number of blocks per member in a pool that an import suggests, if the pool has enough addresses. */
const blocksPerMember = 8;

function parseSpans(items: readonly string[] = []): readonly Span[] {
  return items.map((item) => must(parseSpan(item)));
}

function intersectSpans(spans: readonly Span[], others: readonly Span[]): readonly Span[] {
  return withoutSpans(spans, withoutSpans(spans, others));
}

/** Merges disjoint prefixes into as few contiguous address ranges as possible. */
function mergeToSpans(prefixes: readonly Prefix[]): readonly Span[] {
  const spans: Span[] = [];
  for (const span of prefixes.map(spanOf).sort((a, b) => Number(a.first - b.first))) {
    const last = spans.at(-1);
    if (last?.last === span.first - 1n) spans[spans.length - 1] = { ...last, last: span.last };
    else spans.push(span);
  }
  return spans;
}

/** The addresses of `space` that the pool allocates, automatically or on request. */
export function allowedSpans(pool: PoolReport, space: readonly Prefix[]): readonly Span[] {
  const listed = parseSpans([...(pool.range ?? [pool.prefix]), ...(pool.static ?? [])]);
  return withoutSpans(intersectSpans(space.map(spanOf), listed), parseSpans(pool.exclude));
}

/** The requirements that a pool must meet to replace a network's old allocator. */
export interface PoolRequirements {
  /** The prefixes of the pool from which the old allocator allocates. */
  readonly space: readonly Prefix[];
  /** True if containers can request an address, and so can start even if the pool allocates none automatically. */
  readonly mayRequest: boolean;
  /** True if the network can fall back on another pool. */
  readonly hasFallback: boolean;
  /** The number of nodes that share `space`. */
  readonly nodes: number;
}

/**
 * Checks a pool against what a network needs. Returns an objection if no container could start, and a note for each
 * part of the old range that is no longer allocated automatically.
 */
export function checkPoolFit(pool: PoolReport, needs: PoolRequirements): Findings {
  const { name } = pool;
  if (pool.outsideZone !== undefined)
    return { objections: [`${outsideZoneText([pool])}: ${zoneAdvice}`], notes: [] };
  const oldSpans = mergeToSpans(needs.space);
  const excluded = intersectSpans(oldSpans, parseSpans(pool.exclude));
  const staticSpans = withoutSpans(intersectSpans(oldSpans, parseSpans(pool.static)), excluded);
  const remainingSpans = withoutSpans(oldSpans, [...excluded, ...staticSpans]);
  const automaticSpans = intersectSpans(remainingSpans, parseSpans(pool.range ?? [pool.prefix]));
  const lostRangeNote = (spans: readonly Span[], verb: string, edit: string): readonly string[] => {
    const texts = spans.map(formatSpan);
    const command = `hedgerow pool set ${name} ${texts.map((text) => edit + text).join(' ')}`;
    return texts.length === 0
      ? []
      : [`pool ${name} ${verb} ${texts.join(', ')} of the old range (\`${command}\` changes that)`];
  };
  const lostRangeNotes = [
    ...lostRangeNote(withoutSpans(remainingSpans, automaticSpans), 'has no range for', 'range+='),
    ...lostRangeNote(staticSpans, 'allocates only on request', 'static-='),
    ...lostRangeNote(excluded, 'excludes', 'exclude-='),
  ];
  const disabledNote = `pool ${name} is disabled (\`hedgerow pool enable ${name}\` changes that)`;
  const causes = [...(pool.disabled ? [disabledNote] : []), ...lostRangeNotes];
  const canServeContainers =
    !pool.disabled && (automaticSpans.length > 0 || (needs.mayRequest && staticSpans.length > 0));
  if (!canServeContainers && !needs.hasFallback)
    return { objections: [`no container would get an address: ${causes.join('; ')}`], notes: [] };
  return {
    objections: [],
    notes: [...causes, ...fewBlocksNote(pool, automaticSpans, needs.nodes)],
  };
}

function fewBlocksNote(pool: PoolReport, spans: readonly Span[], nodes: number): readonly string[] {
  const bits = BigInt(bitsOf(prefixOf(pool.prefix).family) - pool.blockLength);
  const inBlocks = spans.map(({ family, first, last }) => ({
    family,
    first: first >> bits,
    last: last >> bits,
  }));
  const blocks = countSpans(
    inBlocks.flatMap((each, at) => withoutSpans([each], inBlocks.slice(0, at))),
  );
  if (bits === 0n || blocks === 0n || blocks >= nodes) return [];
  return [
    `only ${blocks} of ${nodes} hosts can run containers of this network at a time: the old range lies in so few blocks of pool ${pool.name} (block=${pool.blockLength}), and a block belongs to one host. Widen the network's range`,
  ];
}

/** The properties of the pool to suggest for an old subnet that no pool contains. */
export interface SuggestedPool {
  readonly subnet: Prefix;
  /** The prefixes from which the suggested pool may allocate. Default: the whole subnet. */
  readonly space?: readonly Prefix[];
  readonly gateway: Address | 'none' | undefined;
  /**
   * True if Hedgerow should route the pool. False if a shared link or another program connects the nodes' containers.
   */
  readonly isRouted: boolean;
}

/** The command that adds a pool whose blocks are small enough for every member. A pool's block size cannot be changed later. */
export function poolAdvice(
  { members }: Pick<ClusterState, 'members'>,
  suggestion: SuggestedPool,
): string {
  const { subnet, space = [subnet], gateway, isRouted } = suggestion;
  const spans = mergeToSpans(space);
  const [first, last] = [spans[0], spans.at(-1)];
  const ranges =
    first && last && spans.length > maxRanges ? [{ ...first, last: last.last }] : spans;
  const size = countSpans(spans);
  // The pool needs no `range=` to omit three addresses: it reserves the network, broadcast and gateway addresses
  // anyway.
  const coversWholeSubnet = size + 3n >= sizeOf(subnet);
  const gatewayText =
    typeof gateway === 'object' && contains(subnet, gateway) ? formatAddress(gateway) : 'none';
  const spec = [
    `=${formatPrefix(subnet)}`,
    ...(gateway === undefined ? [] : [`gateway=${gatewayText}`]),
    ...(coversWholeSubnet ? [] : ranges.map((each) => `range=${formatSpan(each)}`)),
    ...(isRouted ? [] : ['routes=none']),
  ].join(',');
  const parsedPool = parsePoolSpec(`name${spec}`);
  const bits = Math.floor(Math.log2(Math.max(1, Number(size) / (members * blocksPerMember))));
  const length = bitsOf(subnet.family) - bits;
  const blockSetting =
    parsedPool.ok && parsedPool.value.blockLength < length ? `,block=${length}` : '';
  return `\`hedgerow pool add NAME${spec}${blockSetting} --migrating\``;
}
