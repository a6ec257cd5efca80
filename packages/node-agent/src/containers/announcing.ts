/** A host's part in the member's announcement. */
import { largeHostRangesLevel } from '@hedgerow/core/internal/membership';
import { hasLargeBlocks } from '@hedgerow/core/internal/pool';
import type { Announcing } from '../member/feature.ts';
import { ownPoolAddresses } from '../member/machine/poolAddresses.ts';
import type { Host } from './host.ts';

/** Announces the host's own addresses inside pools, those of Docker's allocator, and the level that large ranges need. */
export function hostAnnouncing(host: Pick<Host, 'findings' | 'pools'>): Announcing {
  return {
    addressesInPools() {
      const { findings, pools } = host;
      const addresses = [...findings.currentNetwork().addresses, ...findings.usedByDocker];
      return ownPoolAddresses(pools, { addresses });
    },
    level: () => (host.pools.some(hasLargeBlocks) ? largeHostRangesLevel : undefined),
  };
}
