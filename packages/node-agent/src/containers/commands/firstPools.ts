/** Checks the pools of a new cluster against this machine, which is its only host and has no agent to ask yet. */
import { ok, type Result, refuse } from '@hedgerow/core';
import {
  covers,
  formatAddress,
  formatPrefix,
  overlaps,
  prefixOf,
  subtract,
} from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';
import { judgeSearch } from '../../member/addresses/openedAddresses.ts';
import { hostAddresses } from '../../member/machine/host.ts';
import { commandAdvice } from '../../member/wording/advice.ts';
import { scanAddresses } from '../leaks/index.ts';
import { readLocalNetwork } from '../networks/localNetwork.ts';
import type { HostNetwork } from '../networks/networks.ts';
import { isContainerBridge } from '../networks/overlaps.ts';

/** Refuses pools that would allocate the address of a container. Returns warnings. Code: `live-addresses`. */
export async function checkFirstPoolsUnused(
  all: readonly Pool[],
): Promise<Result<readonly string[]>> {
  const steps = all.filter((pool) => !pool.durable).map((after) => ({ before: undefined, after }));
  if (steps.length === 0) return ok([]);
  const { addresses, unseen } = await scanAddresses();
  const found = addresses.map(({ address, path, process }) => ({
    address,
    holder: path ?? `process ${process}`,
  }));
  const unchecked = unseen === undefined ? [] : [`this machine (${unseen})`];
  return judgeSearch(steps, { found, unchecked }, commandAdvice);
}

/**
 * Refuses pools that overlap a LAN of this host, unless they exclude it. A pool with `routes=none` or a range says that its
 * containers belong there. Code: `unsafe-pool`.
 */
export async function checkFirstPoolsAvoidLan(all: readonly Pool[]): Promise<Result<void>> {
  const pools = all.filter(({ durable, routes, range }) => !durable && routes !== 'none' && !range);
  if (pools.length === 0) return ok(undefined);
  // If the networks cannot be read, `hostWarnings` says so.
  const lans = await readLans().catch(() => []);
  for (const pool of pools) {
    const prefix = prefixOf(pool.prefix);
    const used = subtract(prefix, (pool.exclude ?? []).map(prefixOf));
    const lan = lans.find((each) => used.some((part) => overlaps(part, each.prefix)));
    if (lan === undefined) continue;
    const network = formatPrefix(lan.prefix);
    const remedy = covers(lan.prefix, prefix)
      ? 'Choose another prefix'
      : `Append ",exclude=${network}" to the pool`;
    return refuse(
      'unsafe-pool',
      `Pool ${pool.name} (${pool.prefix}) overlaps ${network}, the network of ${lan.device} on this host, so containers would get the addresses of its machines. ${remedy}. If containers are meant to be on that network, give the pool routes=none and range=FIRST-LAST instead. Nothing was changed.`,
    );
  }
  return ok(undefined);
}

/** The networks on which other hosts could reach this one. */
async function readLans(): Promise<readonly HostNetwork[]> {
  const { networks, routers } = await readLocalNetwork();
  const announced = hostAddresses();
  return networks.filter(
    (each) => announced.includes(formatAddress(each.address)) && !isContainerBridge(each, routers),
  );
}
