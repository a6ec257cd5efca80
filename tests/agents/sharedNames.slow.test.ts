// Pools with durable=only beside other features, on real agents. The tests of each group build on each other.

import { rmSync, statSync, writeFileSync } from 'node:fs';
import {
  encodeEntry,
  signAddition,
  signGiveUp,
  signProperties,
} from '@hedgerow/core/internal/entries';
import { NameLog } from '@hedgerow/core/internal/nameLog';
import {
  type Agent,
  type AgentOptions,
  createAgent,
  type DurableEvent,
  type DurableRequest,
  joinCluster,
  loadAuthority,
  must,
} from '@hedgerow/node-agent';
import { openAllocator } from '@hedgerow/node-agent/allocator';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { SharedNames } from '../../packages/node-agent/src/ipam/names/nameLog.ts';
import { addPool, forceForget } from '../support/authorityActions.ts';
import { generationOf } from '../support/checkpointCluster.ts';
import { createCleanup } from '../support/cleanup.ts';
import {
  embedCluster,
  fastTuning,
  foundAndStart,
  joinAndStart,
  quickOptions,
  start,
} from '../support/embedded.ts';
import { applyFsGroup } from '../support/fsGroup.ts';
import { createHome, createNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
const home = createHome(cleanup);
afterAll(() => cleanup.run());

const refused = (code: string) => ({ error: { code } });
const authorityOf = (name: string) => must(loadAuthority(`${home}/${name}/state/authority.key`));
const votersOf = (agent: Agent) => agent.status().sharedNames?.voters ?? [];

/** The options of a replica without a run directory. */
function replica(name: string): AgentOptions {
  const { runDir: _, ...options } = quickOptions(home, name);
  return { ...options, tuning: { ...fastTuning, heartbeatMs: 1_000 } };
}

function request(agent: Agent, name: string, more: Partial<DurableRequest> = {}) {
  return agent.allocateDurable({ name, pools: ['vpn'], waitMs: 60_000, ...more });
}

async function add(...args: Parameters<typeof request>): Promise<string[]> {
  return must(await request(...args)).map(({ address }) => address);
}

async function lookUp(agent: Agent, name: string): Promise<string[]> {
  const list = await until('a quorum answers', async () => must(await agent.findDurable({ name })));
  return list.allocations.map(({ address }) => address);
}

describe('replicas that serve no containers', () => {
  let alder: Agent;
  let birch: Agent;
  let cedar: Agent;
  let laptop: string[];
  const join = (name: string) => joinAndStart(cleanup, replica(name), must(alder.createToken()));

  function set(change: string): void {
    const authority = authorityOf('alder');
    const plan = must(alder.planPool('vpn', [change], authority.member));
    must(alder.publishMembership([encodeEntry(signProperties(authority, plan.change))]));
  }

  beforeAll(async () => {
    const pools = ['vpn=10.63.0.0/24,durable=only', 'six=fd63::/64,durable=only'];
    [alder, birch, cedar] = await embedCluster(
      cleanup,
      ['alder', 'birch', 'cedar'],
      pools,
      replica,
    );
    await until('all vote', () => votersOf(cedar).length === 3);
  });

  test('a name gets the same addresses on every replica, and no block opens', async () => {
    const all = await Promise.all(
      [alder, birch, cedar].map((agent) => add(agent, 'laptop', { pools: ['vpn', 'six'] })),
    );
    laptop = await lookUp(birch, 'laptop');
    expect(laptop).toHaveLength(2);
    expect(all).toEqual([laptop, laptop, laptop]);
    expect(must(await cedar.showClusterAddress(laptop[0] ?? '')).holder?.pod).toBe('laptop');
    const page = must(await cedar.listClusterAddresses());
    expect(page.addresses).toHaveLength(2);
    expect(page.reachability?.map(({ member }) => member).sort()).toEqual(
      [alder, birch, cedar].map(({ member }) => member).sort(),
    );
    expect(must(await cedar.poolTotals())[0]).toMatchObject({ inUse: '1', free: '251' });
    expect(must(alder.aboutForget('birch')).owned).toEqual([]);
  });

  test('another replica releases a name, and a third reports both changes', async () => {
    const name = 'a b:c\n\0é';
    const seen: DurableEvent[] = [];
    cedar.on('durable', (changes) => seen.push(...changes.filter((each) => each.name === name)));
    const [address] = await add(alder, name);
    expect(await lookUp(cedar, name)).toEqual([address]);
    expect(must(await birch.releaseDurable({ address }))).toMatchObject([{ name }]);
    expect(await lookUp(alder, name)).toEqual([]);
    await until('cedar has reported both', () => seen.length === 2);
    expect(seen.map(({ type }) => type)).toEqual(['allocated', 'released']);
    expect(await add(alder, 'next')).not.toEqual([address]);
  });

  test('bad requests are refused, and change nothing', async () => {
    for (const [code, more] of [
      ['taken', { pools: ['six', 'vpn'], requested: laptop.slice(0, 1) }],
      ['held', { name: 'laptop', requested: ['10.63.0.99'] }],
      ['reserved', { requested: ['10.63.0.1'] }],
      ['outside', { requested: ['10.64.0.9'] }],
      ['no-space', { exclude: ['10.63.0.0/24'] }],
      ['bad-name', { name: '' }],
      ['bad-option', { pools: ['vpn', 'vpn'] }],
      ['unknown-pool', { pools: ['vnp'] }],
      ['aborted', { signal: AbortSignal.abort() }],
    ] as const)
      expect(await request(birch, 'bad', more)).toMatchObject(refused(code));
    expect(await lookUp(birch, 'bad')).toEqual([]);
    expect(await birch.allocate({ pool: 'vpn', attachment: 'pod' })).toMatchObject(
      refused('unknown-pool'),
    );
  });

  test("a pool's `range` restricts new names, but not existing names or addresses requested with `adopt`", async () => {
    set('range=10.63.0.100-10.63.0.200');
    await until('all know', () => [alder, birch, cedar].every((agent) => agent.pools()[0]?.range));
    expect(await add(birch, 'ranged')).toEqual([expect.stringMatching(/\.[12]\d\d$/)]);
    const held = laptop.slice(0, 1);
    expect(await add(birch, 'laptop', { requested: held })).toEqual(held);
    const requested = ['10.63.0.250'];
    expect(await request(birch, 'old', { requested })).toMatchObject(refused('reserved'));
    expect(await add(birch, 'old', { requested, adopt: true })).toEqual(requested);
  });

  test('exclusions, static addresses and a disabled pool apply only to new names', async () => {
    const apply = async (change: string): Promise<void> => {
      const settings = (agent: Agent) => {
        const { exclude, static: area, disabled } = agent.pools()[0] ?? {};
        return JSON.stringify([exclude, area, disabled]);
      };
      const before = settings(alder);
      set(change);
      await until('all know', () =>
        [alder, birch, cedar].every((each) => settings(each) !== before),
      );
    };
    const ranged = await add(birch, 'ranged');
    await apply('exclude=10.63.0.96/27');
    await apply('static=10.63.0.128-10.63.0.159');
    expect(await add(birch, 'automatic')).toEqual(['10.63.0.160']);
    expect(await add(birch, 'fixed', { requested: ['10.63.0.130'] })).toEqual(['10.63.0.130']);
    expect(await request(birch, 'new', { requested: ['10.63.0.120'] })).toMatchObject(
      refused('reserved'),
    );
    await apply('disabled=true');
    expect(await request(birch, 'new')).toMatchObject(refused('no-space'));
    expect(await add(birch, 'ranged', { requested: ranged })).toEqual(ranged);
    expect(must(await birch.releaseDurable({ name: 'fixed' }))).toHaveLength(1);
    await apply('disabled=default');
    expect(() => set('zone=east')).toThrow('durable=only');
  });

  test('names are served across a rotation of the pre-shared key', async () => {
    must(alder.changeKey({}));
    await until('the old key is retired', () => alder.changeKey({ isEnd: true }).ok);
    await cedar.stop();
    cedar = await start(cleanup, { ...replica('cedar'), zone: 'east' });
    expect(await lookUp(cedar, 'laptop')).toEqual(laptop);
  });

  test('a minority refuses changes, marks its lists as stale, and says why', async () => {
    await Promise.all([birch.stop(), cedar.stop()]);
    await until('alder notices', () => alder.status().waiting.some(({ code }) => code === 'names'));
    expect(await request(alder, 'late', { waitMs: 200 })).toMatchObject({
      error: { message: expect.stringMatching(/Unreachable: (birch|cedar)/) },
    });
    const [list, page] = await Promise.all([alder.listDurable(), alder.listClusterAddresses()]);
    expect(must(list)).toContainEqual(expect.objectContaining({ name: 'laptop', stale: true }));
    expect(must(page).missing).toMatchObject([{ stale: true }]);
  });

  test('a replica keeps its names and makes its key private again after Kubernetes applies fsGroup permissions', async () => {
    const { stateDir } = replica('birch');
    applyFsGroup(stateDir);
    birch = await start(cleanup, replica('birch'));
    cedar = await start(cleanup, replica('cedar'));
    expect(await lookUp(birch, 'laptop')).toEqual(laptop);
    expect(statSync(`${stateDir}/key`).mode & 0o777).toBe(0o600);
  });

  test('a forgotten member stops voting', async () => {
    await (await join('elm')).untilReady();
    await until('cedar has four guardians', () => cedar.status().guardians.members.length === 4);
    await cedar.stop();
    await until('cedar is forgotten', () => {
      const { state } = must(alder.aboutForget(cedar.member));
      if (state === 'none' || state === 'refused') alder.forget(cedar.member);
      return state === 'done';
    });
    await until(
      'three vote',
      () => !votersOf(alder).includes(cedar.member) && votersOf(alder).length === 3,
    );
  });

  test('the founder completes its leave although it restarts midway, and the others keep the names', async () => {
    must(alder.leave());
    await alder.stop();
    alder = await start(cleanup, replica('alder'));
    await until('alder has left', () => alder.leaving().state === 'left');
    await alder.stop();
    expect(await lookUp(birch, 'laptop')).toEqual(laptop);
    expect(votersOf(birch)).not.toContain(alder.member);
  });

  test('a replica without a run directory reports a new container pool, and keeps serving names', async () => {
    await addPool(birch, authorityOf('alder'), 'pods=10.65.0.0/20');
    expect(birch.status().waiting).toContainEqual(expect.objectContaining({ cause: 'absent' }));
    expect(await add(birch, 'after')).toHaveLength(1);
  });

  test('a replica that cannot serve a container pool can still restart and leave', async () => {
    for (const options of [
      replica('birch'),
      { ...replica('birch'), runDir: `${home}/birch/run` },
    ]) {
      await birch.stop();
      birch = await start(cleanup, options);
      expect(await lookUp(birch, 'laptop')).toEqual(laptop);
      expect(birch.status().waiting).toContainEqual(expect.objectContaining({ cause: 'absent' }));
    }
    await until('the leave begins', () => birch.leave().ok);
    await until('birch has left', () => birch.leaving().state === 'left');
  });
});

test('the survivor of three replicas recovers by an import, and can then leave at once', async () => {
  const oak = await foundAndStart(
    cleanup,
    replica('oak'),
    'vpn=10.69.0.0/24,durable=only',
    'six=fd69::/64,durable=only',
  );
  await oak.untilReady();
  const ash = await joinAndStart(
    cleanup,
    replica('ash'),
    must(oak.createToken({ role: 'operator' })),
  );
  const yew = await joinAndStart(cleanup, replica('yew'), must(oak.createToken()));
  await until('all vote', () => votersOf(ash).length === 3);
  const phone = await add(ash, 'phone');
  const partial = must(await ash.exportDurable());
  await add(ash, 'tablet', { pools: ['six'] });
  const backup = must(await ash.exportDurable());
  await Promise.all([oak.stop(), yew.stop()]);
  await forceForget(ash, authorityOf('oak'), [oak, yew]);
  must(await ash.importDurable(partial));
  must(await ash.importDurable('[]', { pools: ['vpn'] }));
  expect(await request(ash, 'new')).toMatchObject(refused('unverified'));
  must(await ash.importDurable(backup, { complete: true }));
  expect(await add(ash, 'new')).not.toEqual(phone);
  const ivy = await joinAndStart(cleanup, replica('ivy'), must(ash.createToken()));
  await ivy.untilReady();
  must(ash.leave());
  await until('ash has left', () => ash.leaving().state === 'left');
  await ash.stop();
  expect(await lookUp(ivy, 'phone')).toEqual(phone);
});

test('an heir that never received the name table refuses to allocate new names', async () => {
  const box = await foundAndStart(cleanup, replica('box'), 'vpn=10.71.0.0/24,durable=only');
  await add(box, 'phone');
  const dropping = vi.spyOn(NameLog.prototype, 'receive').mockReturnValue();
  const gum = await joinAndStart(
    cleanup,
    replica('gum'),
    must(box.createToken({ role: 'operator' })),
  );
  await until('gum has announced itself', () => box.members().some(({ name }) => name === 'gum'));
  await until('gum has started', () => !gum.status().waiting.some(({ code }) => code === 'start'));
  await box.stop();
  dropping.mockRestore();
  await forceForget(gum, authorityOf('box'), [box]);
  expect(await request(gum, 'new')).toMatchObject(refused('unverified'));
});

test('a member that never synchronized is told why it cannot force-forget the founder', async () => {
  const may = await foundAndStart(cleanup, replica('may'), 'vpn=10.75.0.0/24,durable=only');
  await add(may, 'phone');
  const token = must(may.createToken({ role: 'operator' }));
  must(await joinCluster({ stateDir: replica('nut').stateDir, token }));
  await may.stop();
  const nut = await start(cleanup, replica('nut'));
  const { member } = may;
  const orders = [signGiveUp(nut.network, authorityOf('may'), { member, heir: nut.member })];
  expect(must(nut.forget(member, { unsafe: { orders } }))).toMatchObject({
    state: 'refused',
    message: expect.stringMatching(/never synchronized.*hedgerow init/),
  });
  expect(await request(nut, 'new', { waitMs: 200 })).toMatchObject(refused('not-ready'));
});

test('a replica with a damaged database rejoins, and gets the names and a vote back', async () => {
  const rowan = await foundAndStart(cleanup, replica('rowan'), 'vpn=10.76.0.0/24,durable=only');
  await rowan.untilReady();
  const token = must(rowan.createToken());
  await joinAndStart(cleanup, replica('sloe'), token);
  const old = await joinAndStart(cleanup, replica('thorn'), token);
  await until('all vote', () => votersOf(old).length === 3);
  const phone = await add(old, 'phone');
  await old.stop();
  const node = await createNode(cleanup, home, 'thorn');
  writeFileSync(`${node.place.stateDir}/hedgerow.db`, 'damaged'.repeat(1000));
  await node.json('rejoin', token, '--wait=50s');
  const thorn = await start(cleanup, replica('thorn'));
  expect(thorn.member).not.toBe(old.member);
  await until('the new member votes', () => votersOf(rowan).includes(thorn.member));
  expect(await lookUp(thorn, 'phone')).toEqual(phone);
  expect(await add(thorn, 'new')).not.toEqual(phone);
});

test('a changed machine id raises an alarm only once the replica serves a container pool', async () => {
  const on = (machine: string) => ({ ...quickOptions(home, 'bay'), machine: { machine } });
  await (await foundAndStart(cleanup, on('first'), 'vpn=10.72.0.0/24,durable=only')).stop();
  const moved = await start(cleanup, on('second'));
  await moved.untilReady();
  await addPool(moved, authorityOf('bay'), 'pods=10.73.0.0/20');
  await moved.stop();
  const copy = await start(cleanup, on('third'));
  expect(JSON.stringify(copy.status().alarms)).toContain('was second and is third');
});

test('names reach a member that joins from a checkpoint, after the founder has left', async () => {
  const options = (name: string): AgentOptions => ({
    ...replica(name),
    tuning: { ...fastTuning, heartbeatMs: 500, checkpointEntries: 1, checkpointMs: 200 },
  });
  const fig = await foundAndStart(cleanup, options('fig'), 'vpn=10.74.0.0/24,durable=only');
  const phone = await add(fig, 'phone');
  const lime = await joinAndStart(
    cleanup,
    options('lime'),
    must(fig.createToken({ role: 'operator' })),
  );
  for (const name of ['palm', 'teak'])
    await joinAndStart(cleanup, options(name), must(fig.createToken()));
  await until('all vote', () => votersOf(lime).length === 4);
  must(fig.leave());
  await until('fig has left', () => fig.leaving().state === 'left');
  await fig.stop();
  await until('there is a checkpoint', () => generationOf(lime) > 0);
  const pine = await joinAndStart(cleanup, options('pine'), must(lime.createToken()));
  await pine.untilReady();
  expect(await lookUp(pine, 'phone')).toEqual(phone);
  expect(await add(pine, 'new')).not.toEqual(phone);
});

describe('a node that also serves containers', () => {
  const options = quickOptions(home, 'fir');
  let fir: Agent;

  beforeAll(async () => {
    fir = await foundAndStart(cleanup, options, 'pods=10.66.0.0/20');
    await fir.untilReady();
    await addPool(fir, authorityOf('fir'), 'vpn=10.67.0.0/30,durable=only');
  });

  test('a name can be in an ordinary and a durable=only pool, but one request cannot mix them', async () => {
    expect(await request(fir, 'vm', { pools: ['pods', 'vpn'] })).toMatchObject(
      refused('bad-option'),
    );
    const both = [...(await add(fir, 'vm')), ...(await add(fir, 'vm', { pools: ['pods'] }))];
    expect(await lookUp(fir, 'vm')).toEqual(both);
    expect(must(await fir.releaseDurable({ name: 'vm' }))).toHaveLength(2);
  });

  test('a full durable=only pool allocates again after it grows', async () => {
    await add(fir, 'first');
    expect(await request(fir, 'second')).toMatchObject(refused('no-space'));
    const authority = authorityOf('fir');
    const { addition } = must(fir.planGrowth('vpn', '10.67.0.0/24', authority.member));
    must(fir.publishMembership([encodeEntry(signAddition(authority, addition))]));
    await until('the pool has room', () => add(fir, 'second'));
  });

  test('concurrent requests with a fallback give a name one address', async () => {
    await addPool(fir, authorityOf('fir'), 'tiny=10.68.0.0/30,durable=only');
    const chain = { pools: ['tiny'], fallbackPools: { tiny: ['vpn'] } };
    const [one, two, again] = await Promise.all(
      ['one', 'two', 'two'].map((name) => add(fir, name, chain)),
    );
    expect(one).toEqual(['10.68.0.2']);
    expect(again).toEqual(two);
    must(await fir.releaseDurable({ name: 'one' }));
    expect(await add(fir, 'two', chain)).toEqual(two);
    expect(must(await fir.releaseDurable({ name: 'two' }))).toMatchObject([{ pool: 'vpn' }]);
  });

  test("a container's request in a durable=only pool is refused with the reason", async () => {
    const allocator = must(openAllocator({ network: 'test', runDir: `${home}/fir/run` }));
    await until('the refusal names the setting', async () => {
      const given = await allocator.allocate({ attachment: 'pod', pools: ['vpn'] });
      return !given.ok && given.error.message.includes('durable=only');
    });
  });

  test("the last member's leave is refused first for its durable names, and then because it is alone", () => {
    expect(fir.leave()).toMatchObject(refused('durable'));
    expect(fir.leave({ releaseDurable: 2 })).toMatchObject(refused('alone'));
  });

  test('names do not depend on the run directory', async () => {
    await fir.stop();
    rmSync(`${home}/fir/run`, { recursive: true });
    fir = await start(cleanup, options);
    expect(await add(fir, 'third')).toHaveLength(1);
  });

  test('the agent refuses a state directory with fsGroup permissions', async () => {
    await fir.stop();
    applyFsGroup(options.stateDir);
    expect(await createAgent(options)).toMatchObject(refused('state-permissions'));
  });
});

test('a stopped agent does not continue its leave, which would write to the closed database', async () => {
  const leave = vi.spyOn(SharedNames.prototype, 'leave');
  cleanup.add('the spy', () => leave.mockRestore());
  const ownHome = createHome(cleanup);
  const teak = await foundAndStart(cleanup, quickOptions(ownHome, 'teak'), 'pods=10.79.0.0/20');
  await teak.untilReady();
  const plum = await joinAndStart(cleanup, quickOptions(ownHome, 'plum'), must(teak.createToken()));
  await plum.untilReady();
  must(plum.leave());
  await plum.stop();
  await until('the handover begins', () => leave.mock.contexts.length > 0);
  // The handover follows a scan of the containers, which may end after the stop.
  const proceed = vi.fn();
  (leave.mock.contexts[0] as SharedNames).leave(proceed);
  expect(proceed).not.toHaveBeenCalled();
});
