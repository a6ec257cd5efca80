/**
 * Addresses and blocks as small whole numbers, so that checkers count in arrays. Blocks of all pools are numbered
 * consecutively; an address is `block * 256 + offset`.
 */
import {
  covers,
  formatAddress,
  formatPrefix,
  parseAddress,
  prefixOf,
} from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { bookPool, candidates } from '../../book/index.ts';
import type { Pool } from '../../pool/types.ts';

/** A range of block or address numbers, from `from` (inclusive) to `to` (exclusive). */
export interface BlockRange {
  /** The first number in the range. */
  readonly from: number;
  /** One more than the last number in the range. */
  readonly to: number;
}

interface PoolSpace {
  readonly pool: Pool;
  readonly base: bigint;
  readonly family: 4 | 6;
  readonly hostBits: number;
  readonly firstBlock: number;
  /** The number of blocks in this pool. */
  readonly blocks: number;
}

/**
 * True if the pool lies within `spare`, the addresses set aside for new and growing pools, and has the same block size.
 */
export function liesIn(spare: Pool | undefined, { prefix, blockLength }: Pool): boolean {
  return spare?.blockLength === blockLength && covers(prefixOf(spare.prefix), prefixOf(prefix));
}

/**
 * Maps the pools of a simulated cluster to small integers. Blocks are numbered consecutively from 0 across all pools, and an address
 * is `block * 256 + offset`.
 */
export class Space {
  /** The total number of blocks in all pools and in `spare`. */
  readonly blocks: number;
  /** Addresses from which pools are added later. Each keeps the same number, whatever the name and bounds of its pool. */
  readonly spare: Pool | undefined;
  /** All pools that were there from the start, in order. */
  readonly all: readonly Pool[];
  /** True if an initial pool can grow, because it lies within `spare`, the addresses set aside for that. */
  readonly hasRoom?: boolean;
  private readonly pools = new Map<string, PoolSpace>();
  private readonly ranges = new Map<string, BlockRange>();
  private readonly addressCache = new Map<number, readonly number[]>();

  /** The pools must have canonical prefixes. Only addresses in blocks of at most 256 addresses have numbers. */
  constructor(pools: readonly Pool[], spare?: Pool) {
    this.spare = spare;
    const growablePools = pools.filter((pool) => liesIn(spare, pool));
    this.hasRoom = growablePools.length > 0;
    this.all = pools;
    let firstBlock = 0;
    for (const pool of [...pools, ...(spare === undefined ? [] : [spare])]) {
      if (growablePools.includes(pool)) continue;
      const { family, value, length } = prefixOf(pool.prefix);
      const blocks = 2 ** (pool.blockLength - length);
      const hostBits = (family === 4 ? 32 : 128) - pool.blockLength;
      this.pools.set(pool.name, { pool, base: value, family, hostBits, firstBlock, blocks });
      firstBlock += blocks;
    }
    this.blocks = firstBlock;
  }

  /** The blocks of a prefix inside a pool. */
  range(name: string, cidr: Cidr): BlockRange {
    const key = `${name} ${cidr}`;
    let range = this.ranges.get(key);
    if (range === undefined) {
      const { base, firstBlock, hostBits, pool } = this.spaceOf(name);
      const prefix = prefixOf(cidr);
      const from = firstBlock + Number((prefix.value - base) >> BigInt(hostBits));
      range = { from, to: from + 2 ** Math.max(0, pool.blockLength - prefix.length) };
      this.ranges.set(key, range);
    }
    return range;
  }

  /** The name of the pool that contains a block. Throws if there is no such block. */
  poolOf(block: number): string {
    const containsBlock = ({ name, prefix }: Pool): boolean => {
      const { from, to } = this.range(name, prefix);
      return block >= from && block < to;
    };
    return ((this.hasRoom && this.all.find(containsBlock)) || this.poolSpaceOf(block).pool).name;
  }

  /** A block as text, `10.32.0.64/26`. */
  prefixOf(block: number): Cidr {
    const { base, family, firstBlock, hostBits, pool } = this.poolSpaceOf(block);
    const value = base + (BigInt(block - firstBlock) << BigInt(hostBits));
    return formatPrefix({ family, value, length: pool.blockLength });
  }

  /** The allocatable addresses of a block, in order. Throws if the block has more than 256 addresses. */
  addressesOf(block: number): readonly number[] {
    let addresses = this.addressCache.get(block);
    if (addresses === undefined) {
      const { pool, hostBits } = this.poolSpaceOf(block);
      if (hostBits > 8) throw new Error(`${this.prefixOf(block)} has too many addresses to list`);
      const parsedPool = bookPool(pool);
      const prefix = prefixOf(this.prefixOf(block));
      addresses = [...candidates(parsedPool, prefix)].map(
        ({ value }) => block * 256 + Number(value - prefix.value),
      );
      this.addressCache.set(block, addresses);
    }
    return addresses;
  }

  /** An address as text, `10.32.0.65`. */
  textOf(address: number): string {
    const { family, value } = prefixOf(this.prefixOf(address >> 8));
    return formatAddress({ family, value: value + BigInt(address & 255) });
  }

  /** The range of address numbers of a prefix inside a pool, with the end exclusive. */
  numbersOf(name: string, cidr: Cidr): BlockRange {
    const { pool, family } = this.spaceOf(name);
    const { value, length } = prefixOf(cidr);
    if (length <= pool.blockLength) {
      const { from, to } = this.range(name, cidr);
      return { from: from * 256, to: to * 256 };
    }
    const from = this.numberOf(name, formatAddress({ family, value }));
    return { from, to: from + 2 ** ((family === 4 ? 32 : 128) - length) };
  }

  /** The number of an address in a pool. Throws if the string is not an address. */
  numberOf(name: string, text: string): number {
    const { base, firstBlock, hostBits } = this.spaceOf(name);
    const parsed = parseAddress(text);
    if (!parsed.ok) throw new Error(parsed.error.message);
    const distance = parsed.value.value - base;
    const block = firstBlock + Number(distance >> BigInt(hostBits));
    return block * 256 + Number(distance & ((1n << BigInt(hostBits)) - 1n));
  }

  private spaceOf(name: string): PoolSpace {
    return (this.pools.get(name) ?? this.pools.get(this.spare?.name ?? '')) as PoolSpace;
  }

  private poolSpaceOf(block: number): PoolSpace {
    for (const pool of this.pools.values()) {
      if (block >= pool.firstBlock && block < pool.firstBlock + pool.blocks) return pool;
    }
    throw new Error(`block ${block} is in no pool`);
  }
}
