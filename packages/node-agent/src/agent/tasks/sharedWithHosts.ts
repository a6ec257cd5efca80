/**
 * Says which containers of this node have the address of a member's host. New ones never get it, but these were there
 * before anybody knew of that host; only whoever runs them can end it.
 */
import { contains, overlaps, type Prefix, parseAddress, prefixOf } from '@hedgerow/core/address';
import type { AddressReport } from '../../contract/addresses.ts';
import { toldIn } from '../../host/routes/index.ts';
import { shortId } from '../../support/text.ts';
import { hostsInPools } from '../runtime/hostsInPools.ts';
import type { Parts } from '../runtime/parts.ts';

/** Of a host in a block of this node. */
interface HostHere {
  readonly name: string;
  readonly pool: string;
  readonly prefix: Prefix;
}

/** One sentence for each container. */
export function sharedWithHosts(
  parts: Pick<Parts, 'pools' | 'env' | 'state' | 'shell' | 'runDirectory'>,
): readonly string[] {
  const hosts = hostsHere(parts);
  if (hosts.length === 0) return [];
  const shared = parts.runDirectory.addresses((_, prefix) =>
    hosts.some((host) => overlaps(host.prefix, prefix)),
  );
  return shared.flatMap((held) => {
    const address = parseAddress(held.address);
    const host = hosts.find(
      ({ pool, prefix }) => pool === held.pool && address.ok && contains(prefix, address.value),
    );
    return host === undefined ? [] : [sharedText(held, host)];
  });
}

function hostsHere({
  pools,
  env,
  state,
  shell,
}: Pick<Parts, 'pools' | 'env' | 'state' | 'shell'>): readonly HostHere[] {
  const { registers } = env.replica;
  const others = hostsInPools({ pools, env }).filter(
    ([member]) => member !== state.key.member && !registers.isGone(member),
  );
  return pools.flatMap((pool) => {
    const start = `${pool.name} `;
    const keys = [...shell.state.blocks.keys()].filter((key) => key.startsWith(start));
    const blocks = keys.map((key) => prefixOf(key.slice(start.length)));
    return others.flatMap(([member, body]) =>
      toldIn(pool, body)
        .filter((prefix) => blocks.some((block) => overlaps(block, prefix)))
        .map((prefix) => ({ name: body.name || shortId(member), pool: pool.name, prefix })),
    );
  });
}

function sharedText({ address, pod, container }: AddressReport, { name }: HostHere): string {
  return (
    `${address} is in use twice: by the host ${name}, and by the container ${pod ?? container} of this node, which got it before ` +
    'that host was known. Packets may reach either. Remove and recreate the container to give it ' +
    'another address'
  );
}
