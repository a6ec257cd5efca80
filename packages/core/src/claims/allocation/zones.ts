/**
 * Selects those of a network's pools that serve this node's zone. Skipping the other pools never gives a container an
 * additional address.
 */
import { contains } from '../../address/index.ts';
import { parseRequested } from '../../book/requested.ts';
import { ok, type Refusal, type Result, refuse } from '../../result.ts';
import type { OpenPool } from '../layout/poolFile.ts';

/** One list of pools for each address that an ADD allocates: the preferred pool, followed by its fallbacks. */
type PoolFallbackChains = readonly (readonly OpenPool[])[];

/** The pools and requested addresses that remain once the pools of other zones are skipped. */
export interface ZoneChoice {
  readonly chains: PoolFallbackChains;
  readonly requested: readonly string[];
  readonly skipped: readonly OpenPool[];
}

/** What to do about a pool that does not serve the node. */
export const zoneAdvice: string =
  "use a pool of this host's zone, restart the agent in another zone, or run `hedgerow pool set POOL zone+=ZONE`. " +
  "On Kubernetes, label the Node with its zone, then delete the agent's pod there";

/** A message names at most this many pools. */
const maxNamedPools = 8;

/** Names the node's zone and the zones of these pools, none of which serves it. */
export function outsideZoneText(pools: readonly Pick<OpenPool, 'name' | 'outsideZone'>[]): string {
  const zone = pools[0]?.outsideZone?.node;
  const poolZoneTexts = pools
    .slice(0, maxNamedPools)
    .map(
      ({ name, outsideZone }) => `pool ${name} serves only zone ${outsideZone?.pool.join(' and ')}`,
    );
  const omittedPoolsText =
    pools.length > maxNamedPools
      ? `, and ${pools.length - maxNamedPools} more serve other zones`
      : '';
  return `this host ${zone ? `is in zone ${zone}` : 'has no zone'}, but ${poolZoneTexts.join(', ')}${omittedPoolsText}`;
}

/**
 * Skips the pools of other zones, and addresses requested in them. Refuses if no pool remains, or if a requested
 * address is skipped and no other of its family was requested.
 */
export function chooseInZone(
  all: PoolFallbackChains,
  allRequested: readonly string[],
): Result<ZoneChoice, Refusal<'outside'>> {
  const skipped = all.flat().filter(isPoolOutsideZone);
  if (skipped.length === 0) return ok({ chains: all, requested: allRequested, skipped });
  const chains = chainsInZone(all);
  if (chains.length === 0) return refuse('outside', outsideZoneText(skipped));
  const requested = allRequested.filter((text) => poolOf(text, skipped) === undefined);
  const families = requested.map((text) => poolOf(text, chains.flat())?.prefix.family);
  for (const text of allRequested) {
    const pool = poolOf(text, skipped);
    if (pool !== undefined && !families.includes(pool.prefix.family))
      return refuse('outside', `cannot allocate ${text}: ${outsideZoneText([pool])}`);
  }
  return ok({ chains, requested, skipped });
}

/**
 * Removes the pools of other zones. The fallbacks of a removed pool go behind the first remaining pool of their address
 * family, or replace the removed pool if there is none.
 */
function chainsInZone(all: PoolFallbackChains): PoolFallbackChains {
  const poolsInZone = (chain: readonly OpenPool[]): OpenPool[] =>
    chain.filter((pool) => !isPoolOutsideZone(pool));
  const chains = all.filter(([first]) => !isPoolOutsideZone(first)).map(poolsInZone);
  for (const pool of all.filter(([first]) => isPoolOutsideZone(first)).flatMap(poolsInZone)) {
    if (chains.flat().some(({ name }) => name === pool.name)) continue;
    const chain = chains.find(([first]) => first?.prefix.family === pool.prefix.family);
    if (chain === undefined) chains.push([pool]);
    else chain.push(pool);
  }
  // Kubernetes takes the first address as the pod's primary one, so the network's first family stays first.
  const rank = ([first]: readonly OpenPool[]): number =>
    Number(first?.prefix.family !== all[0]?.[0]?.prefix.family);
  return chains.sort((one, other) => rank(one) - rank(other));
}

function isPoolOutsideZone(pool: OpenPool | undefined): boolean {
  return pool?.outsideZone !== undefined;
}

function poolOf(text: string, pools: readonly OpenPool[]): OpenPool | undefined {
  const address = parseRequested(text);
  return pools.find(({ prefix }) => address.ok && contains(prefix, address.value));
}
