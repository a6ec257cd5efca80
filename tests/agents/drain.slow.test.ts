// Three real agents drain down to one, and grow back to three. The tests build on each other.

import { randomUUID } from 'node:crypto';
import { type Agent, type AgentOptions, must } from '@hedgerow/node-agent';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import {
  embedCluster,
  fastTuning,
  joinAndStart,
  quickOptions,
  start,
} from '../support/embedded.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
const home = createHome(cleanup);
const optionsOf = (name: string): AgentOptions => ({
  ...quickOptions(home, name),
  tuning: { ...fastTuning, heartbeatMs: 2_000, reserveBlocks: 1 },
});
const waitMs = 60_000;
const cooldownMs = 4_000;
let alder: Agent;
let birch: Agent;
let cedar: Agent;

const ids = (agents: readonly Agent[]): string[] => agents.map(({ member }) => member);
const ownedBy = ({ member }: Agent): string[] =>
  must(alder.aboutForget(member)).owned.map(({ pool }) => pool);
const add = async (agent: Agent, pool: string, attachment: string) =>
  must(await agent.allocate({ pool, attachment, waitMs }));
const join = (name: string): Promise<Agent> =>
  joinAndStart(cleanup, optionsOf(name), must(alder.createToken()));

function order(draining: readonly Agent[], deleted: readonly Agent[] = []): void {
  must(alder.orderDrains({ draining: ids(draining), deleted: ids(deleted) }));
}

async function untilGuardians(count: number, agents: readonly Agent[]): Promise<void> {
  await until(`all have ${count} guardians and voters`, () =>
    agents.every((agent) => {
      const { guardians, sharedNames } = agent.status();
      return guardians.members.length === count && sharedNames?.voters.length === count;
    }),
  );
}

beforeAll(async () => {
  const pools = [
    'pods=10.62.0.0/20,block=26,cooldown=0s',
    `single=10.63.0.0/28,block=32,range=10.63.0.5-10.63.0.5,cooldown=${cooldownMs / 1000}s`,
    'devices=10.64.0.0/24,durable=only',
  ];
  [alder, birch, cedar] = await embedCluster(
    cleanup,
    ['alder', 'birch', 'cedar'],
    pools,
    optionsOf,
  );
  await untilGuardians(3, [alder, birch, cedar]);
});
afterAll(() => cleanup.run());

test('orderDrains() refuses a caller that is no operator, and a value that is not a list of member ids', () => {
  expect(birch.orderDrains({ draining: [], deleted: [] })).toMatchObject({
    error: { code: 'not-authority' },
  });
  expect(alder.orderDrains({ draining: 'birch' } as never)).toMatchObject({
    error: { code: 'bad-option' },
  });
  expect(must(alder.orderDrains({ draining: ['unknown'], deleted: [] })).draining).toEqual([]);
});

test('a draining node hands over all space, also after a reboot, and still starts containers', async () => {
  order([cedar]);
  await until('cedar owns nothing', () => ownedBy(cedar).length === 0);
  await cedar.stop();
  cedar = await start(cleanup, { ...optionsOf('cedar'), bootId: randomUUID() });
  await cedar.untilReady();
  await add(cedar, 'pods', 'daemon');
  await until('cedar owns one block', () => alder.drains().draining[0]?.owned === 64);
  must(await cedar.allocateDurable({ name: 'gateway', pools: ['pods'], waitMs }));
  must(await cedar.allocateDurable({ name: 'printer', pools: ['devices'], waitMs }));
});

test('an order to drain all nodes drains none', async () => {
  order([alder, birch, cedar]);
  await until('cedar has a reserve again', () => ownedBy(cedar).length > 1);
  await untilGuardians(3, [alder, birch, cedar]);
  await add(alder, 'pods', 'web');
});

test('cordoned nodes stay guardians and voters while three members answer', async () => {
  order([birch, cedar]);
  await untilGuardians(1, [alder, birch, cedar]);
  must(alder.orderDrains({ draining: [], cordoned: ids([birch, cedar]), deleted: [] }));
  await untilGuardians(3, [alder, birch, cedar]);
  await alder.stop();
  must(await birch.allocateDurable({ name: 'camera', pools: ['devices'], waitMs }));
  alder = await start(cleanup, optionsOf('alder'));
  await alder.untilReady();
  await cedar.stop();
  await untilGuardians(1, [alder, birch]);
  cedar = await start(cleanup, optionsOf('cedar'));
  await untilGuardians(3, [alder, birch, cedar]);
});

test('the last undrained node becomes the only guardian and voter, and reuses a drained address after its cooldown', async () => {
  await add(birch, 'single', 'database');
  order([birch, cedar]);
  await untilGuardians(1, [alder, birch, cedar]);
  await until('cedar owns one block', () => ownedBy(cedar).length === 1);
  const releasedMs = Date.now();
  must(birch.release({ attachment: 'database' }));
  await until('birch owns nothing', () => ownedBy(birch).length === 0);
  await Promise.all([birch.stop(), cedar.stop()]);
  await add(alder, 'single', 'database');
  // File times are coarser than the clock.
  expect(Date.now() - releasedMs).toBeGreaterThan(cooldownMs - 50);
});

test('a member that a drain order lists as deleted is forgotten only if it has no open block', async () => {
  order([], [birch, cedar]);
  await until('birch is forgotten', () => must(alder.aboutForget(birch.member)).isGone);
  expect(alder.drains().deleted).toMatchObject([{ name: 'cedar', owned: 64, guards: 0 }]);
});

test('the last node reboots alone, and new nodes join it', async () => {
  await alder.stop();
  alder = await start(cleanup, { ...optionsOf('alder'), bootId: randomUUID() });
  order([], [cedar]);
  await alder.untilReady();
  must(await alder.allocateDurable({ name: 'scanner', pools: ['devices'], waitMs }));
  const joined = [await join('dogwood'), await join('elm')];
  await untilGuardians(3, [alder, ...joined]);
  for (const agent of joined) await add(agent, 'pods', 'web');
  must(alder.forget(cedar.member, { now: true }));
  await until('the block of cedar has returned', () => ownedBy(cedar).length === 0);
  await until('its durable address has an heir', async () =>
    must(await alder.listDurable()).some(({ name }) => name === 'gateway'),
  );
});
