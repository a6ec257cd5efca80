// Scripted replies for the live map: 150 hosts with 20 containers each. Host 7 is off, and hosts 90 and 120 miss each other.
// An address of host 3 is in use twice.

import type { AddressPage } from '@hedgerow/node-agent';
import type { Page } from 'playwright-core';
import { emptySnapshot } from '../../packages/node-agent/src/map/history.ts';
import type { MemberRow, Snapshot } from '../../packages/node-agent/src/map/snapshot.ts';

const hosts = Array.from({ length: 150 }, (_, at) => ({
  at,
  member: `K${at}`,
  name: `host-${at}`,
}));
const offHostIndex = 7;
const unreachablePeers: Readonly<Record<number, readonly string[]>> = {
  90: ['K120'],
  120: ['K90'],
};
const hostsPerPage = 16;

function healthOf(at: number): MemberRow['health'] {
  if (at === 0) return 'here';
  if (at === offHostIndex) return 'silent';
  return at < 12 ? 'heard' : 'apart';
}

const start: Snapshot = {
  ...emptySnapshot,
  pools: { default: { prefix: '10.244.0.0/16', blockLength: 26 } },
  members: Object.fromEntries(
    hosts.map(({ at, member, name }) => [
      member,
      { name, health: healthOf(at), address: `192.0.2.${at + 1}`, state: 'ready' },
    ]),
  ),
  pieces: Object.fromEntries(
    hosts.map(({ at, member }) => [
      `default 10.244.${at}.0/24`,
      { owner: member, version: 1, disputed: false },
    ]),
  ),
  duplicates: { '10.244.3.66': { pool: 'default' } },
  pins: {
    K0: { member: 'K0', name: 'host-0', blocks: [{ pool: 'default', prefix: '10.244.0.0/26' }] },
    Koak: {
      member: 'Koak',
      name: 'oak',
      blocks: [{ pool: 'default', prefix: '10.244.9.0/26' }],
      command: 'hedgerow forget oak --now',
    },
  },
};

function pageFrom(first: number): AddressPage {
  const end = first + hostsPerPage;
  const pageHosts = hosts.slice(first, end);
  const running = pageHosts.filter(({ at }) => at !== offHostIndex);
  return {
    addresses: running.flatMap(({ at, ...node }) =>
      Array.from({ length: 20 }, (_, count) => ({
        address: `10.244.${at}.${66 + count}`,
        pool: 'default',
        block: `10.244.${at}.64/26`,
        network: 'pods',
        container: `c${at}-${count}`,
        interface: 'eth0',
        pod: `shop/orders-7c9f8d-${at}x${count}`,
        node,
      })),
    ),
    reachability: running.map(({ at, member }) => ({
      member,
      unreachable: unreachablePeers[at] ?? [],
    })),
    missing: pageHosts
      .filter(({ at }) => at === offHostIndex)
      .map(({ member, name }) => ({ member, name, reason: 'unreachable' })),
    ...(end < hosts.length && { next: `${end}` }),
  };
}

/** Replaces the agent's replies from the next load of the page on. */
export async function serveLargeCluster(page: Page): Promise<void> {
  const historyJson = JSON.stringify({
    start,
    startMs: Date.now(),
    nowMs: Date.now(),
    changes: [],
  });
  // A routed response ends at once, and the page would take that for the end of its agent.
  await page.addInitScript(`globalThis.EventSource = class extends EventTarget {
    constructor() {
      super();
      setInterval(() => this.dispatchEvent(new Event('heartbeat')), 1000);
      setTimeout(() => this.dispatchEvent(new MessageEvent('past', { data: ${JSON.stringify(historyJson)} })));
    }
    close() {}
  }`);
  await page.route('**/v1/cluster/addresses?*', (route) => {
    const cursor = new URL(route.request().url()).searchParams.get('cursor');
    return route.fulfill({ json: pageFrom(Number(cursor)) });
  });
}
