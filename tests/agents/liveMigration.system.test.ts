// KubeVirt's live migration, replayed with real agents and the real plugin: the calls of its launcher pods, in their order.

import type { Status } from '@hedgerow/node-agent';
import { afterEach, expect, it } from 'vitest';
import type { AgentProcess } from '../support/agentProcess.ts';
import { createCleanup } from '../support/cleanup.ts';
import { type CniAnswer, callCni } from '../support/cni.ts';
import { callPod } from '../support/namedPods.ts';
import { createNodes, formCluster, untilGuarded } from '../support/processCluster.ts';
import { networkConfig, type TestNode, thisBuild } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

const four = 'four=10.78.0.0/28,block=32,sticky=1d';
const six = 'six=fd00:78::/124,block=128,sticky=1d';
const launcher = (suffix: string): string => `virt-launcher-db-${suffix}`;
const [first, second, third] = [launcher('x7k2p'), launcher('9wz4q'), launcher('bb5cd')];

/** The nodes of one cluster, the first its founder. */
class Hosts {
  readonly agents = new Map<TestNode, AgentProcess>();
  readonly pools: readonly string[];

  constructor(pools: readonly string[]) {
    this.pools = pools;
  }

  async start(node: TestNode): Promise<void> {
    await this.agents.get(node)?.stop();
    const agent = node.start('--heartbeat=1s');
    this.agents.set(node, agent);
    await agent.untilReady();
  }

  add(node: TestNode, pod: string, waitMs = 30_000, more: object = {}): Promise<CniAnswer> {
    return callPod(node, 'ADD', pod, { pools: this.pools, waitMs, ...more });
  }

  async del(node: TestNode, pod: string): Promise<void> {
    expect((await callPod(node, 'DEL', pod, { pools: this.pools })).ok).toBe(true);
  }

  /** The pod gets no address, and is soon told this reason. */
  untilRefused(node: TestNode, pod: string, says: string): Promise<unknown> {
    return until(`the ADD is refused with "${says}"`, async () => {
      const { ok, answer } = await this.add(node, pod, 600);
      if (ok) throw new Error(`${pod} got ${JSON.stringify(answer)}`);
      return answer?.code === 11 && JSON.stringify(answer).includes(says);
    });
  }

  async handovers(): Promise<readonly string[]> {
    const all = await Promise.all([...this.agents.values()].map((agent) => agent.status()));
    return all.flatMap(({ waiting }) =>
      waiting.flatMap(({ code, cause }) => (code === 'handover' ? `${cause}` : [])),
    );
  }

  /** This node owns the addresses, and no handover is left. */
  untilOwned(node: TestNode, addresses: readonly string[]): Promise<unknown> {
    return until(`${node.place.name} owns ${addresses}`, async () => {
      const { pools } = await node.ask<Status>('/v1/status');
      const open = pools.flatMap(({ holdings }) =>
        holdings.filter(({ use }) => use === 'committed'),
      );
      const has = (address: string) => open.some(({ prefix }) => prefix.startsWith(`${address}/`));
      return addresses.every(has) && (await this.handovers()).length === 0;
    });
  }
}

function addressesOf({ answer }: CniAnswer): readonly string[] {
  expect(answer, JSON.stringify(answer)).toHaveProperty('ips');
  const { ips } = answer as { ips: readonly { address: string }[] };
  return ips.map(({ address }) => address.replace(/\/.*/, ''));
}

/** On the network `pods`, as Multus passes a pod's `ips`. */
function addRequested(
  node: TestNode,
  pod: string,
  address: string,
  waitMs: number,
): Promise<CniAnswer> {
  const args = `IgnoreUnknown=true;K8S_POD_NAMESPACE=lab;K8S_POD_NAME=${pod};IP=${address}`;
  const config = networkConfig(node.place.runDir, { pool: 'four', waitMs });
  return callCni({ plugin: thisBuild.hedgerowIpam, verb: 'ADD', containerId: pod, args, config });
}

function untilNamed(node: TestNode, addresses: readonly string[]): Promise<unknown> {
  return until(`${node.place.name} knows the VM`, async () => {
    const shown = addresses.map((address) =>
      node.json<{ keptFor?: string }>('addr', 'show', address),
    );
    return (await Promise.all(shown)).every(({ keptFor }) => keptFor !== undefined);
  });
}

it('a live migration hands over both addresses of a VM across agent restarts, and a failed one is cancelled', {
  timeout: 300_000,
}, async () => {
  const [alder, birch, cedar] = await createNodes(cleanup, ['alder', 'birch', 'cedar']);
  const hosts = new Hosts(['four', 'six']);
  const pools = [four, six, 'plain=10.78.1.0/24,block=32'];
  await formCluster([alder, birch, cedar], pools, (node) => hosts.start(node), 'at once');
  await untilGuarded(hosts.agents.values());

  const guest = addressesOf(await hosts.add(alder, first));
  const [address = ''] = guest;
  expect(guest).toHaveLength(2);
  await untilNamed(birch, guest);
  expect(addressesOf(await hosts.add(birch, second))).toEqual(guest);
  await hosts.untilRefused(cedar, third, 'an earlier migration of this VM has not ended');
  await hosts.untilRefused(alder, third, 'on this host still uses it');
  expect(await birch.json('addr', 'ls')).toMatchObject(guest.map((address) => ({ address })));

  // The pending handover outlives both agents, the first pod and the name.
  await hosts.start(alder);
  await hosts.agents.get(birch)?.kill();
  await hosts.del(alder, first);
  await cedar.json('addr', 'drop-name', address);
  for (const node of [alder, cedar])
    expect((await addRequested(node, 'web-0', address, 1_000)).answer).toMatchObject({
      msg: expect.stringContaining(address),
    });
  await hosts.start(birch);
  await hosts.untilOwned(birch, guest);
  expect((await birch.json<Status>('status')).alarms).toEqual([]);

  await untilNamed(cedar, guest);
  expect(addressesOf(await hosts.add(cedar, third))).toEqual(guest);
  await until('status shows both sides', async () => (await hosts.handovers()).length === 4);
  await hosts.del(cedar, third);
  await hosts.untilOwned(birch, guest);

  // A VM that requests its address migrates in the same way.
  for (const [node, pod] of [
    [cedar, 'virt-launcher-mail-x7k2p'],
    [alder, 'virt-launcher-mail-9wz4q'],
  ] as const)
    expect(addressesOf(await addRequested(node, pod, '10.78.0.13', 30_000))).toEqual([
      '10.78.0.13',
    ]);

  // In another pool, the second pod is refused until the remedy is applied.
  const addPlain = (node: TestNode, pod: string) =>
    hosts.add(node, pod, 30_000, { pools: ['plain'] });
  const plain = addressesOf(await addPlain(alder, 'virt-launcher-dns-x7k2p'));
  const { answer } = await addPlain(birch, 'virt-launcher-dns-9wz4q');
  expect(answer).toMatchObject({ code: 11, msg: expect.stringContaining('runs on host alder') });
  const remedy = /"hedgerow (.*)"/.exec(String(answer?.details))?.[1] ?? '';
  await alder.json(...remedy.split(' '));
  const retried = await until('the migration starts', async () => {
    const added = await addPlain(birch, 'virt-launcher-dns-9wz4q');
    return added.ok && added;
  });
  expect(addressesOf(retried)).toEqual(plain);
});

it('a VM whose address cannot follow it starts on another host only after it has stopped, except behind masquerade', {
  timeout: 300_000,
}, async () => {
  const [alder, birch] = await createNodes(cleanup, ['alder', 'birch']);
  const hosts = new Hosts(['plain']);
  await formCluster([alder, birch], ['plain=10.79.0.0/24,block=28'], (node) => hosts.start(node));
  const cut = `virt-launcher-${'a'.repeat(44)}`;
  for (const pod of [first, `${cut}x7k2p`]) addressesOf(await hosts.add(alder, pod));
  await hosts.untilRefused(birch, second, 'block=32,sticky=1d');
  await hosts.untilRefused(birch, `${cut}9wz4q`, 'shorter name');
  addressesOf(await hosts.add(birch, 'virt-launcher-db-2-x7k2p'));

  const config = networkConfig(birch.place.runDir, { pool: 'plain', waitMs: 30_000 });
  const args = `K8S_POD_NAMESPACE=lab;K8S_POD_NAME=${second}`;
  const plugin = thisBuild.hedgerowIpam;
  addressesOf(
    await callCni({ plugin, verb: 'ADD', containerId: second, ifname: 'eth0', args, config }),
  );

  await hosts.del(alder, first);
  addressesOf(await hosts.add(birch, second));
  await hosts.agents.get(alder)?.stop();
  await hosts.untilRefused(alder, third, 'stopped or still starting');
});

it('a migrating VM gets no second address on a target that was off, or on a renamed network', {
  timeout: 300_000,
}, async () => {
  const [alder, birch] = await createNodes(cleanup, ['alder', 'birch']);
  const hosts = new Hosts(['four']);
  await formCluster([alder, birch], [four], (node) => hosts.start(node));
  const addOn = (name: string, node: TestNode, pod: string): Promise<CniAnswer> => {
    const args = `K8S_POD_NAMESPACE=lab;K8S_POD_NAME=${pod}`;
    const config = { ...networkConfig(node.place.runDir, { pool: 'four', waitMs: 30_000 }), name };
    return callCni({ plugin: thisBuild.hedgerowIpam, verb: 'ADD', containerId: pod, args, config });
  };
  addressesOf(await hosts.add(birch, 'web-0'));
  await hosts.del(birch, 'web-0');
  await hosts.agents.get(birch)?.kill();

  const front = addressesOf(await addOn('front', alder, first));
  const back = addressesOf(await addOn('back', alder, first));
  expect((await addOn('front', birch, second)).answer?.msg).toContain('stopped or still starting');
  birch.start();
  await until('the second pod starts', async () => {
    const added = await addOn('front', birch, second);
    if (added.ok) expect(addressesOf(added)).toEqual(front);
    return added.ok;
  });
  expect((await addOn('renamed', birch, second)).answer?.msg).toContain('of network back');
  expect(addressesOf(await addOn('back', birch, second))).toEqual(back);
});
