/**
 * Validates pools. A valid pool has a canonical prefix of ordinary unicast addresses, and shares no address with another
 * pool. Its blocks have at most 256 addresses, unless each is a subnet of its own.
 */

import {
  bitsOf,
  formatPrefix,
  overlaps,
  type Prefix,
  parseCidr,
  prefixOf,
  quote,
  specialRange,
} from '../address/index.ts';
import { ok, type Refusal, type Result, refuse } from '../result.ts';
import { wrongTypeMessage } from '../wrongType.ts';
import {
  containersOnlyMessage,
  fragmentationProblem,
  propertyConflictProblem,
  propertyProblem,
} from './properties.ts';
import type { Pool } from './types.ts';

/** Codes of `parsePoolSpec` and `checkPools`. */
export type PoolRefusal = Refusal<'bad-pool' | 'pools-overlap'>;

/** A block that is only a part of its subnet has at most 2^8 addresses. */
const maxBlockBits = 8;

/** True if the pool's blocks have more than 256 addresses, which needs `subnet=block` and a feature level. */
export function hasLargeBlocks({ prefix, blockLength }: Pool): boolean {
  return bitsOf(prefixOf(prefix).family) - blockLength > maxBlockBits;
}

/** True if the pool gives each host a range: its blocks are subnets with a gateway of their own, and no single addresses. */
export function hasHostRanges(pool: Pick<Pool, 'prefix' | 'blockLength' | 'subnet'>): boolean {
  return pool.subnet === 'block' && pool.blockLength !== bitsOf(prefixOf(pool.prefix).family);
}

/** Validates each pool, and that no two share a name or an address. Returns the pools. */
export function checkPools(pools: readonly Pool[]): Result<readonly Pool[], PoolRefusal> {
  if (pools.length === 0) {
    return refuse(
      'bad-pool',
      'no pool is defined; specify at least one, as in default=10.244.0.0/16',
    );
  }
  for (const [index, pool] of pools.entries()) {
    const checked = checkPool(pool);
    if (!checked.ok) return checked;
    for (const other of pools.slice(0, index)) {
      const conflict = findConflict(other, pool);
      if (conflict) return conflict;
    }
  }
  return ok(pools);
}

function findConflict(a: Pool, b: Pool): Result<never, PoolRefusal> | undefined {
  if (a.name === b.name)
    return refuseBadPool(b.name, 'two pools have this name; use a different name for each');
  if (!overlaps(prefixOf(a.prefix), prefixOf(b.prefix))) return undefined;
  const overlapText = `pools ${a.name} (${a.prefix}) and ${b.name} (${b.prefix}) overlap`;
  const explanation = 'an address could be allocated twice; choose prefixes that share no address';
  return refuse('pools-overlap', `${overlapText}: ${explanation}`);
}

/** Validates one pool, which may be untrusted input. Does not compare it with other pools. */
export function checkPool(pool: Pool): Result<Pool, PoolRefusal> {
  if (typeof pool?.name !== 'string')
    return refuse('bad-pool', wrongTypeMessage('pool.name', 'a string', pool?.name));
  if (!/^[a-z0-9-]{1,63}$/.test(pool.name)) {
    return refuseBadPool(
      pool.name,
      'the name must have 1 to 63 of the characters a-z, 0-9 and "-"',
    );
  }
  const parsed = parseCidr(pool.prefix);
  if (!parsed.ok) return refuseBadPool(pool.name, parsed.error.message);
  const special = specialRange(parsed.value);
  if (special) {
    const overlapText = `${pool.prefix} overlaps ${special.range} (${special.meaning})`;
    return refuseBadPool(
      pool.name,
      `${overlapText}, which containers cannot use; choose another prefix`,
    );
  }
  const problem = blockLengthProblem(parsed.value, pool);
  if (problem) return refuseBadPool(pool.name, problem);
  if (pool.subnet !== 'pool' && pool.subnet !== 'block') {
    return refuseBadPool(pool.name, 'subnet must be "pool" or "block"');
  }
  if (pool.durable !== undefined && pool.durable !== 'only')
    return refuseBadPool(pool.name, 'durable must be "only"');
  if (pool.durable && pool.subnet === 'block')
    return refuseBadPool(pool.name, containersOnlyMessage('subnet=block'));
  const settingProblem =
    propertyProblem(pool, parsed.value) ??
    propertyConflictProblem(pool) ??
    fragmentationProblem(pool);
  return settingProblem === undefined ? ok(pool) : refuseBadPool(pool.name, settingProblem);
}

function blockLengthProblem(prefix: Prefix, { blockLength, subnet }: Pool): string | undefined {
  const bits = bitsOf(prefix.family);
  const mayBeLarge = subnet === 'block';
  const minLength = mayBeLarge ? prefix.length : Math.max(bits - maxBlockBits, prefix.length);
  if (Number.isInteger(blockLength) && blockLength >= minLength && blockLength <= bits)
    return undefined;
  const advice = `choose a block length from ${minLength} to ${bits}`;
  if (blockLength < prefix.length)
    return `blocks of /${blockLength} do not fit into ${formatPrefix(prefix)}; ${advice}`;
  if (mayBeLarge) return `blocks of /${blockLength} are not possible; ${advice}`;
  return `blocks of /${blockLength} are not possible: with subnet=pool, a block has 1 to ${2 ** maxBlockBits} addresses; ${advice}, or give each host a subnet of its own with subnet=block`;
}

/** A `bad-pool` refusal whose message names the pool. */
export function refuseBadPool(name: string, problem: string): Result<never, PoolRefusal> {
  return refuse('bad-pool', `pool ${quote(name)}: ${problem}`);
}

/** The refusal of a migration into a `durable=only` pool. */
export function refuseDurableOnlyMigration(): Result<never, PoolRefusal> {
  return refuse(
    'bad-pool',
    'A durable=only pool has no migration fence. Record the existing addresses with "hedgerow addr import" before you allocate new ones. Nothing was changed.',
  );
}

/** Warnings about pools that are valid, but may not behave as the operator intends. */
export function poolWarnings(pools: readonly Pool[]): readonly string[] {
  return pools.flatMap((pool) =>
    warningsOf(pool).map((warning) => `pool ${pool.name}: ${warning}`),
  );
}

function warningsOf({ prefix, blockLength, subnet, durable }: Pool): readonly string[] {
  if (durable) return [];
  const warnings: string[] = [];
  const { family, length } = prefixOf(prefix);
  const bits = bitsOf(family);
  if (blockLength === length) {
    warnings.push('it is a single block, so only one host at a time can allocate from it');
  }
  if (subnet === 'block' && family === 4 && bits - blockLength < maxBlockBits) {
    warnings.push(
      `with subnet=block, the standard bridge plugin holds only one block on each host, here of ${2 ** (bits - blockLength)} addresses; ` +
        'for more, use larger blocks, such as block=24, or the ptp plugin',
    );
  }
  if ((subnet === 'block' ? blockLength : length) === bits) {
    warnings.push('a subnet of one address has no gateway, which the ptp plugin needs');
  }
  return warnings;
}
