/** Explains why the packet probe got no address in a network that may use only a part of its pool. */

import { hasHostRanges } from '@hedgerow/core/internal/pool';
import type { Facts } from '../../../cli/doctor/facts.ts';
import type { Host } from '../../../cli/system/host.ts';
import { isFullNetwork, poolsWithoutAddress } from '../../../member/wording/conditions.ts';
import { recreationRemedy } from '../../../runtimes/doctor/recreateNetwork.ts';
import type { DockerNetwork } from '../../../runtimes/setup/docker.ts';
import type { PacketFacts, ProbedNetwork } from './types.ts';

/** Undefined if the network is not at fault. The check of the agent then reports the cause. */
export async function explainFullNetwork(
  network: ProbedNetwork,
  facts: Facts,
  host: Host,
): Promise<Pick<PacketFacts, 'repair' | 'fullIn'> | undefined> {
  if (!allocatesFrom(facts, network)) return undefined;
  const pool = facts.pools.find(({ name }) => network.pools.includes(name));
  const repair =
    pool && hasHostRanges(pool)
      ? 'remove some of its containers. If its subnet is no longer the range of this host, "hedgerow up" says how to replace it'
      : `remove some of its containers, or ${await wideningRemedy(network, host)}`;
  return { repair, fullIn: network.pools };
}

function allocatesFrom({ agent: { status }, pools }: Facts, network: ProbedNetwork): boolean {
  if (status?.state !== 'ready') return false;
  const disabled = pools.filter((pool) => pool.disabled).map(({ name }) => name);
  const otherShortages = status.waiting.filter((each) => !isFullNetwork(each));
  const unusable = [...disabled, ...poolsWithoutAddress(otherShortages, status)];
  return !network.pools.some((pool) => unusable.includes(pool));
}

async function wideningRemedy(
  { dockerName, poolPrefix }: ProbedNetwork,
  host: Host,
): Promise<string> {
  if (dockerName !== undefined) {
    const found = await host.callDocker<DockerNetwork>(
      `/networks/${encodeURIComponent(dockerName)}`,
    );
    if (found.ok) return recreationRemedy(host, found.value, poolPrefix);
  }
  return `create the network again on each host with --subnet ${poolPrefix}`;
}
