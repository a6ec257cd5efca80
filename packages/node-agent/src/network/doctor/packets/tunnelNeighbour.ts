/** Tests the tunnel with ARP or neighbour discovery, which a member answers even if its firewall drops everything else from the tunnel. */
import { ok } from '@hedgerow/core';
import { waitFor } from '../../../cli/agentCalls.ts';
import { firstIpRow, routeTo } from './links.ts';
import { hostNamespace } from './namespace.ts';

interface Neighbour {
  readonly lladdr?: string;
  readonly state?: readonly string[];
}

/** How long to wait for an ARP or NDP answer. The kernel repeats its request once in this time. */
const replyTimeoutMs = 1_500;

/**
 * True if the member's tunnel device, which has `address`, answers ARP or NDP. The test creates a neighbour entry that
 * no route uses, and that expires if this process is killed.
 */
export async function answersInTunnel(device: string, address: string): Promise<boolean> {
  const entryOf = (neighbour: string): Promise<Neighbour | undefined> =>
    firstIpRow(hostNamespace, 'neigh', 'show', neighbour, 'dev', device);
  const { gateway } = (await routeTo(hostNamespace, address)) ?? {};
  const mac = gateway && (await entryOf(gateway))?.lladdr;
  if (!mac) return false;
  const entry = [address, 'dev', device, 'lladdr', mac];
  const probeStarted = await hostNamespace.exec([
    'ip',
    'neigh',
    'replace',
    ...entry,
    'nud',
    'probe',
  ]);
  if (!probeStarted.ok) return false;
  const reachableResult = await waitFor(
    async () => ok((await entryOf(address))?.state?.includes('REACHABLE') === true),
    Boolean,
    replyTimeoutMs,
  );
  await hostNamespace.exec(['ip', 'neigh', 'delete', ...entry]);
  return reachableResult.ok && reachableResult.value;
}
