/**
 * Refuses new address space in which a container of any allocator has an address, because another host would allocate it again.
 * Each check returns warnings about the machines that it could not inspect, and has the code `live-addresses`.
 */
import { must, ok, type Result, refuse } from '@hedgerow/core';
import { type Cidr, formatAddress, formatPrefix, parseAddress } from '@hedgerow/core/address';
import { addedPrefixes } from '@hedgerow/core/internal/entries';
import type { Pool } from '@hedgerow/core/internal/pool';
import { callAgent } from '../../api/index.ts';
import type { GrowthPlan } from '../../contract/pools.ts';
import { isAllocatable, poolAfterAddition } from '../../member/machine/poolAddresses.ts';
import { formatList, nameOrId } from '../../support/text.ts';
import { scanAddresses } from '../leaks/index.ts';
import { type LiveAddress, liveAddressesText } from './earlierCluster.ts';

/** The addresses that a search found, and the machines that it could not inspect fully, each with the reason. */
interface Search {
  readonly live: readonly LiveAddress[];
  readonly unchecked: readonly string[];
}

type Warnings = readonly string[];

const maxListedHosts = 5;
/** The most addresses for which a refusal spells out the exclusions. */
const maxListedExclusions = 8;

/** Checks the pools of a new cluster against this machine, which is its only host. */
export async function checkFirstPoolsUnused(all: readonly Pool[]): Promise<Result<Warnings>> {
  const pools = all.filter((pool) => !pool.durable);
  if (pools.length === 0) return ok([]);
  const { addresses, unseen } = await scanAddresses();
  const live = addresses.map(({ address, path, process }) => ({
    address,
    holder: path ?? `process ${process}`,
  }));
  const unchecked = unseen === undefined ? [] : [`this machine (${unseen})`];
  return judge({ live, unchecked }, pools, (used) => excludeAdvice(used, '"hedgerow init"'));
}

/** Checks a pool that is about to be added against all hosts. Codes: also those of the agent. */
export async function checkAddedPoolUnused(run: string, pool: Pool): Promise<Result<Warnings>> {
  if (pool.durable) return ok([]);
  const search = await askHosts(run, [pool.prefix]);
  if (!search.ok) return search;
  return judge(search.value, [pool], (used) => excludeAdvice(used, '"hedgerow pool add"'));
}

/**
 * Checks the addresses that a pool is about to gain against all hosts. A disabled pool passes, because an address can be
 * excluded only once the pool contains it. Codes: also those of the agent.
 */
export async function checkGrowthUnused(run: string, plan: GrowthPlan): Promise<Result<Warnings>> {
  const grown = poolAfterAddition(plan);
  if (grown.durable || grown.disabled) return ok([]);
  const search = await askHosts(run, addedPrefixes(plan.addition).map(formatPrefix));
  if (!search.ok) return search;
  return judge(
    search.value,
    [grown],
    () =>
      `Stop these containers, or run "hedgerow pool disable ${grown.name}", grow the pool, exclude their addresses, and enable it again.`,
  );
}

async function askHosts(run: string, prefixes: readonly Cidr[]): Promise<Result<Search>> {
  const report = await callAgent(run, 'GET /v1/cluster/live', { prefixes: prefixes.join(',') });
  if (!report.ok) return report;
  const { addresses, unchecked } = report.value;
  return ok({
    live: addresses.map(({ address, namespace, node }) => ({
      address: must(parseAddress(address)),
      holder: `${namespace} on ${nameOrId(node)}`,
    })),
    unchecked: unchecked.map(({ node, reason }) => `${nameOrId(node)} (${reason})`),
  });
}

function judge(
  { live, unchecked }: Search,
  pools: readonly Pool[],
  advise: (used: readonly LiveAddress[]) => string,
): Result<Warnings> {
  for (const pool of pools) {
    const used = live.filter(({ address }) => isAllocatable(pool, address));
    if (used.length === 0) continue;
    return refuse(
      'live-addresses',
      `Containers already have addresses that pool ${pool.name} (${pool.prefix}) would allocate again: ${liveAddressesText(used)}. ${advise(used)} Nothing was changed.`,
    );
  }
  if (unchecked.length === 0) return ok([]);
  return ok([
    `Cannot check that no container has one of the new addresses on ${formatList(unchecked, maxListedHosts)}.`,
  ]);
}

function excludeAdvice(used: readonly LiveAddress[], command: string): string {
  const settings = [...new Set(used.map(({ address }) => `,exclude=${formatAddress(address)}`))];
  const text = settings.length > maxListedExclusions ? ',exclude=FIRST-LAST' : settings.join('');
  return `Append "${text}" to the pool, or run ${command} with --migrating to take them over from their allocator.`;
}
