/** The allocations of a host's containers, for the member's reports on addresses. */
import { contains, sizeNumber } from '@hedgerow/core/address';
import { blockOf, bookPool, reservedReason, usableCount } from '@hedgerow/core/internal/book';
import { type Pool, servesZone } from '@hedgerow/core/internal/pool';
import type { AddressReport } from '../contract/addresses.ts';
import type { LocalAllocations, LocalMachine } from '../member/addresses/localAllocations.ts';
import { localTotals, poolCounts } from './addressTotals.ts';
import { describeAddress, listBlock } from './addressViews.ts';
import type { Host } from './host.ts';
import { scanAddresses } from './leaks/index.ts';
import { addressLocation } from './locations.ts';

/** Reads the allocations from the host's run directory. */
export function hostAllocations(host: Host): LocalAllocations {
  const { findings, runDirectory } = host;
  return {
    machine: {
      findings,
      holderOf: (pool, address) => runDirectory.holder(addressLocation(pool, address)),
      scan,
    },
    list: (filter) => runDirectory.listAddresses(filter),
    describe: (pool, address) => describeAddress(host, pool, address),
    listBlock: (pool, block) => listBlock(host, pool, block),
    listDisallowed: (pool) => listDisallowed(host, pool),
    totals: () => localTotals(host),
    poolCounts: () => poolCounts(host),
  };
}

async function scan(): ReturnType<LocalMachine['scan']> {
  const found = await scanAddresses();
  const addresses = found.addresses.map(({ address, text, path, process }) => ({
    address,
    text,
    namespace: path ?? `process ${process}`,
  }));
  return { addresses, unseen: found.unseen };
}

/** Reads no block that cannot have a disallowed address. */
function listDisallowed({ runDirectory, options }: Host, pool: Pool): readonly AddressReport[] {
  const selectionPool = bookPool(pool);
  return runDirectory.addresses((name, prefix) => {
    if (name !== pool.name) return false;
    if (!contains(selectionPool.prefix, prefix) || !servesZone(pool, options.zone)) return true;
    if (sizeNumber(prefix) > 1) return usableCount(selectionPool, prefix) < sizeNumber(prefix);
    return reservedReason(selectionPool, blockOf(selectionPool, prefix), prefix) !== undefined;
  });
}
