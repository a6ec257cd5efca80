/**
 * The `PoolID` string, which Docker stores with a network and repeats in each call. It encodes all the network's
 * settings, so the driver needs neither storage nor an agent for them.
 */
import { randomBytes } from 'node:crypto';
import { covers, formatPrefix, type Prefix, parseCidr, prefixOf } from '@hedgerow/core/address';
import { hasHostRanges } from '@hedgerow/core/internal/pool';
import { parseSpan } from '@hedgerow/core/internal/spans';
import type { OpenPoolInfo } from '../../contract/allocator.ts';

type PoolLayout = Pick<OpenPoolInfo, 'prefix' | 'subnet' | 'blockLength' | 'grownFrom'>;

/** The pool of one network on this machine. */
export interface PoolId {
  readonly pool: string;
  readonly prefix: Prefix;
  /** Tells the networks of one pool apart: 8 hex digits. */
  readonly network: string;
  /** The network's `--ip-range`, from which containers without `--ip` get their addresses. */
  readonly range?: Prefix;
  /** `--ipam-opt exclude`: addresses and ranges that no container of this network gets. */
  readonly exclude?: readonly string[];
}

/**
 * Each new network id begins with these digits. They distinguish it from most ids of release 0.1.1, which drew all
 * eight digits at random.
 */
const networkIdPrefix = 'ff';

/**
 * True if a network with this subnet can use the pool. One that was created in an earlier cluster may lie outside it,
 * or be a part of it whose gateway and broadcast address the pool would allocate.
 */
export function fitsPool(subnet: Prefix, pool: PoolLayout): boolean {
  const { prefix, blockLength, grownFrom = [] } = pool;
  if (hasHostRanges(pool)) return subnet.length === blockLength && covers(prefixOf(prefix), subnet);
  return covers(subnet, prefixOf(prefix)) || grownFrom.includes(formatPrefix(subnet));
}

/** A random id for a new network. */
export function newNetworkId(): string {
  return networkIdPrefix + randomBytes(3).toString('hex');
}

/** True for a network that release 0.1.1 created. It misses the one in 256 whose id begins with `networkIdPrefix`. */
export function isLegacyNetwork({ network }: PoolId): boolean {
  return !network.startsWith(networkIdPrefix);
}

/**
 * Formats Docker's `PoolID`, such as `default 10.244.0.0/16 3f9a01bc 10.244.8.0/24 !10.244.8.1-10.244.8.9`. The driver
 * of release 0.1.1 refuses an id with exclusions.
 */
export function formatPoolId({ pool, prefix, network, range, exclude = [] }: PoolId): string {
  const idFields = [pool, formatPrefix(prefix), network];
  return [
    ...idFields,
    ...(range === undefined ? [] : [formatPrefix(range)]),
    ...exclude.map((item) => `!${item}`),
  ].join(' ');
}

/** Parses Docker's `PoolID`. Returns undefined for a string that `formatPoolId` did not write. */
export function parsePoolId(text: string): PoolId | undefined {
  const [head = '', ...exclude] = text.split(' !');
  const [pool = '', subnet = '', network = '', rangeText, extra] = head.split(' ');
  const prefix = parseCidr(subnet);
  const range = rangeText === undefined ? undefined : parseCidr(rangeText);
  const isValid = /^[\da-f]{8}$/.test(network) && extra === undefined && range?.ok !== false;
  if (!prefix.ok || !isValid || !exclude.every((item) => parseSpan(item).ok)) return undefined;
  return {
    pool,
    prefix: prefix.value,
    network,
    ...(range && { range: range.value }),
    ...(exclude.length > 0 && { exclude }),
  };
}
