/** The warnings about VMs whose addresses cannot follow a live migration. */
import { bitsOf, prefixOf } from '@hedgerow/core/address';
import { isVmLauncher, primaryInterface, stickyNameOf } from '@hedgerow/core/internal/claims';
import { isClusterSticky } from '@hedgerow/core/internal/cluster';
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { ClaimWithNetns } from '../leaks/claimList.ts';

/** Says why the address of a VM's pod cannot follow a live migration. Undefined if it can. */
export function vmMigrationWarning(pool: Pool, pod: string, others = 0): Condition | undefined {
  const args = { pool: pool.name, pod, others };
  if (stickyNameOf(pod) === undefined) return warning('vm-migration', 'long-name', args);
  if (isClusterSticky(pool)) return undefined;
  const bits = bitsOf(prefixOf(pool.prefix).family);
  if (pool.blockLength === bits) return warning('vm-migration', 'not-sticky', args);
  return warning('vm-migration', 'large-blocks', { ...args, bits });
}

/**
 * True for a pod's primary network, unless it is that of Hedgerow's Kubernetes manifests. It may be a default Multus
 * network, whose address the guest keeps, or a pod network with masquerade. So ADD cannot refuse a migration there.
 */
function isUnknownPrimaryNetwork({ network, ifname }: ClaimWithNetns['attachment']): boolean {
  return network !== 'pods' && ifname === primaryInterface;
}

/** Returns one warning for each pool with VMs whose addresses a live migration could duplicate. */
export function vmWarnings(
  pools: readonly Pool[],
  claims: readonly ClaimWithNetns[],
): readonly Condition[] {
  const vmLauncherClaims = claims.filter(
    ({ pod = '', attachment }) => isUnknownPrimaryNetwork(attachment) && isVmLauncher(pod),
  );
  return pools.flatMap((pool) => {
    const pods = vmLauncherClaims
      .flatMap(({ pool: name, pod = '' }) => (name === pool.name ? [pod] : []))
      .filter((pod) => vmMigrationWarning(pool, pod) !== undefined);
    const [first, ...others] = [...new Set(pods)].sort();
    return (first && vmMigrationWarning(pool, first, others.length)) || [];
  });
}
