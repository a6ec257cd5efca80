/** Confines an ADD to the node's pinned blocks, after the time limit for its other blocks has passed. */
import { contains, subtract } from '../../address/index.ts';
import type { Prefix } from '../../address/types.ts';
import type { HeldAddress } from '../layout/entry.ts';
import type { PoolRequest } from '../messages/blockRequests.ts';
import type { Refused } from './refused.ts';

/** Adds the rest of each pool to a request's exclusions. */
export function confineToBlocks(request: PoolRequest, blocks: readonly Prefix[]): PoolRequest {
  const excluded = [...request.excluded, ...subtract(request.pool.prefix, blocks)];
  const fallbacks = request.fallbacks?.map((each) => confineToBlocks(each, blocks));
  return { ...request, excluded, ...(fallbacks && { fallbacks }) };
}

/** Refuses a request with its fallbacks that no pinned block can serve, so that the ADD does not wait. */
export function refuseRequestOutsidePins(
  chain: readonly PoolRequest[],
  blocks: readonly Prefix[],
): Refused | undefined {
  const { requested } = chain.find((each) => each.requested !== undefined) ?? {};
  const serves = (block: Prefix): boolean =>
    requested === undefined
      ? chain.some(({ pool }) => contains(pool.prefix, block))
      : contains(block, requested);
  return blocks.some(serves) ? undefined : notPinnedRefusal(chain[0]?.pool.name ?? '');
}

/** Refuses a claim outside the pinned blocks. A name's or a VM's own address is claimed whatever the exclusions. */
export function refuseAddressOutsidePins(
  { address, pool }: HeldAddress,
  blocks: readonly Prefix[],
): Refused | undefined {
  return blocks.some((block) => contains(block, address)) ? undefined : notPinnedRefusal(pool);
}

function notPinnedRefusal(pool: string): Refused {
  const message = `this host may use only its pinned blocks, and none has a suitable address of pool ${pool}`;
  const advice =
    'its other blocks have been unconfirmed for too long: start the agent and the other hosts';
  return { ok: false, error: { code: 'no-space', message, pool, advice } };
}
