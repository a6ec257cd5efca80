/** Reads the neighbour table, and makes the kernel resolve addresses. The kernel sends the ARP and NDP packets, so no raw socket is needed. */

import { createSocket } from 'node:dgram';
import { readFileSync } from 'node:fs';
import { type Address, formatAddress, parseAddress } from '@hedgerow/core/address';
import { runIp } from '../../support/runIp.ts';

/** An address on one interface of this host. */
export interface NeighbourTarget {
  /** The address in canonical notation. */
  readonly text: string;
  readonly address: Address;
  readonly device: string;
}

/** An entry of the kernel's neighbour table. Entries without a MAC address (FAILED, INCOMPLETE) are left out. */
export interface NeighbourEntry extends NeighbourTarget {
  readonly mac: string;
  /** `reachable`: the machine answered. `static`: an administrator wrote the entry. `cached`: it may be out of date. */
  readonly state: 'reachable' | 'cached' | 'static';
}

/** Flags in /proc/net/arp: ATF_COM, and ATF_COM with ATF_PERM. The file does not say which entries are reachable. */
const arpStates: Readonly<Record<string, NeighbourEntry['state']>> = {
  '0x2': 'cached',
  '0x6': 'static',
};

const ipNeighbourStates: Readonly<Record<string, NeighbourEntry['state']>> = {
  REACHABLE: 'reachable',
  STALE: 'cached',
  DELAY: 'cached',
  PROBE: 'cached',
  PERMANENT: 'static',
};

/** Parses /proc/net/arp. */
export function parseArp(text: string): readonly NeighbourEntry[] {
  return text.split('\n').flatMap((line) => {
    const [address, , flags = '', mac, , device] = line.split(/\s+/);
    return entryOf(address, device, mac, arpStates[flags]);
  });
}

interface NeighbourRow {
  readonly dst?: string;
  readonly dev?: string;
  readonly lladdr?: string;
  readonly state?: readonly string[];
}

/** Parses the output of `ip -json neighbour show`. Throws if it is not JSON. */
export function parseNeighbours(json: string): readonly NeighbourEntry[] {
  const rows: readonly NeighbourRow[] = json.trim() === '' ? [] : JSON.parse(json);
  return rows.flatMap(({ dst, dev, lladdr, state }) =>
    entryOf(dst, dev, lladdr, ipNeighbourStates[state?.[0] ?? '']),
  );
}

function entryOf(
  text = '',
  device = '',
  mac = '',
  state: NeighbourEntry['state'] | undefined = undefined,
): readonly NeighbourEntry[] {
  if (state === undefined || mac === '') return [];
  const address = parseAddress(text);
  return address.ok ? [{ ...targetOf(address.value, device), mac, state }] : [];
}

/** Pairs an address with an interface of this host. */
export function targetOf(address: Address, device: string): NeighbourTarget {
  return { text: formatAddress(address), address, device };
}

/** Identifies an entry of the neighbour table, in which one address can have an entry for each interface. */
export function keyOf({ text, device }: NeighbourTarget): string {
  return `${text} ${device}`;
}

/** The operations on the kernel's neighbour table that the search for foreign machines needs. */
export interface NeighbourTable {
  /** Reads the IPv4 neighbour table as text, without starting a process. */
  arp(): string;
  /** Reads the neighbour table of both address families, with the state of each entry. */
  table(): Promise<readonly NeighbourEntry[]>;
  /** Makes the kernel probe these existing neighbour entries again immediately. False if that is not permitted. */
  reconfirm(targets: readonly NeighbourTarget[]): Promise<boolean>;
  /** Makes the kernel resolve these addresses by ARP or NDP. It confirms an existing entry only some seconds later. */
  resolve(targets: readonly NeighbourTarget[]): void;
}

/** The port of the discard service (RFC 863), to which probes are sent. */
export const discardPort = 9;
/**
 * The most datagrams to send from one socket. Those to unresolved addresses stay in its buffer, which holds about 256.
 */
const maxDatagramsPerSocket = 64;

/** Accesses the neighbour table in the network namespace of this process. */
export const hostNeighbourTable: NeighbourTable = {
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
    // Errors other than a lack of permission mean that an entry has disappeared meanwhile.
    const { stderr } = await runIp(['-force', '-batch', '-'], lines.join(''));
    return !/not permitted|permission denied/i.test(stderr);
  },
  resolve(targets) {
    for (const family of [4, 6] as const) {
      const all = targets.filter(({ address }) => address.family === family);
      for (let at = 0; at < all.length; at += maxDatagramsPerSocket)
        sendEmptyDatagrams(family, all.slice(at, at + maxDatagramsPerSocket));
    }
  },
};

/** Sends one empty datagram to each target, with a TTL of 1 so that no router forwards it. */
function sendEmptyDatagrams(family: 4 | 6, targets: readonly NeighbourTarget[]): void {
  const socket = createSocket(`udp${family}`).unref();
  let remaining = targets.length;
  socket.once('error', () => socket.close());
  socket.bind(() => {
    socket.setTTL(1);
    for (const { text } of targets) {
      socket.send('', discardPort, text, () => {
        remaining -= 1;
        if (remaining === 0) socket.close();
      });
    }
  });
}
