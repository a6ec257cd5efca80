/**
 * Builds the alarm `duplicate`: a container of this node has an address that another machine uses too. An operator must
 * stop the container or that machine, because the agent cannot.
 */

import { contains, overlaps, type Prefix, parseAddress, prefixOf } from '@hedgerow/core/address';
import type { Alarm } from '@hedgerow/core/internal/cluster';
import { alarm } from '@hedgerow/core/internal/diagnostics';
import { announcedAddressesInPool } from '../../member/machine/poolAddresses.ts';
import { hostsInPools } from '../../member/status/localPools.ts';
import type { ForeignMachines } from '../findings.ts';
import type { Host } from '../host.ts';

/**
 * One alarm for each container whose address another machine on the LAN answers for. A single answer is not enough, because the
 * previous container of an address can answer for a moment after its release.
 */
export function foreignConflictAlarms({ machines, reports }: ForeignMachines): readonly Alarm[] {
  const confirmed = new Set(
    machines.filter(({ confirmFromMs }) => confirmFromMs === undefined).map(({ text }) => text),
  );
  return reports.flatMap(({ address, pool, container, mac, device }) => {
    if (container === undefined || !confirmed.has(address)) return [];
    return [alarm('duplicate', 'other-machine', { address, pool, container, mac, device })];
  });
}

/** Addresses of another member's host that lie in a block of this node. */
interface HostInOwnBlock {
  readonly member: string;
  readonly pool: string;
  readonly prefix: Prefix;
}

type Dependencies = Pick<Host, 'pools' | 'env' | 'state' | 'shell' | 'runDirectory'>;

/** One alarm for each container that got the address of a member's host before this agent knew of that host. */
export function hostConflictAlarms(parts: Dependencies): readonly Alarm[] {
  const hosts = hostsInOwnBlocks(parts);
  if (hosts.length === 0) return [];
  const allocationsNearHosts = parts.runDirectory.addresses((_, prefix) =>
    hosts.some((host) => overlaps(host.prefix, prefix)),
  );
  return allocationsNearHosts.flatMap(({ address, pool, pod, container, durable }) => {
    const parsed = parseAddress(address);
    // Skip durable addresses. They are meant for other machines, such as a WireGuard peer, which may be a member.
    if (durable || !parsed.ok) return [];
    const host = hosts.find((each) => each.pool === pool && contains(each.prefix, parsed.value));
    if (host === undefined) return [];
    const args = { address, pool, container: pod ?? container, member: host.member };
    return [alarm('duplicate', 'member-host', args)];
  });
}

function hostsInOwnBlocks({ pools, env, state, shell }: Dependencies): readonly HostInOwnBlock[] {
  const { registers } = env.replica;
  const others = hostsInPools({ pools, env }).filter(
    ([member]) => member !== state.key.member && !registers.isGone(member),
  );
  return pools.flatMap((pool) => {
    const keyPrefix = `${pool.name} `;
    const keys = [...shell.state.blocks.keys()].filter((key) => key.startsWith(keyPrefix));
    const blocks = keys.map((key) => prefixOf(key.slice(keyPrefix.length)));
    return others.flatMap(([member, body]) =>
      announcedAddressesInPool(pool, body)
        .filter((prefix) => blocks.some((block) => overlaps(block, prefix)))
        .map((prefix) => ({ member, pool: pool.name, prefix })),
    );
  });
}
