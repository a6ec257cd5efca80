import { ok } from '@hedgerow/core';
import { waiting } from '@hedgerow/core/internal/diagnostics';
import { expect, it } from 'vitest';
import type { Facts } from '../../../cli/doctor/facts.ts';
import type { Host } from '../../../cli/system/host.ts';
import { explainFullNetwork } from './fullNetwork.ts';
import { probedNetworks } from './networks.ts';

const pool = { name: 'back', prefix: '10.80.0.0/15' };
const link = { type: 'bridge', bridge: 'br-a' };
const stored = { name: 'shop', label: 'shop', pools: ['back'], link, ipRanges: ['10.81.0.0/29'] };
const replies: Readonly<Record<string, unknown>> = {
  '/networks/shop': { Name: 'shop', Driver: 'bridge', IPAM: { Driver: 'hedgerow' } },
  '/containers/json': [{ Id: '1' }],
  '/containers/1/json': { Name: '/db', NetworkSettings: { Networks: {} } },
};
const host = {
  exec: async () => ok('iptables'),
  callDocker: async (path: string) => ok(replies[path.replace(/\?.*/, '')]),
} as unknown as Host;

/** A host with no spare block, on which a request for an address has just failed. */
function factsAfterRefusal(isRestricted: boolean): Facts {
  const full = waiting('space', 'full', { pool: 'back', free: 0, isRestricted });
  return {
    pools: [pool],
    cni: { networks: [] },
    runtimes: [{ id: 'docker', name: 'Docker', networks: [stored] }],
    agent: { status: { state: 'ready', pools: [], waiting: [full] } },
  } as unknown as Facts;
}

async function explain(facts: Facts): Promise<unknown> {
  const [network] = probedNetworks(facts);
  return network && explainFullNetwork(network, facts, host);
}

it("the packet probe keeps to a Docker network's --ip-range", () => {
  expect(probedNetworks(factsAfterRefusal(true))).toMatchObject([{ ipRanges: ['10.81.0.0/29'] }]);
});

it('the remedy for a full Docker network has the commands that create it again', async () => {
  expect(await explain(factsAfterRefusal(true))).toMatchObject({
    fullIn: ['back'],
    repair: expect.stringContaining(
      ': docker network disconnect shop db && docker network rm shop && docker network create --ipam-driver hedgerow --subnet 10.80.0.0/15 shop && docker network connect shop db',
    ),
  });
});

it('a network is not blamed if its whole pool is full', async () => {
  expect(await explain(factsAfterRefusal(false))).toBeUndefined();
});
