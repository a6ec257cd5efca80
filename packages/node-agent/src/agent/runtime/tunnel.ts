/** Keeps the tunnel of `routes: vxlan` in step with the membership. */
import { isIP } from 'node:net';
import { formatAddress } from '@hedgerow/core/address';
import { defaultTunnelPort } from '../../contract/routing.ts';
import { hostAddresses } from '../../host/machine/host.ts';
import {
  type Route,
  skipUnchanged,
  syncDevice,
  syncPeers,
  type TunnelSettings,
  throughTunnel,
  tunnelDevice,
  writeFilter,
} from '../../host/routes/index.ts';
import { validAddresses } from '../../support/addresses.ts';
import type { Parts, StoredNode, Tunnel } from './parts.ts';
import { releaseTunnelAddresses, tunnelAddresses } from './tunnelAddresses.ts';

/** `repairMs` is the longest time between two rounds. A burst of rounds with the same inputs reads the kernel once. */
export function createTunnel(node: StoredNode, parts: () => Parts, repairMs: number): Tunnel {
  const { network } = node.state.store.identity;
  const port = node.options.tunnelPort ?? defaultTunnelPort;
  const hops = new Map<string, string>();
  const [device, peers] = [skipUnchanged(repairMs / 6), skipUnchanged(repairMs / 6)];
  let addresses: readonly string[] = [];
  let warning: string | undefined;
  let retry: NodeJS.Timeout | undefined;
  let tries = 0;
  async function protect(hosts: readonly string[]): Promise<void> {
    const failure = await writeFilter(network, port, hosts);
    const before = warning;
    warning =
      failure &&
      `any machine that reaches UDP port ${port} can send packets to containers, because the agent cannot limit the port to members (${failure}). Install nftables, or add the rule that "hedgerow doctor" prints`;
    if (warning !== undefined && warning !== before) node.log.warn({}, warning);
  }
  async function sync(routes: readonly Route[]): Promise<void> {
    const own = await tunnelAddresses(parts());
    clearTimeout(retry);
    tries = own.isComplete || !node.shell.state.booted ? 0 : tries + 1;
    if (tries > 0)
      retry = setTimeout(() => parts().routes?.update(), Math.min(repairMs, 250 * tries)).unref();
    const settings = { ...underlayOf(parts()), network, port, addresses: own.addresses };
    const hosts = sendersOf(node, routes).filter((host) => isIP(host) === settings.family);
    // A host without IPv6 refuses the device's IPv6 address. Its IPv4 peers must be configured even then.
    await device([settings, hosts], async () => {
      await syncDevice(settings, () => protect(hosts));
      addresses = own.addresses;
    }).catch(async (error) => {
      await syncPeers(network, routes).catch(() => undefined);
      throw error;
    });
    releaseTunnelAddresses(parts(), addresses);
    await peers([settings, routes], () => syncPeers(network, routes));
    const used = new Set(routes.map(({ via }) => via));
    for (const hop of hops.keys()) if (!used.has(hop)) hops.delete(hop);
  }
  return {
    family: () => underlayOf(parts()).family,
    route: throughTunnel(network, hops),
    sync,
    status: () => ({ device: tunnelDevice(network), port, addresses, ...(warning && { warning }) }),
  };
}

function underlayOf({
  options,
  pools,
  state,
}: Parts): Omit<TunnelSettings, 'network' | 'port' | 'addresses'> {
  const [given, found] = [options.nodeAddresses ?? [], hostAddresses(pools)];
  const families = (given.length > 0 ? given : found).map(isIP);
  const family = families.includes(6) && !families.includes(4) ? 6 : 4;
  const sources = given.filter((address) => isIP(address) === family);
  const source = sources.length === 1 ? sources[0] : undefined;
  const hosts = [...sources, ...found];
  return { self: state.key.member, mtu: options.tunnelMtu, family, hosts, source };
}

/** The addresses that other members announce, and those of former members that a hold-down probe is waiting for. */
function sendersOf({ env, state }: StoredNode, routes: readonly Route[]): readonly string[] {
  const { members, admissions, registers } = env.replica;
  const announced = [...members.values()].flatMap(({ member, nodeAddresses, dial }) =>
    member !== state.key.member && admissions.isAdmitted(member) && !registers.isGone(member)
      ? [...nodeAddresses, ...dial.map((address) => address.split('/')[2] ?? '')]
      : [],
  );
  const all = [...announced, ...routes.flatMap(({ tunnel }) => tunnel?.host ?? [])];
  return validAddresses([...new Set(all)]).map(formatAddress);
}
