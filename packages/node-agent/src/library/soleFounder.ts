/**
 * Lets at most one of several replicas with `create` and `peers` found a cluster. Each listens on its port before it
 * probes its peers, so of any two, at least one finds the other. The one with the lower random bid founds.
 */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer, type ListenOptions, type Server } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { IpamOptions } from '../contract/ipam.ts';
import { defaultListen, parseAgentAddress } from '../member/transport/agentAddress.ts';
import { socketLookup } from '../member/transport/hostLookup.ts';
import { refuseAborted } from './errors.ts';

/** A peer that accepts no connection within this many milliseconds counts as absent. */
const probeTimeoutMs = 3_000;
/** The pause between two rounds of probes. A founder's port is closed for a moment, while its agent takes it over. */
const probeIntervalMs = 500;
const founderBidPrefix = 'hedgerow-founding ';
/** Sorts before every bid, so that a peer that has a cluster always wins. */
const runningPeerBid = '';

/** Succeeds if this replica may found, and returns the function that frees its port. Codes: `cluster-exists`, `aborted`. */
export async function claimFounding(options: IpamOptions): Promise<Result<() => Promise<void>>> {
  const { peers = [], listen = defaultListen } = options;
  if (peers.length === 0) return ok(async () => {});
  const ownBid = founderBidPrefix + randomUUID();
  const servers = await Promise.all(listen.map((address) => serveFounderBid(address, ownBid)));
  const release = async (): Promise<void> => {
    for (const server of servers) server.close();
  };
  const election = await electFounder(options, ownBid);
  if (election.ok && servers.some(({ listening }) => listening) === listen.length > 0)
    return ok(release);
  await release();
  if (!election.ok) return election;
  return refuse(
    'listen-failed',
    `Cannot listen on ${listen.join(', ')}, so no cluster was founded. Choose a free port of this host with \`listen\`.`,
  );
}

async function electFounder(
  { stateDir, peers = [], signal }: IpamOptions,
  bid: string,
): Promise<Result<void>> {
  let wasAlone = false;
  for (;;) {
    const peerBids = await Promise.all(peers.map((peer) => fetchFounderBid(peer, signal)));
    if (signal?.aborted) return refuseAborted();
    const winner = peers.find((_, at) => (peerBids[at] ?? bid) < bid);
    if (winner !== undefined)
      return refuse(
        'cluster-exists',
        `${stateDir} is empty, but the peer ${winner} already runs. No cluster was founded, because it would allocate the same addresses. Set \`join\` to the result of invite() on that replica, or give all replicas the options \`replicas\` and \`secret\`.`,
      );
    const isAlone = peerBids.every((each) => each === undefined || each === bid);
    if (isAlone && wasAlone) return ok(undefined);
    wasAlone = isAlone;
    await sleep(probeIntervalMs);
  }
}

/** Sends the bid to every caller. The server may fail to listen, as on the IPv6 address of a host without IPv6. */
async function serveFounderBid(address: string, bid: string): Promise<Server> {
  const server = createServer((socket) => {
    socket.on('error', () => {}).end(bid, () => socket.destroy());
  });
  server.listen(listenOptionsOf(address));
  await once(server, 'listening').catch(() => {});
  return server;
}

/** The peer's bid, or undefined if it is absent. Any other listener, such as an agent, counts as `runningPeerBid`. */
async function fetchFounderBid(
  peer: string,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  const firstProbe = await probePeer(peer, signal);
  // A loser that closes its port resets the connections that it has not accepted yet, and would look like an agent.
  return firstProbe.wasReset ? (await probePeer(peer, signal)).found : firstProbe.found;
}

function probePeer(
  peer: string,
  signal: AbortSignal | undefined,
): Promise<{ readonly found: string | undefined; readonly wasReset: boolean }> {
  const socket = connect({
    ...endpointOf(peer),
    lookup: socketLookup,
    timeout: probeTimeoutMs,
    ...(signal && { signal }),
  });
  let peerBid: string | undefined;
  let wasReset = false;
  socket.on('connect', () => {
    peerBid = runningPeerBid;
  });
  socket.setEncoding('utf8').once('data', (text: string) => {
    if (text.startsWith(founderBidPrefix)) peerBid = text;
    socket.destroy();
  });
  socket.on('timeout', () => socket.destroy());
  socket.on('error', ({ code }: NodeJS.ErrnoException) => {
    wasReset = code === 'ECONNRESET';
    if (wasReset) peerBid ??= runningPeerBid;
  });
  return new Promise((resolve) => socket.on('close', () => resolve({ found: peerBid, wasReset })));
}

/** How the agent listens on a multiaddr. */
export function listenOptionsOf(address: string): ListenOptions {
  return { ...endpointOf(address), ipv6Only: address.startsWith('/ip6/'), exclusive: true };
}

function endpointOf(address: string): { readonly host: string | undefined; readonly port: number } {
  const [host, port] = parseAgentAddress(address).getComponents();
  return { host: host?.value, port: Number(port?.value) };
}
