/** Chooses the addresses of a prefix to which the hold-down probe sends packets. */
import { type Address, halves, type Prefix, prefixOf } from '@hedgerow/core/address';
import {
  blockOf,
  bookPool,
  lapSize,
  maxFullyProbedSize,
  reservedReason,
} from '@hedgerow/core/internal/book';
import type { Pool } from '@hedgerow/core/internal/pool';
import { countSpans, type Span, spanOf, withoutSpans } from '@hedgerow/core/internal/spans';

/** The most addresses in one round of the probe, which then takes 16 s for each link or host that it tries. */
export const batchSize = 1_024;

/** The addresses to probe in one prefix. */
export interface ProbeAddresses {
  readonly addresses: readonly Address[];
  /** True if containers could also have other addresses of the prefix. */
  readonly isSample: boolean;
}

/**
 * The addresses of `prefix` that a container could have. A container keeps its address when the pool's settings change,
 * so `versions` must show every value that each setting has had. `hosts` are the addresses of machines and routers.
 */
export function addressesToProbe(
  pool: Pool,
  versions: readonly Pool[],
  hosts: readonly Prefix[],
  prefix: Prefix,
): ProbeAddresses {
  const spans = spansToProbe(versions, hosts, prefix);
  const poolWithoutExclusions = bookPool({ ...pool, exclude: [] });
  const isUnreserved = (address: Address): boolean => {
    const reason = reservedReason(
      poolWithoutExclusions,
      blockOf(poolWithoutExclusions, address),
      address,
    );
    return reason === undefined || reason === 'outside-range';
  };
  const isSample = countSpans(spans) > maxFullyProbedSize;
  const addresses = isSample ? sampleOf(spans) : spans.flatMap(addressesIn);
  return { addresses: addresses.filter(isUnreserved), isSample };
}

/**
 * Divides a prefix into batches, whose hold-downs can end one by one. A batch has whole blocks. A prefix of which only
 * a sample is probed stays whole, because the sample stands for all of it.
 */
export function batchesOf(
  pool: Pool,
  versions: readonly Pool[],
  hosts: readonly Prefix[],
  prefix: Prefix,
): readonly Prefix[] {
  const count = countSpans(spansToProbe(versions, hosts, prefix));
  if (count <= batchSize || count > maxFullyProbedSize || prefix.length >= pool.blockLength)
    return [prefix];
  return (halves(prefix) ?? []).flatMap((half) => batchesOf(pool, versions, hosts, half));
}

function spansToProbe(
  versions: readonly Pool[],
  hosts: readonly Prefix[],
  prefix: Prefix,
): readonly Span[] {
  const whole = [spanOf(prefix)];
  const listedSpans = versions.map(bookPool).flatMap(({ ranges = whole, statics = [] }) => {
    return [...ranges, ...statics];
  });
  const unexcludedSpans = versions.flatMap(({ exclude = [] }) =>
    withoutSpans(whole, exclude.map(prefixOf).map(spanOf)),
  );
  const neverAllocated = [
    ...withoutSpans(whole, listedSpans),
    ...withoutSpans(whole, unexcludedSpans),
  ];
  return withoutSpans(whole, [...neverAllocated, ...hosts.map(spanOf)]);
}

function addressesIn({ family, first, last }: Span): readonly Address[] {
  const length = Number(last - first + 1n);
  return Array.from({ length }, (_, at) => ({ family, value: first + BigInt(at) }));
}

/**
 * Picks the addresses to probe in a prefix that is too large to probe completely. It picks the lowest, because a node
 * opens the blocks of a prefix in ascending order, and keeps to the first addresses of a large block.
 */
function sampleOf(spans: readonly Span[]): readonly Address[] {
  const sample: Address[] = [];
  for (const { family, first, last } of spans) {
    for (let value = first; value <= last && sample.length < lapSize; value++)
      sample.push({ family, value });
  }
  return sample;
}
