// An agent is dead for an hour. Others reclaim its node's reserve, while its plugin keeps allocating from the open blocks.

import { afterAll, expect, test } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf, callCni } from '../support/cni.ts';
import { createHostCluster, type HostNode, ownersOf } from '../support/hostCluster.ts';
import { requires } from '../support/requires.ts';
import { hedgerow, hedgerowIpam, networkConfig } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { prefixesWithUse } from './registers.ts';

const needs = { root: true, netns: true, binaries: ['ip', hedgerow, hedgerowIpam] };
/** The reclaim delay is shortened from an hour to 3 s. The hold-down keeps its default. */
const hour = ['--reclaim-delay', '3s', '--hold-down', '24h'];

const cleanup = createCleanup();
afterAll(() => cleanup.run());

test.skipIf(requires(needs))("reclaiming a dead agent's reserve causes no duplicate", async () => {
  const { members } = await createHostCluster(cleanup, 3, hour);
  const [first, , dead] = members as [HostNode, HostNode, HostNode];
  const given: string[] = [];
  const add = async ({ node }: HostNode, address = ''): Promise<true> => {
    const config = networkConfig(node.place.runDir, { waitMs: 20_000 });
    const wish = address === '' ? {} : { args: `IP=${address}` };
    const containerId = `c${given.length}`;
    const call = { plugin: hedgerowIpam, verb: 'ADD', config, containerId, ...wish } as const;
    given.push(addressOf(await callCni(call)));
    return true;
  };
  await add(dead);
  // One block runs low with its first container, and the next one opens a moment later: out of the reserve.
  const before = await until(
    'others keep its register, and it opened all that it will',
    async () => {
      const status = await dead.agent.status();
      return (
        status.guardians.reachable >= 2 && prefixesWithUse(status, 'committed').length > 1 && status
      );
    },
  );
  const reserve = prefixesWithUse(before, 'reserve');
  await dead.agent.kill();
  const map = await until('its reserve belongs to others', async () => {
    const now = await first.agent.map();
    return !reserve.some((prefix) => ownersOf(now, prefix).includes(dead.id)) && now;
  });
  for (const prefix of reserve) {
    const heir = members.find(({ id }) => ownersOf(map, prefix).includes(id)) as HostNode;
    const address = prefix.replace(/(\d+)\/.*/, (_, last) => String(Number(last) + 3));
    // Its plugin believes a second longer that the address is the other node's.
    await until(`${heir.name} gives ${address}`, () => add(heir, address));
  }
  for (let count = 0; count < 8; count += 1) await add(dead);
  await dead.start();
  await dead.agent.untilReady();
  // More than it had open.
  for (let count = 0; count < 40; count += 1) await add(dead);
  expect(reserve.length).toBeGreaterThan(0);
  expect(new Set(given).size).toBe(reserve.length + 49);
  const held = members.map(({ agent }) => agent.ask<readonly Held[]>('/v1/addresses'));
  const all = (await Promise.all(held)).flat().map(({ address }) => address);
  expect(all.sort()).toEqual(given.toSorted());
});

interface Held {
  readonly address: string;
}
