/** The form in which a caller gets an address, from any kind of pool. */
import { formatAddress } from '@hedgerow/core/address';
import { ipEntry } from '@hedgerow/core/internal/book';
import type { OpenPool } from '@hedgerow/core/internal/claims';
import type { Allocation } from './allocator.ts';

/** Formats an allocated address for the caller. */
export function allocationOf(pool: OpenPool, address: Parameters<typeof ipEntry>[1]): Allocation {
  const { address: cidr, gateway } = ipEntry(pool, address);
  return { address: formatAddress(address), cidr, gateway, pool: pool.name };
}
