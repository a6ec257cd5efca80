/**
 * Finds out whether packets of a given size reach an address. It uses pings if the host has a program for them. Otherwise it sends UDP to
 * a closed port, as traceroute does, and the target's "port unreachable" is the answer.
 */
import type { Result } from '@hedgerow/core';
import { familyOf } from '../../../support/addresses.ts';
import type { ProbeOrigin } from './namespace.ts';

/** Resolves to true if a packet of this size is answered. All sizes are in bytes, and include the IP header. */
export type EchoProbe = (size: number) => Promise<boolean>;

const smallPacketBytes = 100;
const headerBytes = { 4: 28, 6: 48 } as const;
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
export async function findEchoProbe(
  origin: ProbeOrigin,
  address: string,
  ping: readonly string[] | undefined,
): Promise<EchoProbe | undefined> {
  const methods = [...(ping ? [pingEcho(origin, address, ping)] : []), udpEcho(origin, address)];
  for (const echo of methods) if (await echo(smallPacketBytes)) return echo;
  return undefined;
}

function pingEcho(origin: ProbeOrigin, address: string, ping: readonly string[]): EchoProbe {
  return async (size) => {
    const payload = size - headerBytes[familyOf(address)];
    const command = [...ping, '-c', '1', '-W', '1', '-s', `${payload}`, address];
    return (await origin.exec(command)).ok || (await origin.exec(command)).ok;
  };
}

function udpEcho(origin: ProbeOrigin, address: string): EchoProbe {
  const family = familyOf(address);
  return async (size) => {
    const datagram = {
      address,
      port: traceroutePort,
      bytes: size - headerBytes[family],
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
export function ignoreFirewallRejects(
  namespace: ProbeOrigin,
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
export async function findMaxPacketSize(
  echo: EchoProbe,
  fullSize: number,
): Promise<number | undefined> {
  if (await echo(fullSize)) return undefined;
  let [deliveredSize, lostSize] = [smallPacketBytes, fullSize];
  while (lostSize - deliveredSize > 1) {
    const size = Math.floor((deliveredSize + lostSize) / 2);
    if (await echo(size)) deliveredSize = size;
    else lostSize = size;
  }
  const isRepeatable = !(await echo(fullSize)) && (await echo(deliveredSize));
  return isRepeatable ? deliveredSize : undefined;
}
