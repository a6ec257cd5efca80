/** `routes: wireguard`: the tunnel of `vxlan`, inside WireGuard. Traffic to other members is encrypted or dropped. */
import { isIP } from 'node:net';
import { wireguardSenderFilter } from '../firewall/encryption.ts';
import type { KernelInputs } from '../state.ts';
import { linkLocalOf } from '../tunnel/carrier.ts';
import { macOf, type TunnelSettings, tunnelRouteBuilder } from '../tunnel/device.ts';
import type { WireguardPeer } from '../tunnel/wireguardPeers.ts';
import type { RouteMode } from './mode.ts';
import { peerRouting } from './peerRouting.ts';
import { tunnelSettings } from './vxlan.ts';

/** The route mode with an encrypted tunnel. It needs the same UDP port as `vxlan`. */
export const wireguardMode: RouteMode = {
  name: 'wireguard',
  writesRoutes: true,
  routesToPeers: true,
  hasTunnel: true,
  encrypts: true,
  exportsBlocks: false,
  desired(inputs) {
    const { network, probeRoutes, sessions } = inputs;
    if (sessions === undefined) throw new Error('an encrypted tunnel needs a key');
    const device = { ...tunnelSettings(inputs), key: sessions.key };
    const { family, port } = device;
    const routing = peerRouting(inputs, {
      family,
      route: tunnelRouteBuilder(network, probeRoutes),
    });
    const probed = probedHosts(inputs, device);
    const hosts = [...memberHosts(inputs, device), ...probed];
    const filter = wireguardSenderFilter(inputs, port, addressesOf(hosts), addressesOf(probed));
    // WireGuard ignores a peer with the device's own key.
    const omittedKeys = [sessions.key, ...sessions.expired];
    const writtenPeersByKey = new Map(sessions.written?.map((peer) => [peer.key, peer]));
    const peers = mergeByKey(sessions.isSilenced ? [] : hosts)
      .filter(({ key }) => !omittedKeys.includes(key))
      .map((peer) => ({
        ...peer,
        outdated: outdatedEndpoints(writtenPeersByKey.get(peer.key), peer),
      }));
    return { ...routing, tunnel: { device, filter, peers } };
  },
};

interface PeerHost {
  readonly key: string;
  readonly mac: string;
  readonly endpoint: string | undefined;
  readonly announced?: readonly string[];
}

/** Lists the members that have a key. That includes those without space, so that their first block works at once. */
function memberHosts(
  { members, self, isAdmitted, isGone, chooseHop }: KernelInputs,
  { family, port }: TunnelSettings,
): readonly PeerHost[] {
  return [...members].flatMap(([member, { tunnelKey: key, nodeAddresses }]) => {
    if (key === undefined || member === self || !isAdmitted(member) || isGone(member)) return [];
    const announced = nodeAddresses.filter((address) => isIP(address) === family);
    const host = chooseHop(member, announced);
    return {
      key,
      mac: macOf(member),
      endpoint: host && endpointOf(host, port),
      announced: announced.map((address) => endpointOf(address, port)),
    };
  });
}

/** Lists the former members under a hold-down probe. One behind NAT is reached only at the endpoint that it last used. */
function probedHosts(
  { probeRoutes, sessions }: KernelInputs,
  { port }: TunnelSettings,
): readonly PeerHost[] {
  return probeRoutes.flatMap(({ tunnel }) => {
    if (tunnel?.key === undefined) return [];
    const { key, mac, host } = tunnel;
    return { key, mac, endpoint: sessions?.endpoints.get(key) ?? endpointOf(host, port) };
  });
}

function addressesOf(hosts: readonly PeerHost[]): readonly string[] {
  return [...new Set(hosts.map(({ mac }) => linkLocalOf(mac)))];
}

function endpointOf(host: string, port: number): string {
  return isIP(host) === 6 ? `[${host}]:${port}` : `${host}:${port}`;
}

/** WireGuard has one peer for each key. A member that announces another's key must not displace that member's address. */
function mergeByKey(hosts: readonly PeerHost[]): readonly WireguardPeer[] {
  return [...Map.groupBy(hosts, ({ key }) => key)].map(([key, sameKeyHosts]) => ({
    key,
    allowed: addressesOf(sameKeyHosts)
      .map((address) => `${address}/128`)
      .sort(),
    endpoint: sameKeyHosts.find(({ endpoint }) => endpoint !== undefined)?.endpoint,
    announced: sameKeyHosts.flatMap(({ announced = [] }) => announced),
  }));
}

/**
 * Lists the endpoints that a peer no longer announces, and the one from which the tunnel has moved. WireGuard would
 * keep them until a packet arrives from another, which NAT or a firewall in front of this host prevents.
 */
function outdatedEndpoints(
  before: WireguardPeer | undefined,
  current: WireguardPeer,
): readonly string[] {
  const formerAddresses =
    before?.announced?.filter((each) => !current.announced?.includes(each)) ?? [];
  if (before?.endpoint === undefined || before.endpoint === current.endpoint)
    return formerAddresses;
  return [...formerAddresses, before.endpoint];
}
