/**
 * Tells the neighbours on a bridge that an IPv4 address has a new MAC address. Otherwise they would send to the old one
 * until their ARP entries expire, which takes up to a minute.
 *
 * The agent cannot send ARP in a container's name. So it corrects the host's own entry, and sends the container a
 * datagram. To refuse that, the container broadcasts an ARP request for the host, from which its neighbours learn.
 */
import { createSocket } from 'node:dgram';
import { setTimeout as sleep } from 'node:timers/promises';
import { runProgram } from '../../support/programs.ts';

const discardPort = 9;
/** The pauses before each datagram, in milliseconds. The container's interface may not be up yet. */
const datagramDelaysMs = [0, 500, 1_000, 2_000, 4_000];

/** Does nothing unless the address is on a bridge of this host. Ignores failures, which only delay the neighbours. */
export async function announceMac(
  address: string,
  mac: string,
  stopSignal: AbortSignal,
): Promise<void> {
  if (stopSignal.aborted) return;
  const device = /^\S+ dev (\S+)/.exec(await ip('route', 'get', address))?.[1];
  if (device === undefined) return;
  if (!(await ip('-oneline', 'link', 'show', 'type', 'bridge')).includes(`: ${device}: `)) return;
  await ip('neigh', 'replace', address, 'lladdr', mac, 'dev', device, 'nud', 'stale');
  for (const pauseMs of datagramDelaysMs) {
    await sleep(pauseMs, undefined, { ref: false });
    if (stopSignal.aborted) return;
    const socket = createSocket('udp4').on('error', () => socket.close());
    socket.send('', discardPort, address, () => socket.close());
  }
}

async function ip(...args: readonly string[]): Promise<string> {
  return (await runProgram('ip', args, { timeout: 5_000 })).stdout;
}
