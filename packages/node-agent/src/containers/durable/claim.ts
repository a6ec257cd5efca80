/** Claims the address of a new durable allocation in the run directory, as a plugin does for a container. */
import { type Refusal, type Result, refuse } from '@hedgerow/core';
import { type Address, contains, parseAddress } from '@hedgerow/core/address';
import { bookPool } from '@hedgerow/core/internal/book';
import { durableNetwork } from '@hedgerow/core/internal/claims';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { DurableRequest } from '../../contract/durable.ts';
import { adoptAdvice, needsAdoption } from '../../ipam/names/adoption.ts';
import { unavailableOnNode } from '../../member/status/localPools.ts';
import { nameToLabel } from '../../support/holderNames.ts';
import { allocate } from '../allocator/allocate.ts';
import { type AllocatorContext, nodeHost } from '../allocator/context.ts';
import { runLocation } from '../locations.ts';
import type { WatchedHost } from '../watchers.ts';

/** The parts that `claimAddress` needs. */
export type ClaimDeps = { readonly host: WatchedHost | undefined };

/** Claims an address of `pool` for the allocation `id`. A refusal names the pool, so that the caller can try its fallback. */
export async function claimAddress(
  parts: ClaimDeps,
  id: string,
  pool: Pool,
  { name, adopt = false, fallbackPools, ...request }: DurableRequest,
): Promise<Result<Address, Refusal & { readonly pool?: string }>> {
  const { host } = parts;
  if (host === undefined)
    return refuse('unknown-pool', `This agent does not serve pool ${pool.name}.`);
  const context: AllocatorContext = {
    host: { ...nodeHost, bootId: () => host.bootId },
    root: runLocation(host).root,
    network: durableNetwork,
    isDurable: true,
    isAdopting: adopt,
    ownExclusions: bookPool(pool).excluded ?? [],
    isFreeOnly: fallbackPools?.[pool.name]?.[0] !== undefined,
  };
  const allocateAddress = () =>
    allocate(context, { ...request, attachment: id, pod: nameToLabel(name), pools: [pool.name] });
  const requested = parseAddress(request.requested?.[0] ?? '');
  const allocated = await (adopt && requested.ok && isBlockWithheld(host, pool, requested.value)
    ? host.poolFiles.whileAdopting(requested.value, allocateAddress)
    : allocateAddress());
  if (allocated.ok) return parseAddress(allocated.value[0]?.address ?? '');
  const { code, message } = allocated.error;
  const mayAdopt =
    !adopt && requested.ok && needsAdoption(pool, unavailableOnNode(host, pool), requested.value);
  return {
    ok: false,
    error: { code, message: mayAdopt ? `${message}. ${adoptAdvice}` : message, pool: pool.name },
  };
}

/** True if devices use every address of this address's block. The reducer does not open such a block. */
function isBlockWithheld({ shell }: WatchedHost, pool: Pool, address: Address): boolean {
  const withheld = shell.state.withheld?.get(pool.name) ?? [];
  return withheld.some((prefix) => prefix.length <= pool.blockLength && contains(prefix, address));
}
