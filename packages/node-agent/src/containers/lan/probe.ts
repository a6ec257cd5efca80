/**
 * Finds out which addresses are in use on other machines, without raw sockets. Each address gets empty UDP datagrams. It answers with
 * "port unreachable" or, on a link, to the kernel's ARP or NDP request, which a firewall does not filter.
 *
 * Guarantee: a datagram is sent only if the kernel routes it the expected way, and its TTL ends that way.
 */

import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { runIp } from '../../support/runIp.ts';
import { discardPort, hostNeighbourTable, keyOf, type NeighbourTarget } from './kernel.ts';
import { findArpProxies, findLink, type PoolLink } from './links.ts';
import { maxProbes } from './survey.ts';

/** An address on the link of `device`, or behind the host `via` on that link. */
export interface ProbeTarget extends NeighbourTarget {
  readonly via?: string;
}

/** The number of datagrams for each target, one per second. The kernel gives up on a neighbour after 3 s. */
const datagramsPerTarget = 4;
/** The socket errors which mean that the address is unreachable, and not that the probe failed. */
const unreachableCodes: ReadonlySet<string> = new Set([
  'EHOSTUNREACH',
  'EHOSTDOWN',
  'ENETUNREACH',
  'EACCES',
]);

/** The targets that the kernel routes through their `device` or `via`. Rejects if `ip` cannot run. */
export async function filterCorrectlyRouted(
  targets: readonly ProbeTarget[],
): Promise<readonly ProbeTarget[]> {
  if (targets.length === 0) return [];
  const input = targets.map(({ text }) => `route get ${text}\n`).join('');
  const { stdout, stderr } = await runIp(['-oneline', '-force', '-batch', '-'], input);
  if (stdout === '' && !/unreachable|no route/i.test(stderr))
    throw new Error(`ip route get: ${stderr.trim().split('\n')[0]}`);
  const lines = new Map(stdout.split('\n').map((line) => [line.split(' ')[0], line]));
  return targets.filter(({ text, device, via }) => {
    const route = /(?: via (?:inet6 )?(\S+))? dev (\S+)/.exec(lines.get(text) ?? '');
    return route !== null && route[1] === via && (via !== undefined || route[2] === device);
  });
}

/** The addresses that answer. Takes 4 s for each 256 targets. Rejects if this host cannot send, or cannot read its neighbour table. */
export async function probe(
  targets: readonly ProbeTarget[],
  links: readonly PoolLink[],
  signal: AbortSignal,
): Promise<readonly string[]> {
  const answered: string[] = [];
  for (let at = 0; at < targets.length; at += maxProbes) {
    const batch = targets.slice(at, at + maxProbes);
    const onLink = batch.filter(({ via }) => via === undefined);
    const readResolved =
      onLink.length === 0 ? undefined : await beginNeighbourProbes(onLink, links);
    answered.push(...(await sendUdpProbes(batch, signal)), ...((await readResolved?.()) ?? []));
  }
  return answered;
}

/**
 * Makes the kernel probe its cached entries again. Returns a function that lists the targets that have answered since,
 * ignoring ARP proxies.
 */
async function beginNeighbourProbes(
  targets: readonly NeighbourTarget[],
  links: readonly PoolLink[],
): Promise<() => Promise<readonly string[]>> {
  const keys = new Set(targets.map(keyOf));
  const cached = (await hostNeighbourTable.table()).filter(
    (entry) => keys.has(keyOf(entry)) && entry.state !== 'static',
  );
  const isFresh = cached.length === 0 || (await hostNeighbourTable.reconfirm(cached));
  const usedLinks = links.filter((link) => targets.some((target) => findLink([link], target)));
  hostNeighbourTable.resolve(
    await filterCorrectlyRouted(usedLinks.flatMap(({ sampleTargets }) => sampleTargets)),
  );
  return async () => {
    const entries = new Map(
      (await hostNeighbourTable.table()).map((entry) => [keyOf(entry), entry]),
    );
    const proxies = new Set(
      usedLinks.flatMap((link) => findArpProxies(link, entries)).map(({ mac }) => mac),
    );
    return [...entries.values()]
      .filter((entry) => keys.has(keyOf(entry)) && !proxies.has(entry.mac))
      .filter(({ state }) => state === 'reachable' || (state === 'cached' && !isFresh))
      .map(({ text }) => text);
  };
}

/** Sends UDP probes to the targets. Each has its own socket, because only a connected socket receives ICMP errors. */
async function sendUdpProbes(
  targets: readonly ProbeTarget[],
  signal: AbortSignal,
): Promise<Set<string>> {
  const answered = new Set<string>();
  const sockets = new Map<Socket, (error: NodeJS.ErrnoException | null) => void>();
  let failure: Error | undefined;
  try {
    for (const { text, address, via } of targets) {
      const socket = createSocket(`udp${address.family}`);
      const onResult = (error: NodeJS.ErrnoException | null): void => {
        if (error?.code === 'ECONNREFUSED') answered.add(text);
        else if (error && !unreachableCodes.has(error.code ?? ''))
          failure ??= new Error(`cannot send to ${text}: ${error.code}`);
      };
      sockets.set(socket, onResult);
      socket.on('error', onResult).on('message', () => answered.add(text));
      socket.connect(discardPort, text);
      await once(socket, 'connect');
      socket.setTTL(via === undefined ? 1 : 2);
    }
    for (let count = 0; count < datagramsPerTarget && failure === undefined; count++) {
      for (const [socket, onResult] of sockets) socket.send('', onResult);
      await sleep(1_000, undefined, { signal });
    }
  } finally {
    for (const socket of sockets.keys()) socket.close();
  }
  if (failure !== undefined) throw failure;
  return answered;
}
