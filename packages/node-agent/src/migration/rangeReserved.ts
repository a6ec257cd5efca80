/** The addresses of a host's range that need no fence while the host itself has them, because no container gets them. */
import { type Address, contains, prefixOf } from '@hedgerow/core/address';
import { blockOf, reservedReason } from '@hedgerow/core/internal/book';
import { hasHostRanges, type Pool } from '@hedgerow/core/internal/pool';

/** True for a range's gateway, which its bridge has, and for its network address, which flannel's tunnel device has, or its broadcast address. */
export function isReservedByRange(
  { name, prefix, blockLength, subnet }: Pick<Pool, 'name' | 'prefix' | 'blockLength' | 'subnet'>,
  address: Address,
): boolean {
  const layout = { name, prefix: prefixOf(prefix), blockLength, subnet };
  if (!hasHostRanges({ prefix, blockLength, subnet }) || !contains(layout.prefix, address))
    return false;
  return reservedReason(layout, blockOf(layout, address), address) !== undefined;
}
