/**
 * Finds out whether packets of a given size reach an address. It uses pings if the host has a program for them. Otherwise it sends UDP to
 * a closed port, as traceroute does, and the target's "port unreachable" is the answer.
 */
import type { Result } from '@hedgerow/core';
import { familyOf } from '../../../support/addresses.ts';
import type { Origin } from './namespace.ts';

/** Resolves to true if a packet of this size is answered. All sizes are in bytes, and include the IP header. */
export type Echo = (size: number) => Promise<boolean>;

const smallSize = 100;
const headerSize = { 4: 28, 6: 48 } as const;
const traceroutePort = 33434;

/**
 * How many UDP packets to try. They must span over a second, because Linux sends one ICMP error a second to an address.
 */
const udpAttempts = 3;
const udpWaitMs = 600;

/**
 * Finds a way to get answers from an address, by trying a small ping and a UDP packet. `ping` is the host's ping
 * command, if it has one.
 */
export async function findEcho(
  origin: Origin,
  address: string,
  ping: readonly string[] | undefined,
): Promise<Echo | undefined> {
  const methods = [...(ping ? [byPing(origin, address, ping)] : []), byUdp(origin, address)];
  for (const echo of methods) if (await echo(smallSize)) return echo;
  return undefined;
}

function byPing(origin: Origin, address: string, ping: readonly string[]): Echo {
  return async (size) => {
    const payload = size - headerSize[familyOf(address)];
    const command = [...ping, '-c', '1', '-W', '1', '-s', `${payload}`, address];
    return (await origin.exec(command)).ok || (await origin.exec(command)).ok;
  };
}

function byUdp(origin: Origin, address: string): Echo {
  const family = familyOf(address);
  return async (size) => {
    const datagram = {
      address,
      port: traceroutePort,
      bytes: size - headerSize[family],
      waitMs: udpWaitMs,
    };
    for (let attempt = 0; attempt < udpAttempts; attempt++)
      if (await origin.isRefused(datagram)) return true;
    return false;
  };
}

/**
 * Makes the packet probe's namespace accept "port unreachable" only from the target itself, because a REJECT rule on
 * the way sends the same message.
 */
export function ignoreRejections(
  namespace: Origin,
  targets: readonly string[],
): Promise<Result<string>> {
  const rules = targets.map((target) => {
    const [ip, icmp] = familyOf(target) === 4 ? ['ip', 'icmp'] : ['ip6', 'icmpv6'];
    return `${icmp} code port-unreachable ct original ${ip} daddr ${target} ${ip} saddr != ${target} drop;`;
  });
  const chain = `chain input { type filter hook input priority 0; ${rules.join(' ')} };`;
  return namespace.exec(['nft', `table inet probe { ${chain} }`]);
}

/**
 * Finds the largest packet size that arrives. Undefined if `fullSize` arrives, or if losses do not depend on the size.
 */
export async function sizeLimit(echo: Echo, fullSize: number): Promise<number | undefined> {
  if (await echo(fullSize)) return undefined;
  let [arrives, isLost] = [smallSize, fullSize];
  while (isLost - arrives > 1) {
    const size = Math.floor((arrives + isLost) / 2);
    if (await echo(size)) arrives = size;
    else isLost = size;
  }
  const isRepeatable = !(await echo(fullSize)) && (await echo(arrives));
  return isRepeatable ? arrives : undefined;
}
