/**
 * Warns of KubeVirt VMs whose address would be duplicated by a live migration. On a secondary network the guest keeps the address of its
 * first pod, and without a handover the end of that pod releases it.
 */
import { bitsOf, prefixOf } from '@hedgerow/core/address';
import { isFollowing } from '@hedgerow/core/internal/names';
import { isLauncher, lastingName } from '@hedgerow/core/internal/podNames';
import type { Pool } from '@hedgerow/core/pool';
import type { NamedClaim } from '../../host/leaks/claimList.ts';

/** KubeVirt's name for the interface on the pod network, where a guest that can migrate has no address of the pod. */
const primaryInterface = 'eth0';

/** One warning for each pool with such VMs. */
export function vmWarnings(
  pools: readonly Pool[],
  claims: readonly NamedClaim[],
): readonly string[] {
  const launchers = claims.filter(
    ({ pod = '', attachment }) => attachment.ifname !== primaryInterface && isLauncher(pod),
  );
  return pools.flatMap((pool) => {
    const pods = launchers
      .flatMap(({ pool: name, pod = '' }) => (name === pool.name ? [pod] : []))
      .filter((pod) => !isFollowing(pool) || lastingName(pod) === undefined);
    const [first, ...others] = [...new Set(pods)].sort();
    if (first === undefined) return [];
    const who =
      others.length === 0
        ? `${first} has an address`
        : `${first} and ${others.length} more have addresses`;
    const risk =
      'a live migration would release it while the guest still uses it, and another pod could get it';
    return [
      `the KubeVirt pod ${who} of pool ${pool.name} on a secondary interface: ${risk}. ${remedyFor(pool)}`,
    ];
  });
}

function remedyFor(pool: Pool): string {
  if (isFollowing(pool))
    return 'Kubernetes cuts the pod name of a VM whose name has more than 42 characters, so the VM cannot be recognized. Give it a shorter name';
  if (pool.blockLength === bitsOf(prefixOf(pool.prefix).family))
    return `Before it migrates, run "hedgerow pool set ${pool.name} sticky=1d"`;
  const block = bitsOf(prefixOf(pool.prefix).family);
  return `Add a sticky pool of single-address blocks with "hedgerow pool add NAME=CIDR,block=${block},sticky=1d", name it in the network, and restart the VM`;
}
