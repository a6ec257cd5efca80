/** Reads a WireGuard device with `wg`, and keeps its peers. Only differences are written, so that sessions survive. */
import { type KernelAccess, notInstalledStatus, outputOf } from '../kernel/access.ts';
import type { Repair } from '../kernel/repair.ts';

/** A peer of the WireGuard device. */
export interface WireguardPeer {
  readonly key: string;
  /** The sorted prefixes that the peer may send from. */
  readonly allowed: readonly string[];
  /** `HOST:PORT`. Without it, the peer must send first. */
  readonly endpoint?: string | undefined;
  /** All endpoints that the peer announces. */
  readonly announced?: readonly string[];
  /** The endpoints that the peer has just left. `endpoint` replaces them even after a handshake. */
  readonly outdated?: readonly string[];
}

/** A peer as the device has it. */
export interface ListedPeer extends WireguardPeer {
  /** The wall-clock time of the last handshake, or 0 if there was none. */
  readonly handshakeMs: number;
  readonly keepalive: string;
}

/** The configuration of a WireGuard device, without its private key. */
interface WireguardDeviceConfig {
  readonly key: string;
  readonly port: number;
  readonly peers: readonly ListedPeer[];
}

/** Keeps the mappings of NAT routers open. Seconds. */
const keepaliveSeconds = '25';

/** Reads a WireGuard device. Rejects if it or `wg` is missing. */
export async function readWireguard(
  kernel: KernelAccess,
  device: string,
): Promise<WireguardDeviceConfig> {
  const output = await kernel.run('wg', ['show', device, 'dump']);
  if (output.status === notInstalledStatus)
    throw new Error('wg is missing: install wireguard-tools');
  const [first = '', ...lines] = outputOf(`wg show ${device}`, output).trim().split('\n');
  const [, key = '', port] = first.split('\t');
  return { key, port: Number(port), peers: lines.map(parsePeer) };
}

function parsePeer(line: string): ListedPeer {
  const [key = '', , endpoint, allowed = '', handshake, , , interval = ''] = line.split('\t');
  return {
    key,
    allowed: allowed.split(',').sort(),
    endpoint: endpoint === '(none)' ? undefined : endpoint,
    handshakeMs: Number(handshake) * 1_000,
    keepalive: interval,
  };
}

/** Plans the repair of the device's peers. Rejects like `readWireguard`. */
export async function planWireguardPeers(
  kernel: KernelAccess,
  device: string,
  wanted: readonly WireguardPeer[],
): Promise<readonly Repair[]> {
  const { peers } = await readWireguard(kernel, device);
  const present = new Map(peers.map((peer) => [peer.key, peer]));
  const keys = new Set(wanted.map(({ key }) => key));
  const clauses = [
    ...peers.filter(({ key }) => !keys.has(key)).map(({ key }) => `peer ${key} remove`),
    ...wanted.flatMap((peer) => peerChange(peer, present.get(peer.key))),
  ];
  if (clauses.length === 0) return [];
  const args = ['set', device, ...clauses.flatMap((clause) => clause.split(' '))];
  return [
    {
      changes: clauses.map((clause) => `wg set ${device} ${clause}`),
      async apply() {
        outputOf('wg set', await kernel.run('wg', args));
      },
    },
  ];
}

function peerChange(
  { key, allowed, endpoint, outdated = [] }: WireguardPeer,
  found: ListedPeer | undefined,
): readonly string[] {
  const settings: string[] = [];
  if (found?.allowed.join() !== allowed.join()) settings.push(`allowed-ips ${allowed.join()}`);
  // After a handshake, WireGuard knows the endpoint better: that of a host behind NAT is not what the host announces.
  const hasLearnedEndpoint = found?.handshakeMs && !outdated.includes(found.endpoint ?? '');
  if (endpoint !== undefined && !hasLearnedEndpoint && found?.endpoint !== endpoint)
    settings.push(`endpoint ${endpoint}`);
  if (found?.keepalive !== keepaliveSeconds)
    settings.push(`persistent-keepalive ${keepaliveSeconds}`);
  return settings.length === 0 ? [] : [`peer ${key} ${settings.join(' ')}`];
}
