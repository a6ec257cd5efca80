/** Reads the pool definitions of `openRanges`, and selects the pools of a call. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { covers, prefixOf } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';
import {
  parseProperties,
  parseRangePool,
  splitSettings,
  withProperties,
} from '@hedgerow/core/internal/pool';
import { withPeerCode } from '../library/errors.ts';
import { changeableSettings, type PoolKind } from '../library/poolSpecs.ts';
import { rangePools } from '../member/runtime/poolKinds.ts';
import type { Peer } from './peer.ts';
import { checkRangeSettings } from './poolRules.ts';

/** The pools of `openRanges`, whose `subnet` defaults to `block`. */
export const rangePoolKind: PoolKind = {
  parse: parsePool,
  complete: (spec) => spec,
};

function parsePool(spec: string): Result<Pool> {
  const pool = withPeerCode(parseRangePool(spec), 'bad-pool');
  if (!pool.ok) return pool;
  const settingsCheck = checkRangeSettings(splitSettings(spec.split(',').slice(1)));
  return settingsCheck.ok ? pool : settingsCheck;
}

/** Parses the option `pools`. Code: `bad-pool`. */
export function parseRangePools(specs: readonly string[]): Result<readonly Pool[]> {
  const pools: Pool[] = [];
  for (const spec of specs) {
    const pool = parsePool(spec);
    if (!pool.ok) return pool;
    pools.push(pool.value);
  }
  return ok(pools);
}

/** The pool as `setPool(spec)` would leave it. `defined` is the parsed `spec`. Invalid settings change nothing. */
export function poolAfter(current: Pool, defined: Pool, spec: string): Pool {
  const properties = parseProperties(current, changeableSettings(spec));
  if (!properties.ok) return current;
  const isGrowth = !covers(prefixOf(current.prefix), prefixOf(defined.prefix));
  const prefix = isGrowth ? defined.prefix : current.prefix;
  return withProperties({ ...current, prefix }, properties.value);
}

/** Returns the pools with these names, or all that can have ranges. Codes: `bad-option`, `unknown-pool`. */
export function selectPools(
  { ranges }: Peer,
  names: readonly string[] | undefined,
): Result<readonly Pool[]> {
  const all = rangePools(ranges.node);
  if (names === undefined) return ok(all);
  if (names.length === 0)
    return refuse('bad-option', '`pools` must name at least one pool. Omit it to use all.');
  const pools = new Set<Pool>();
  for (const name of names) {
    const pool = all.find((each) => each.name === name);
    if (pool === undefined)
      return refuse(
        'unknown-pool',
        `There is no pool "${name}". Available pools: ${all.map((each) => each.name).join(', ')}.`,
      );
    pools.add(pool);
  }
  return ok([...pools]);
}
