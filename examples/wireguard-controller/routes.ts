// What the controller does. A peer is one name in Hedgerow: the name is its public key, and the value records its owner.
import { type Ipam, type IpamAllocation, must } from 'hedgerow';
import { HttpError, type Routes } from './http.ts';

interface Peer {
  readonly publicKey: string;
  readonly owner: string | undefined;
  readonly allowedIps: string[];
  readonly revision: number;
}

/** The routes of the HTTP API. */
export function routesOf(ipam: Ipam): Routes {
  const allPeers = async (): Promise<Peer[]> => peersOf(must(await ipam.list()).allocations);
  return {
    'GET /peers': allPeers,
    'GET /peers/KEY': async (key) => onePeer(must(await ipam.lookup(key))),
    'PUT /peers/KEY': async (key, { owner }) =>
      onePeer(must(await ipam.allocate(checkKey(key), { value: ownedBy(owner) }))),
    'PATCH /peers/KEY': async (key, { owner, publicKey, revision }) => {
      const changed = await ipam.update(key, {
        ...(owner !== undefined && { value: ownedBy(owner) }),
        ...(publicKey !== undefined && { name: checkKey(publicKey) }),
        ...(revision !== undefined && { ifRevision: Number(revision) }),
      });
      return onePeer(must(changed));
    },
    'DELETE /peers/KEY': async (key) => void must(await ipam.release(key)),
    'GET /config': async () => (await allPeers()).map(sectionOf).join('\n'),
    'POST /pools': async (_, { pool }) => must(await ipam.setPool(String(pool))),
  };
}

function peersOf(allocations: readonly IpamAllocation[]): Peer[] {
  const peers = new Map<string, Peer>();
  for (const { name, address, value, revision } of allocations) {
    const { owner } = (value ?? {}) as { owner?: string };
    const peer = peers.get(name) ?? { publicKey: name, owner, allowedIps: [], revision };
    peer.allowedIps.push(`${address}/${address.includes(':') ? 128 : 32}`);
    peers.set(name, peer);
  }
  return [...peers.values()];
}

function onePeer(allocations: readonly IpamAllocation[]): Peer {
  const [peer] = peersOf(allocations);
  if (peer === undefined) throw new HttpError(404, 'No peer has this public key.');
  return peer;
}

function sectionOf({ publicKey, allowedIps }: Peer): string {
  return `[Peer]\nPublicKey = ${publicKey}\nAllowedIPs = ${allowedIps.join(', ')}\n`;
}

function checkKey(key: unknown): string {
  if (typeof key === 'string' && /^[A-Za-z0-9+/]{43}=$/.test(key)) return key;
  throw new HttpError(400, 'A public key is 44 characters of Base64, as `wg pubkey` prints it.');
}

function ownedBy(owner: unknown): { owner: string } {
  if (typeof owner === 'string') return { owner };
  throw new HttpError(400, '`owner` must be a string.');
}
