/** Addresses, prefixes and pools of both families, for fast-check. */
import * as fc from 'fast-check';
import {
  type Address,
  bitsOf,
  type Cidr,
  enclosingPrefix,
  formatPrefix,
  type Prefix,
  prefixOf,
  sizeOf,
} from '../../address/index.ts';
import { checkPools, type Pool } from '../../pool/index.ts';

/** Options for generating prefixes and addresses. */
export interface PrefixOptions {
  /** Draw only inside these canonical prefixes. Default: anywhere. */
  readonly within?: readonly Cidr[];
}

/** Options for generating pools. */
export interface PoolOptions {
  /** The most blocks per pool, because a simulated cluster tracks every address. Default: 64. */
  readonly blocks?: number;
}

const wholeAddressSpace: readonly Cidr[] = ['0.0.0.0/0', '::/0'];
/** The private ranges from which pools are drawn. */
const privateRanges: readonly Cidr[] = ['10.0.0.0/8', '192.168.0.0/16', 'fd00::/8'];

/** An address of either family. */
export function address({ within = wholeAddressSpace }: PrefixOptions = {}): fc.Arbitrary<Address> {
  return fc.constantFrom(...within.map(prefixOf)).chain(addressIn);
}

function addressIn(prefix: Prefix): fc.Arbitrary<Address> {
  return fc
    .bigInt({ min: 0n, max: sizeOf(prefix) - 1n })
    .map((offset) => ({ family: prefix.family, value: prefix.value + offset }));
}

/** A canonical prefix of either family, of any length that fits. */
export function prefix({ within = wholeAddressSpace }: PrefixOptions = {}): fc.Arbitrary<Prefix> {
  return fc.constantFrom(...within.map(prefixOf)).chain((outerPrefix) => {
    const length = fc.integer({ min: outerPrefix.length, max: bitsOf(outerPrefix.family) });
    return fc
      .tuple(addressIn(outerPrefix), length)
      .map(([innerAddress, prefixLength]) => enclosingPrefix(innerAddress, prefixLength));
  });
}

/** A pool that `checkPools` accepts, in addresses for private use. */
export function pool({ blocks = 64 }: PoolOptions = {}): fc.Arbitrary<Pool> {
  const maxPoolBits = Math.floor(Math.log2(blocks));
  const shape = fc.record({
    inside: address({ within: privateRanges }),
    name: fc.stringMatching(/^[a-z][a-z0-9]{0,7}$/),
    blockBits: fc.nat(8),
    poolBits: fc.nat(maxPoolBits),
    subnet: fc.constantFrom('pool' as const, 'block' as const),
  });
  return shape.map(({ inside, name, blockBits, poolBits, subnet }) => {
    const blockLength = bitsOf(inside.family) - blockBits;
    const poolPrefix = formatPrefix(enclosingPrefix(inside, blockLength - poolBits));
    return { name, prefix: poolPrefix, blockLength, subnet };
  });
}

/** One to three compatible pools: their names differ, and they do not overlap. */
export function pools(options: PoolOptions = {}): fc.Arbitrary<readonly Pool[]> {
  return fc.uniqueArray(pool(options), {
    minLength: 1,
    maxLength: 3,
    comparator: (one, other) => !checkPools([one, other]).ok,
  });
}
