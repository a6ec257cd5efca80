/** Reads the pool definitions of `openRanges`, and selects the pools of a call. */
import { isDeepStrictEqual } from 'node:util';
import { must, ok, type Result, refuse } from '@hedgerow/core';
import { parseNewPools } from '@hedgerow/core/internal/newPools';
import { splitSettings } from '@hedgerow/core/internal/pool';
import { decodeGenesis } from '@hedgerow/core/membership';
import type { Pool } from '@hedgerow/core/pool';
import { containerPools } from '../../agent/runtime/poolKinds.ts';
import { withPublicCode } from '../errors.ts';
import type { Peer } from './peer.ts';

/** The properties that only the plugin, the daemon or `openIpam` would honour. */
const unsupportedKeys: ReadonlySet<string> = new Set([
  'cooldown',
  'durable',
  'high-free',
  'isolated',
  'low-free',
  'rest',
  'sticky',
]);

function keysOf(spec: string): readonly string[] {
  return splitSettings(spec.split(',').slice(1)).map(({ key }) => key.toLowerCase());
}

/** Parses definitions, with `subnet=block` as their default. Code: `bad-pool`. */
export function parseRangePools(specs: readonly string[]): Result<readonly Pool[]> {
  // Parse them unchanged first, so that an error quotes what the caller wrote.
  const asWritten = parseNewPools(specs);
  if (!asWritten.ok) return withPublicCode(asWritten, 'bad-pool');
  const key = specs.flatMap(keysOf).find((each) => unsupportedKeys.has(each));
  if (key !== undefined)
    return refuse('bad-pool', `The pool property "${key}" has no effect on ranges. Remove it.`);
  const asSubnets = specs.map((spec) =>
    keysOf(spec).includes('subnet') ? spec : `${spec},subnet=block`,
  );
  return withPublicCode(parseNewPools(asSubnets), 'bad-pool');
}

/** Warns of each definition that describes neither a pool at the founding nor a present one. */
export function warnOfOtherPools({ membership, ranges }: Peer, configured: readonly Pool[]): void {
  const knownPools = [
    ...must(decodeGenesis(membership.genesis)).pools,
    ...containerPools(ranges.node),
  ];
  for (const pool of configured) {
    if (knownPools.some((each) => isDeepStrictEqual(each, pool))) continue;
    process.emitWarning(
      `openRanges: \`pools\` applies only to a new cluster, and this one lacks that definition of "${pool.name}". agent.pools() lists its pools.`,
      { code: 'HEDGEROW_POOLS' },
    );
  }
}

/** Returns the pools with these names, or all that can have ranges. Codes: `bad-option`, `unknown-pool`. */
export function selectPools(
  { ranges }: Peer,
  names: readonly string[] | undefined,
): Result<readonly Pool[]> {
  const all = containerPools(ranges.node);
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
