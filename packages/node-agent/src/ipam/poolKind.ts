/** Reads the pool definitions that a program passes to `openIpam`. */
import { ok, type Result } from '@hedgerow/core';
import { type Pool, parseNewPools } from '@hedgerow/core/internal/pool';
import { withPublicCode } from '../library/errors.ts';
import type { PoolKind } from '../library/poolSpecs.ts';
import { fallbackMark, withoutFallbackMark } from './files/formats/poolDefinitions.ts';

/** The pools of `openIpam`. */
export const durablePoolKind: PoolKind = {
  parse(spec) {
    const parsed = parseDurablePools([spec]);
    return parsed.ok ? ok(parsed.value[0] as Pool) : parsed;
  },
  complete: withDurableOnly,
};

/** Adds `durable=only` to a definition that lacks it. */
function withDurableOnly(spec: string): string {
  return /,\s*durable=/.test(spec) ? spec : `${spec},durable=only`;
}

/** Parses the option `pools` of `openIpam`, and returns those to found a cluster with. Code: `bad-pool`. */
export function parseFoundingPools(specs: readonly string[]): Result<readonly Pool[]> {
  const pools = parseDurablePools(specs.map(withoutFallbackMark));
  return pools.ok ? ok(pools.value.filter((_, at) => !specs[at]?.includes(fallbackMark))) : pools;
}

/** Parses definitions as those of `durable=only` pools. Code: `bad-pool`. */
function parseDurablePools(specs: readonly string[]): Result<readonly Pool[]> {
  const pools = parseNewPools(specs.map(withDurableOnly));
  if (pools.ok) return pools;
  // Parse the pools again without the added `durable=only`, so that the error quotes what the caller wrote.
  const asWritten = parseNewPools(specs);
  return withPublicCode(asWritten.ok ? pools : asWritten, 'bad-pool');
}
