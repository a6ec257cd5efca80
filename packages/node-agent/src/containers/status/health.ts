/** What a host tells other members about its containers, so that `doctor` can probe them. */
import { formatAddress, overlaps, prefixOf } from '@hedgerow/core/address';
import type { HealthFacts } from '../../member/feature.ts';
import { maxHealthItems } from '../../member/status/nodeHealth.ts';
import { validAddresses } from '../../support/addresses.ts';
import { answersTcp } from '../../support/answersTcp.ts';
import { probeNetwork } from '../../support/holderNames.ts';
import type { Host } from '../host.ts';
import { addressLocation } from '../locations.ts';
import { overlapOutage } from './overlapOutage.ts';

/** The health of a host that writes routes. It omits containers that do not answer their own host, because their silence proves nothing. */
export async function routedHostHealth(host: Host): Promise<HealthFacts> {
  const sampled = sampledContainers(host);
  const answers = await Promise.all(
    sampled.slice(0, maxHealthItems).map((each) => answersTcp(each)),
  );
  return {
    hasContainers: sampled.length > 0,
    containers: sampled.filter((_, at) => answers[at]),
    overlap: overlapOutage(host.findings.warnings, host.pools),
  };
}

/** The addresses of two containers from the fullest blocks of each routed pool. */
export function sampledContainers({
  pools,
  shell,
  runDirectory,
}: Pick<Host, 'pools' | 'shell' | 'runDirectory'>): readonly string[] {
  const blocks = [...shell.state.blocks.values()].sort((a, b) => b.used - a.used);
  const containers = pools.flatMap((pool) => {
    if (pool.routes === 'none') return [];
    const fullestBlocks = blocks.filter((block) => block.pool === pool.name).slice(0, 2);
    const allocations = runDirectory.addresses((_, prefix) =>
      fullestBlocks.some((block) => overlaps(prefixOf(block.prefix), prefix)),
    );
    // List only containers, because an address that a program allocated may be on no interface. Docker's containers
    // count although their claims name no network namespace.
    const live = validAddresses(allocations.map(({ address }) => address))
      .slice(0, 64)
      .filter((address) => {
        const holder = runDirectory.holder(addressLocation(pool, address));
        if (holder?.network === probeNetwork) return false;
        return holder?.netnsState === 'present' || holder?.network === 'docker';
      });
    return live.slice(0, 2);
  });
  return containers.map(formatAddress);
}
