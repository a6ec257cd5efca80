// The order of docs/reference/cni.md across two real agents, for the plugin and the library.
import { globSync, readFileSync } from 'node:fs';
import { must } from '@hedgerow/core';
import { openAllocator } from '@hedgerow/node-agent/allocator';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import { callPod } from '../support/namedPods.ts';
import { createNodes, formCluster, startReady } from '../support/processCluster.ts';
import type { TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterAll(() => cleanup.run());

const waitMs = 30_000;
let alder: TestNode;
let birch: TestNode;

/** Each caller has its own first pool of two addresses, and a fallback of one. */
beforeAll(async () => {
  [alder, birch] = await createNodes(cleanup, ['alder', 'birch']);
  const specs = ['plugin', 'library'].flatMap((name, at) => [
    `${name}=10.${at}.0.0/24,range=10.${at}.0.10-10.${at}.0.11,sticky=1d,cooldown=0s`,
    `${name}-spare=10.${at}.1.0/24,range=10.${at}.1.10,sticky=1d,cooldown=0s`,
  ]);
  specs.push('four=10.2.0.0/24,block=32,sticky=1d', 'six=fd00:6::/120,block=128,sticky=1d');
  await formCluster([alder, birch], specs, startReady);
}, 120_000);

interface Caller {
  add(node: TestNode, name: string, network: Readonly<Record<string, unknown>>): Promise<string>;
  del(node: TestNode, name: string, network: Readonly<Record<string, unknown>>): Promise<unknown>;
}

const allocatorOf = ({ place }: TestNode) =>
  must(openAllocator({ runDir: place.runDir, network: 'jobs' }));

const callers: Readonly<Record<string, Caller>> = {
  plugin: {
    add: async (node, name, network) => addressOf(await callPod(node, 'ADD', name, network)),
    del: (node, name, network) => callPod(node, 'DEL', name, network),
  },
  library: {
    async add(node, name, network) {
      const wish = { pools: [], ...network, attachment: name, stickyName: name };
      return must(await allocatorOf(node).allocate(wish))[0]?.address ?? '';
    },
    del: async (node, name) => allocatorOf(node).release({ attachment: name }),
  },
};

it.each(Object.entries(callers))(
  'the %s selects addresses in the documented order',
  async (pool, caller) => {
    const network = { pools: [pool], fallbackPools: { [pool]: [`${pool}-spare`] }, waitMs };
    const del = (node: TestNode, name: string) => caller.del(node, name, network);
    const keptFor = async (node: TestNode, address: string) =>
      (await node.json<{ keptFor?: string }>('addr', 'show', address)).keptFor;
    async function add(node: TestNode, name: string): Promise<string> {
      const address = await caller.add(node, name, network);
      const other = node === alder ? birch : alder;
      await until(`both know ${name}`, async () => (await keptFor(other, address)) !== undefined);
      return address;
    }

    // The founder owns the first pool, whose free addresses are preferred to the fallback.
    const own = await add(birch, 'db-0');
    const second = await caller.add(alder, 'db-0', network);
    expect([own, second].map((address) => address.split('.')[2])).toEqual(['0', '0']);
    expect(await keptFor(alder, second)).toBeUndefined();

    // The fallback is preferred to the address that is kept for db-0.
    await del(birch, 'db-0');
    const spare = await add(birch, 'db-1');
    expect(spare).toMatch(/\.1\.10$/);

    // A name's address in the fallback is preferred to a free one of the first pool.
    await del(alder, 'db-0');
    await del(birch, 'db-1');
    expect(await add(alder, 'db-1')).toBe(spare);
    expect(await add(birch, 'db-2')).toBe(second);

    // Only the kept address is left.
    expect(await add(alder, 'db-3')).toBe(own);
  },
);

it('20 dual-stack names move at once with the default wait, and keep their addresses', async () => {
  const pools = ['four', 'six'];
  const pods = Array.from({ length: 20 }, (_, at) => `web-${at}`);
  const had = await Promise.all(pods.map((pod) => callPod(alder, 'ADD', pod, { pools, waitMs })));
  expect(new Set(had.map(addressOf)).size).toBe(20);
  const { runDir } = birch.place;
  await until('birch knows all names', async () => {
    const lists = globSync(`${runDir}/**/{four,six}/names`).map((path) =>
      readFileSync(path, 'utf8'),
    );
    return lists.join().match(/ used /g)?.length === 40;
  });
  const moves = pods.map(async (pod) => {
    await callPod(alder, 'DEL', pod, { pools });
    return (await callPod(birch, 'ADD', pod, { pools })).answer;
  });
  expect(await Promise.all(moves)).toEqual(had.map(({ answer }) => answer));
}, 120_000);
