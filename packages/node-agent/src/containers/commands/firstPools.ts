/** Checks the pools of a new cluster against this machine, which is its only host and has no agent to ask yet. */
import { ok, type Result, refuse } from '@hedgerow/core';
import {
  covers,
  enclosingPrefix,
  formatPrefix,
  overlaps,
  prefixOf,
  subtract,
} from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';
import { judgeSearch } from '../../member/addresses/openedAddresses.ts';
import { checkCanListInterfaces } from '../../member/machine/host.ts';
import { lanAddresses } from '../../member/machine/interfaces.ts';
import { commandAdvice } from '../../member/wording/advice.ts';
import { validAddresses } from '../../support/addresses.ts';
import { scanAddresses } from '../leaks/index.ts';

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
 * containers belong there. Codes: `unsafe-pool`, `interfaces`.
 */
export function checkFirstPoolsAvoidLan(all: readonly Pool[]): Result<void> {
  const pools = all.filter(({ durable, routes, range }) => !durable && routes !== 'none' && !range);
  if (pools.length === 0) return ok(undefined);
  const interfaces = checkCanListInterfaces();
  if (!interfaces.ok) return interfaces;
  const lans = lanAddresses().flatMap(({ device, address, length }) =>
    validAddresses([address]).map((own) => ({ device, network: enclosingPrefix(own, length) })),
  );
  for (const pool of pools) {
    const prefix = prefixOf(pool.prefix);
    const used = subtract(prefix, (pool.exclude ?? []).map(prefixOf));
    const lan = lans.find(({ network }) => used.some((each) => overlaps(each, network)));
    if (lan === undefined) continue;
    const network = formatPrefix(lan.network);
    const remedy = covers(lan.network, prefix)
      ? 'Choose another prefix'
      : `Append ",exclude=${network}" to the pool`;
    return refuse(
      'unsafe-pool',
      `Pool ${pool.name} (${pool.prefix}) overlaps ${network}, the network of ${lan.device} on this host, so containers would get the addresses of its machines. ${remedy}. If containers are meant to be on that network, give the pool routes=none and range=FIRST-LAST instead. Nothing was changed.`,
    );
  }
  return ok(undefined);
}
