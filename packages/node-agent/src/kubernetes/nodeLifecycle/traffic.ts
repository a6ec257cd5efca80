/** Tests from the manager's node whether packets reach the pods of another node. It needs no capability. */
import { createSocket } from 'node:dgram';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeHealth } from '../../contract/status.ts';
import { familyOf } from '../../support/addresses.ts';
import { answersTcp } from '../../support/answersTcp.ts';

/** `filtered`: packets reach the node, but its pods do not answer. `untested`: the node has no address to test. */
export type TrafficResult = 'carried' | 'filtered' | 'dropped' | 'untested';

const traceroutePort = 33434;
const replyTimeoutMs = 1_000;

/** Tests the addresses that a member reports. A host's firewall may admit only the agents' `port`. Never rejects. */
export async function testTraffic(
  { tunnel, containers }: NodeHealth,
  port: number,
): Promise<TrafficResult> {
  if (await anyAnswers(containers)) return 'carried';
  const hasTunnel = (await anyAnswers(tunnel)) || (await anyAnswers(tunnel, port));
  const [container] = containers;
  if (container !== undefined)
    return hasTunnel || (await reachesNextHop(container)) ? 'filtered' : 'dropped';
  if (tunnel.length === 0) return 'untested';
  return hasTunnel ? 'carried' : 'dropped';
}

async function anyAnswers(addresses: readonly string[], port?: number): Promise<boolean> {
  return (await Promise.all(addresses.map((each) => answersTcp(each, port)))).includes(true);
}

/**
 * Sends a packet that expires on the pod's node, which reports that before it applies a NetworkPolicy. Only the kernel's counter
 * shows the report, so a concurrent test can make this true. That turns `dropped` into `filtered`, and never into `carried`.
 */
async function reachesNextHop(address: string): Promise<boolean> {
  const family = familyOf(address);
  const before = ttlExpiredCount(family);
  const socket = createSocket(`udp${family}`).on('error', () => undefined);
  socket.bind(() => {
    socket.setTTL(1);
    socket.send('', traceroutePort, address);
  });
  await sleep(replyTimeoutMs);
  socket.close();
  return ttlExpiredCount(family) > before;
}

/** How many ICMP messages "time exceeded" this host has received. NaN if the kernel does not say. */
function ttlExpiredCount(family: 4 | 6): number {
  try {
    if (family === 6)
      return Number(/Icmp6InTimeExcds\s+(\d+)/.exec(readFileSync('/proc/net/snmp6', 'utf8'))?.[1]);
    const rows = readFileSync('/proc/net/snmp', 'utf8').match(/^Icmp:.*/gm) ?? [];
    const [names = [], values = []] = rows.map((row) => row.split(' '));
    return Number(values[names.indexOf('InTimeExcds')]);
  } catch {
    return Number.NaN;
  }
}
