/** How much nodes keep at hand of a pool: what it may say, and what counts where it says nothing. */
import type { Prefix } from '../address/types.ts';
import type { Pool } from './types.ts';

/** What a pool may say of it. */
type Watermarks = Pick<Pool, 'lowFree' | 'highFree' | 'reserveBlocks'>;

/** Where neither the pool nor the node says anything. */
export const defaultWatermarks: Required<Watermarks> = {
  lowFree: 16,
  highFree: 160,
  reserveBlocks: 1,
};

/** The highest marks: a thousand containers are a very large node, and what a node keeps for itself others cannot have. */
export const highestWatermarks: Required<Watermarks> = {
  lowFree: 65_536,
  highFree: 65_536,
  reserveBlocks: 256,
};

/** Why one node cannot keep this many spare blocks of the pool, or undefined. */
export function reserveProblem(spare: number, prefix: Prefix, pool: Pool): string | undefined {
  const blocks = 2 ** (pool.blockLength - prefix.length);
  if (spare < blocks || spare <= defaultWatermarks.reserveBlocks) return undefined;
  return `reserve-blocks=${spare} is more than one node can have: the pool has ${blocks} blocks; choose fewer`;
}

/** What is wrong between them, or undefined. */
export function watermarksProblem({ lowFree, highFree }: Watermarks): string | undefined {
  const low = lowFree ?? defaultWatermarks.lowFree;
  const high = highFree ?? defaultWatermarks.highFree;
  if (low <= high) return undefined;
  const marks = `low-free is ${low}${lowFree === undefined ? ' by default' : ''} and high-free ${high}${highFree === undefined ? ' by default' : ''}`;
  return `${marks}: nodes would open and close blocks endlessly; low-free must not exceed high-free`;
}
