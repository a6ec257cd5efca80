/** Defaults and limits for how many free addresses and spare blocks of a pool each node keeps. */
import type { Prefix } from '../address/types.ts';
import type { Pool } from './types.ts';

type Watermarks = Pick<Pool, 'lowFree' | 'highFree' | 'reserveBlocks'>;

/** The values that apply if neither the pool nor the agent sets them. */
export const defaultWatermarks: Required<Watermarks> = {
  lowFree: 16,
  highFree: 160,
  reserveBlocks: 1,
};

/**
 * The upper limits on the free addresses and spare blocks that a node may be set to keep. Even a very large node has
 * only about a thousand containers, and space that one node keeps is unavailable to others.
 */
export const highestWatermarks: Required<Watermarks> = {
  lowFree: 65_536,
  highFree: 65_536,
  reserveBlocks: 256,
};

/** Why one node cannot keep this many spare blocks of the pool, or undefined. */
export function reserveProblem(
  spareBlocks: number,
  prefix: Prefix,
  pool: Pool,
): string | undefined {
  const blocks = 2 ** (pool.blockLength - prefix.length);
  if (spareBlocks < blocks || spareBlocks <= defaultWatermarks.reserveBlocks) return undefined;
  return `reserve-blocks=${spareBlocks} is more than one host can have: the pool has ${blocks} blocks; choose fewer`;
}

/** An error message if `lowFree` exceeds `highFree` after defaults are applied, otherwise undefined. */
export function watermarksProblem({ lowFree, highFree }: Watermarks): string | undefined {
  const low = lowFree ?? defaultWatermarks.lowFree;
  const high = highFree ?? defaultWatermarks.highFree;
  if (low <= high) return undefined;
  const valuesText = `low-free is ${low}${lowFree === undefined ? ' by default' : ''} and high-free ${high}${highFree === undefined ? ' by default' : ''}`;
  return `${valuesText}: hosts would open and close blocks endlessly; low-free must not exceed high-free`;
}
