/** Reads the neighbour table, and makes the kernel resolve addresses. The kernel sends the ARP and NDP packets, so no raw socket is needed. */
import { createSocket } from 'node:dgram';
import { readFileSync } from 'node:fs';
import { runIp } from '../routes/index.ts';
import { type Entry, parseNeighbours, type Target } from './table.ts';

/** What a survey needs from the host. */
export interface Kernel {
  /** The IPv4 table as text, without starting a process. */
  arp(): string;
  /** The table of both families, with states. */
  table(): Promise<readonly Entry[]>;
  /** Asks the machines of existing entries again, at once. False if that is not permitted. */
  reconfirm(targets: readonly Target[]): Promise<boolean>;
  /** Starts the resolution of addresses that have no entry. An existing entry is confirmed some seconds later. */
  resolve(targets: readonly Target[]): void;
}

/** RFC 863. */
const discardPort = 9;
/** Datagrams to unresolved addresses stay in the socket's send buffer, which holds about 256. */
const perSocket = 64;

/** The network namespace of this process. */
export const hostKernel: Kernel = {
  arp: () => readFileSync('/proc/self/net/arp', 'utf8'),
  async table() {
    const { status, stdout, stderr } = await runIp(['-json', 'neighbour', 'show'], '');
    if (status !== 0) throw new Error(`ip neighbour show: ${stderr.trim()}`);
    return parseNeighbours(stdout);
  },
  async reconfirm(targets) {
    const lines = targets.map(
      ({ text, device }) => `neighbour change ${text} dev ${device} nud probe\n`,
    );
    // Other errors mean that an entry has gone in the meantime.
    const { stderr } = await runIp(['-force', '-batch', '-'], lines.join(''));
    return !/not permitted|permission denied/i.test(stderr);
  },
  resolve(targets) {
    for (const family of [4, 6] as const) {
      const all = targets.filter(({ address }) => address.family === family);
      for (let at = 0; at < all.length; at += perSocket)
        send(family, all.slice(at, at + perSocket));
    }
  },
};

/** One empty datagram to each, which no router forwards. */
function send(family: 4 | 6, targets: readonly Target[]): void {
  const socket = createSocket(`udp${family}`).unref();
  let left = targets.length;
  socket.once('error', () => socket.close());
  socket.bind(() => {
    socket.setTTL(1);
    for (const { text } of targets) {
      socket.send('', discardPort, text, () => {
        left -= 1;
        if (left === 0) socket.close();
      });
    }
  });
}
