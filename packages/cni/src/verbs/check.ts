/**
 * CHECK: verifies that the attachment has the addresses in `prevResult`, even if the network now names other pools.
 * Ignores addresses outside its pools, which come from another allocator.
 */
import { ok } from '@hedgerow/core';
import { type Address, contains, formatAddress } from '@hedgerow/core/address';
import { parseRequested } from '@hedgerow/core/internal/book';
import {
  claimsOf,
  type HeldAddress,
  heldBy,
  type OpenPool,
  openPoolNames,
} from '@hedgerow/core/internal/claims';
import { listAddresses } from '../contract/answer.ts';
import { type CniResult, cniError, errorCode } from '../contract/errors.ts';
import { badField, isObject, type JsonObject } from '../contract/fields.ts';
import { readAttachment } from '../contract/input.ts';
import { readIpam } from '../contract/ipam.ts';
import { hasPerPodPools } from '../contract/podPools.ts';
import { ioError } from '../runDirectory.ts';
import { openRunDir } from './openRunDir.ts';
import { readPools } from './pools.ts';
import { withRangePools } from './rangePools.ts';
import type { Verb } from './request.ts';

export const check: Verb = (request) => {
  const { port, config } = request;
  const attachment = readAttachment(port, config, { netns: true });
  if (!attachment.ok) return attachment;
  const expectedAddresses = readPrevResultIps(config);
  if (!expectedAddresses.ok) return expectedAddresses;
  const ipam = readIpam(port, config);
  if (!ipam.ok) return ipam;
  const runDir = openRunDir(request);
  if (!runDir.ok) return runDir;
  if (runDir.value === 'absent')
    return mismatchError('it has no address: the run directory does not exist');
  const { place, agent } = runDir.value;
  const ipamWithRangePools = withRangePools(request, runDir.value, ipam.value);
  const configuredPools = ipamWithRangePools.ok ? ipamWithRangePools.value.pools : [];
  const claims = claimsOf(port.files, place, attachment.value);
  if (typeof claims === 'string') return ioError('read the attachment', claims);
  const held = heldBy({ files: port.files, place, attachment: attachment.value }, claims);
  if (held.length === 0) {
    const currentPools = readPools(
      port,
      place,
      { pools: configuredPools, setting: 'ipam.pools' },
      agent,
    );
    // Report a pool that cannot be read. For an unknown pool, report the missing address instead.
    const isUnreadable = !currentPools.ok && currentPools.error.code !== errorCode.config;
    return isUnreadable ? currentPools : mismatchError('it has no address');
  }
  const names = [...openPoolNames(port.files, place), ...held.map(({ pool }) => pool)];
  const allPoolsChoice = { pools: [...new Set(names)], setting: 'ipam.pools' };
  const pools = readPools(port, place, allPoolsChoice, agent);
  if (!pools.ok) return pools;
  // Check the pools that the attachment was allocated from, even if an ADD would choose others now.
  const relevantPools = pools.value.filter(({ name, prefix }) => {
    const isNamed = hasPerPodPools(config) || configuredPools.includes(name);
    const isExpected = expectedAddresses.value.some((address) => contains(prefix, address));
    return held.some(({ pool }) => pool === name) || (isNamed && isExpected);
  });
  return compareWithPrevResult(relevantPools, held, expectedAddresses.value);
};

function compareWithPrevResult(
  pools: readonly OpenPool[],
  held: readonly HeldAddress[],
  expected: readonly Address[],
): CniResult<undefined> {
  const includesAddress = (list: readonly Address[], address: Address): boolean =>
    list.some((one) => one.family === address.family && one.value === address.value);
  for (const { name, prefix } of pools) {
    const heldInPool = held.filter(({ pool }) => pool === name);
    if (heldInPool.length === 0) return mismatchError(`it has no address in pool ${name}`);
    const unlistedAddress = heldInPool.find(({ address }) => !includesAddress(expected, address));
    if (unlistedAddress !== undefined)
      return mismatchError(
        `it has ${formatAddress(unlistedAddress.address)}, which prevResult does not list`,
      );
    const expectedInPool = expected.filter((address) => contains(prefix, address));
    const unclaimedAddress = expectedInPool.find(
      (address) => !heldInPool.some((one) => includesAddress([one.address], address)),
    );
    if (unclaimedAddress !== undefined)
      return mismatchError(
        `prevResult has ${formatAddress(unclaimedAddress)}, but the attachment has ${listAddresses(heldInPool)}`,
      );
  }
  return ok(undefined);
}

function mismatchError(details: string): ReturnType<typeof cniError> {
  return cniError('mismatch', 'the attachment does not match prevResult', details);
}

/** The addresses of `prevResult.ips`. */
function readPrevResultIps(config: JsonObject): CniResult<readonly Address[]> {
  if (config.prevResult === undefined || config.prevResult === null)
    return badField('prevResult', 'present for CHECK');
  const result = config.prevResult;
  if (!isObject(result)) return badField('prevResult', 'an object');
  const ips = result.ips ?? [];
  if (!Array.isArray(ips)) return badField('prevResult.ips', 'a list');
  const addresses: Address[] = [];
  for (const [at, entry] of ips.entries()) {
    const text = isObject(entry) ? entry.address : undefined;
    const parsed = typeof text === 'string' ? parseRequested(text) : undefined;
    if (parsed?.ok !== true) return badField(`prevResult.ips[${at}].address`, 'an address');
    addresses.push(parsed.value);
  }
  return ok(addresses);
}
