// Export, import, adoption and the choice of pools, on real agents.

import { type Agent, type DurableRequest, must } from '@hedgerow/node-agent';
import { openAllocator } from '@hedgerow/node-agent/allocator';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { runCommand } from '../../packages/node-agent/src/cli/testCli.ts';
import { createCleanup } from '../support/cleanup.ts';
import {
  embedCluster,
  fastTuning,
  foundAndStart,
  joinAndStart,
  quickOptions,
} from '../support/embedded.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
const home = createHome(cleanup);
const waitMs = 60_000;
const refused = (code: string) => ({ error: { code } });
const csv = (...rows: string[]): string => ['name,address,pool', ...rows].join('\n');
afterAll(() => cleanup.run());

async function add(agent: Agent, request: DurableRequest): Promise<string[]> {
  return must(await agent.allocateDurable({ waitMs, ...request })).map(({ address }) => address);
}

describe.each([
  ['ordinary', ''],
  ['shared', ',durable=only'],
])('durable names in %s pools', (kind, property) => {
  const specs = [
    'vpn=10.71.0.0/24,range=10.71.0.10-10.71.0.99,exclude=10.71.0.50',
    'six=fd71::/112',
    'tiny=10.72.0.0/24,range=10.72.0.10-10.72.0.10',
    'spare=10.73.0.0/24',
  ].map((spec) => spec + property);
  let agent: Agent;
  beforeAll(async () => {
    agent = await foundAndStart(cleanup, quickOptions(home, kind), ...specs);
    for (const name of ['laptop', '=1+1', ' a,"b"\n\u202e'])
      await add(agent, { name, pools: ['vpn', 'six'] });
  });

  test('an export restores every name in a new cluster, and can be imported again', async () => {
    const restored = await foundAndStart(cleanup, quickOptions(home, `${kind}-new`), ...specs);
    await restored.untilReady();
    const json = must(await agent.exportDurable());
    const sheet = must(await agent.exportDurable({ format: 'csv' }));
    for (const dryRun of [true, false])
      expect(must(await restored.importDurable(sheet, { dryRun }))).toEqual({
        added: 6,
        unchanged: 0,
        unverified: property === '' ? undefined : true,
      });
    expect(must(await restored.importDurable(json, { complete: true }))).toEqual({
      added: 0,
      unchanged: 6,
    });
    expect(new Set(must(await restored.listDurable()))).toEqual(
      new Set(must(await agent.listDurable())),
    );
    await restored.stop();
  });

  test('an import reports every conflict, and changes nothing', async () => {
    const [taken] = await add(agent, { name: 'laptop', pools: ['vpn'] });
    const before = await agent.exportDurable();
    const rows = [
      [`b,${taken}`, 'belongs to "laptop" already'],
      ['laptop,10.71.0.41', `has ${taken} already`],
      ['c,10.71.0.40/24', 'belongs to "fine" in row 2'],
      ['fine,10.71.0.42', 'has 10.71.0.40 in row 2'],
      ['d,10.71.0.50', 'is excluded'],
      ['e,10.71.0.255', 'is reserved'],
      ['f,10.71.0.200', 'add `adopt`'],
      ['g,192.0.2.1', 'is not in pool'],
      ['h,10.71.0.43,six', 'the row names pool "six"'],
      ['i,junk', 'junk'],
      [',10.71.0.44', '0 bytes'],
    ] as const;
    const conflicts = rows.map(([, text], at) => ({
      row: at + 3,
      message: expect.stringContaining(text),
    }));
    expect(
      await agent.importDurable(csv('fine,10.71.0.40', ...rows.map(([row]) => row))),
    ).toMatchObject({ error: { code: 'conflict', conflicts } });
    expect(
      await agent.importDurable(csv('fine,10.71.0.40'), { dryrun: true } as object),
    ).toMatchObject(refused('bad-option'));
    expect(
      await agent.importDurable(csv('fine,10.71.0.40'), { signal: AbortSignal.abort() }),
    ).toMatchObject(refused('aborted'));
    expect(await agent.exportDurable()).toEqual(before);
  });

  test('`adopt` allows an address outside the ranges, but not an allocated or excluded one', async () => {
    must(await agent.importDurable(csv('printer,10.71.0.200'), { adopt: true }));
    expect(await add(agent, { name: 'printer', pools: ['vpn'] })).toEqual(['10.71.0.200']);
    const adopt = (...requested: string[]) =>
      agent.allocateDurable({ name: 'x', pools: ['vpn'], requested, adopt: true });
    expect(await adopt('10.71.0.200')).toMatchObject(refused('taken'));
    expect(await adopt('10.71.0.50')).toMatchObject(refused('reserved'));
    expect(await adopt()).toMatchObject(refused('bad-option'));
  });

  test("a name gets a fallback pool's address when its pool is full, and keeps that address later", async () => {
    const request = { pools: ['six', 'tiny'], fallbackPools: { tiny: ['spare'] } };
    expect(await add(agent, { ...request, name: 'first' })).toContain('10.72.0.10');
    const second = { ...request, name: 'second' };
    const [one, other] = await Promise.all([add(agent, second), add(agent, second)]);
    expect(one).toEqual([expect.stringMatching(/^fd71:/), expect.stringMatching(/^10\.73\./)]);
    expect(other).toEqual(one);
    must(await agent.releaseDurable({ name: 'first' }));
    expect(await add(agent, second)).toEqual(one);
    expect(await agent.allocateDurable({ ...second, requested: ['10.72.0.10'] })).toMatchObject(
      refused('held'),
    );
  });
});

describe('durable names in pools that also serve containers', () => {
  let alder: Agent;
  beforeAll(async () => {
    alder = await foundAndStart(
      cleanup,
      { ...quickOptions(home, 'alder'), zone: 'east', nodeAddresses: ['10.77.0.9'] },
      'east=10.74.0.0/24,zone=east',
      'west=10.75.0.0/24,zone=west',
      'lan=10.76.0.0/24,block=28',
      'single=10.77.0.0/28,block=32,routes=none',
      'sticky=10.78.0.0/24,range=10.78.0.10-10.78.0.10,sticky=1h',
    );
    await alder.untilReady();
  });

  test("a request that lists pools of several zones gets an address only from the pool of the node's zone", async () => {
    expect(await add(alder, { name: 'vm', pools: ['west', 'east'] })).toEqual([
      expect.stringMatching(/^10\.74\./),
    ]);
    expect(alder.status().pools.find(({ name }) => name === 'east')?.durableAddresses).toBe(1);
    expect(await alder.allocateDurable({ name: 'vm', pools: ['west'] })).toMatchObject(
      refused('outside'),
    );
  });

  test("a durable name gets a fallback pool's free address rather than a container's sticky address", async () => {
    const pods = must(openAllocator({ network: 'pods', runDir: `${home}/alder/run` }));
    must(await pods.allocate({ pools: ['sticky'], attachment: 'db', stickyName: 'db', waitMs }));
    must(pods.release({ attachment: 'db' }));
    expect(
      await add(alder, { name: 'late', pools: ['sticky'], fallbackPools: { sticky: ['east'] } }),
    ).toEqual([expect.stringMatching(/^10\.74\./)]);
  });

  test("`adopt` allows a host's own address, even in a single-address block", async () => {
    const request = { name: 'server', pools: ['single'], requested: ['10.77.0.9'] };
    expect(await alder.allocateDurable(request)).toMatchObject({
      error: { message: expect.stringContaining('add `adopt`') },
    });
    expect(await add(alder, { ...request, adopt: true })).toEqual(request.requested);
  });

  test('an import reports conflicts with the containers of every node, and obtains unused blocks', async () => {
    const birch = await joinAndStart(
      cleanup,
      quickOptions(home, 'birch'),
      must(alder.createToken()),
    );
    must(
      await alder.allocate({ pool: 'lan', attachment: 'web', requested: ['10.76.0.5'], waitMs }),
    );
    must(
      await birch.allocate({ pool: 'lan', attachment: 'db', requested: ['10.76.0.200'], waitMs }),
    );
    const conflicts = ['host alder uses', 'in use by db'].map((text) => ({
      message: expect.stringContaining(text),
    }));
    expect(await birch.importDurable(csv('a,10.76.0.6', 'b,10.76.0.200'))).toMatchObject({
      error: { conflicts },
    });
    expect(must(await birch.importDurable(csv('a,10.76.0.70', 'b,10.76.0.170'))).added).toBe(2);
  });
});

test('after a majority is lost, allocation resumes only once the caller confirms that an import is complete', async () => {
  const optionsOf = (name: string) => ({
    ...quickOptions(`${home}/lost`, name),
    tuning: { ...fastTuning, heartbeatMs: 1_000 },
  });
  const { stateDir, runDir } = optionsOf('oak');
  const pools = ['vpn=10.79.0.0/24,durable=only'];
  const [oak, ...others] = await embedCluster(cleanup, ['oak', 'ash', 'yew'], pools, (name) =>
    name === 'oak' ? { ...optionsOf(name), api: true } : optionsOf(name),
  );
  await until('all three vote', () => oak.status().sharedNames?.voters.length === 3);
  const fixed = csv('printer,10.79.0.200');
  must(await oak.importDurable(fixed));
  await add(oak, { name: 'laptop', pools: ['vpn'] });
  const backup = must(await oak.exportDurable());
  await Promise.all(others.map((each) => each.stop()));
  expect(must(await oak.exportDurable({ allowStale: true }))).toBe(backup);
  const forget = [
    'forget',
    'ash',
    'yew',
    '--unsafe',
    '--yes',
    '--authority-key',
    `${stateDir}/authority.key`,
  ];
  await until('the others are forgotten', async () => {
    const { code, err } = await runCommand(forget, {
      HEDGEROW_STATE: stateDir,
      HEDGEROW_RUN: runDir,
    });
    if (code !== 0) throw new Error(err);
    return true;
  });
  const allocate = () => oak.allocateDurable({ name: 'phone', pools: ['vpn'], waitMs });
  expect(await allocate()).toMatchObject(refused('unverified'));
  must(await oak.importDurable(backup, { dryRun: true }));
  expect(await oak.importDurable(csv('laptop,10.79.0.99'))).toMatchObject(refused('conflict'));
  for (const routine of [fixed, '[]', csv('printer,10.79.0.200', 'printer,10.79.0.200')])
    expect(must(await oak.importDurable(routine)).unverified).toBe(true);
  must(await oak.importDurable(backup));
  must(await oak.importDurable(fixed, { complete: true, dryRun: true }));
  expect(await allocate()).toMatchObject(refused('unverified'));
  must(await oak.importDurable(fixed, { complete: true }));
  expect(must(await allocate())).toHaveLength(1);
});
