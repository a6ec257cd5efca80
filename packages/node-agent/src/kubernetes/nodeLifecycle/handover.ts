/** Decides whether a draining node still has something to hand over. */
import { covers, prefixOf } from '@hedgerow/core/address';
import type { DrainedMember } from '../../contract/drains.ts';
import type { Status } from '../../contract/status.ts';

/** True while the node with this status has guardian seats or addresses. A cordoned node keeps the blocks of its tunnel. */
export function isHandoverPending(
  { guards, owned, isCordoned }: DrainedMember,
  { pools, tunnel }: Pick<Status, 'pools' | 'tunnel'>,
): boolean {
  const tunnelAddresses = isCordoned ? (tunnel?.addresses ?? []) : [];
  const hosts = tunnelAddresses.map((each) => prefixOf(`${each}/${each.includes(':') ? 128 : 32}`));
  const kept = pools
    .flatMap(({ holdings }) => holdings)
    .filter(({ prefix }) => hosts.some((host) => covers(prefixOf(prefix), host)))
    .reduce((sum, { size }) => sum + size, 0);
  return guards > 0 || owned > kept;
}
