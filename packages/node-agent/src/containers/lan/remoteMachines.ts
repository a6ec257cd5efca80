/**
 * Looks for machines in a prefix that this host reaches through its default route, where no local table shows them.
 * Finding none proves nothing: only a sample of addresses is probed, and a firewall may drop the probes.
 */
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type Address,
  contains,
  formatAddress,
  lastAddress,
  type Prefix,
  sizeOf,
} from '@hedgerow/core/address';
import { discardPort } from './kernel.ts';

/** How many addresses at the start of the prefix are probed, and how many of its /24 or /64 subnets. */
const [firstAddressCount, subnetCount] = [10, 16];
/** The first datagram can be lost while a router resolves its neighbour. */
const rounds = 2;
const roundMs = 400;

/** The addresses that routers and servers usually have, the likeliest first, because routers limit their ICMP errors. */
function likelyAddresses(prefix: Prefix, gateway?: Address): readonly Address[] {
  const { family, value } = prefix;
  const subnetSize = family === 4 ? 256n : 2n ** 64n;
  const values = [
    ...(gateway?.family === family ? [gateway.value] : []),
    value + 1n,
    lastAddress(prefix).value - 1n,
    ...Array.from({ length: firstAddressCount }, (_, at) => value + BigInt(at + 1)),
    ...Array.from({ length: subnetCount }, (_, at) => value + BigInt(at) * subnetSize + 1n),
  ];
  return [...new Set(values)]
    .map((each) => ({ family, value: each }))
    .filter((address) => contains(prefix, address));
}

/** An address of the prefix that no machine should have. Only a firewall that rejects the whole prefix answers for it. */
function unusedAddress(prefix: Prefix): Address {
  const { family, value } = prefix;
  return { family, value: family === 4 ? value : value + sizeOf(prefix) / 3n };
}

/** The likely addresses of the prefix that answer an empty UDP datagram with "port unreachable". Takes 0.8 s. */
export async function findRemoteMachines(
  prefix: Prefix,
  gateway?: Address,
): Promise<readonly string[]> {
  const control = formatAddress(unusedAddress(prefix));
  const targets = new Set([control, ...likelyAddresses(prefix, gateway).map(formatAddress)]);
  const answered = new Set<string>();
  const sockets = new Map<Socket, (error: NodeJS.ErrnoException | null) => void>();
  for (const target of targets) {
    const socket = createSocket(`udp${prefix.family}`);
    const onResult = (error: NodeJS.ErrnoException | null): void => {
      if (error?.code === 'ECONNREFUSED') answered.add(target);
    };
    socket.on('error', onResult).connect(discardPort, target);
    // Connecting fails if the host has no route to the address, and so reaches nothing there.
    await once(socket, 'connect').then(
      () => sockets.set(socket, onResult),
      () => socket.close(),
    );
  }
  for (let round = 0; round < rounds && sockets.size > 0 && answered.size === 0; round++) {
    for (const [socket, onResult] of sockets) socket.send('', onResult);
    await sleep(roundMs);
  }
  for (const socket of sockets.keys()) socket.close();
  return answered.has(control) ? [] : [...targets].filter((target) => answered.has(target));
}
