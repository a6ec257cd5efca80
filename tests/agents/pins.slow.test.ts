// A host with pinned blocks boots alone with any clock, also after it was forgotten.

import { randomUUID } from 'node:crypto';
import { must } from '@hedgerow/core';
import { contains, prefixOf } from '@hedgerow/core/address';
import { signGiveUp } from '@hedgerow/core/internal/entries';
import type { Agent, AgentOptions } from '@hedgerow/node-agent';
import { afterEach, expect, it, vi } from 'vitest';
import { statusText } from '../../packages/node-agent/src/cli/text/statusText.ts';
import {
  loadAuthorityKey,
  signerOf,
} from '../../packages/node-agent/src/member/identity/keys/index.ts';
import { authorityKeyPath } from '../../packages/node-agent/src/member/index.ts';
import { joinAsNewMember } from '../../packages/node-agent/src/member/setup/rejoin.ts';
import { addPool } from '../support/authorityActions.ts';
import { createCleanup } from '../support/cleanup.ts';
import {
  embedCluster,
  fastTuning,
  foundAndStart,
  joinAndStart,
  quickOptions,
  start,
} from '../support/embedded.ts';
import { createHome, createNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterEach(async () => {
  vi.restoreAllMocks();
  await cleanup.run();
});

const realNow = Date.now;
const tuning = { ...fastTuning, heartbeatMs: 300, forgetRestMs: 3_000 };

/** Three hosts with two pinned blocks each. */
async function site() {
  const home = createHome(cleanup);
  const optionsOf = (name: string): AgentOptions => ({
    ...quickOptions(home, name),
    offlineBlocks: 2,
    pinBlocks: 'on',
    tuning,
  });
  const pools = ['default=10.83.0.0/25,block=29'];
  const [hub, peer, edge] = await embedCluster(cleanup, ['hub', 'peer', 'edge'], pools, optionsOf);
  await until('all have pinned their blocks, and have guardians', () =>
    [hub, peer, edge].every((agent) => {
      const { offline, guardians } = agent.status();
      return offline?.pinned?.length === 2 && guardians?.members.length === 3;
    }),
  );
  const pinned = (edge.status().offline?.pinned ?? []).map(({ prefix }) => prefix);
  return { hub, peer, edge, pinned, optionsOf };
}

/** Allocates until the agent has no more addresses. */
async function fill(agent: Agent, waitMs: number): Promise<readonly string[]> {
  const addresses: string[] = [];
  for (;;) {
    const given = await agent.allocate({ pool: 'default', attachment: randomUUID(), waitMs });
    if (!given.ok) return addresses;
    addresses.push(given.value.address);
  }
}

const within = (blocks: readonly string[], addresses: readonly string[]): readonly string[] =>
  addresses.filter((address) =>
    blocks.some((block) => contains(prefixOf(block), prefixOf(`${address}/32`))),
  );

async function forget(hub: Agent, edge: Agent): Promise<void> {
  await edge.stop();
  await until('the host is forgotten', () => {
    const { state } = must(hub.aboutForget('edge'));
    if (state === 'none' || state === 'refused') must(hub.forget('edge'));
    return state === 'done' && hub.status().pins !== undefined;
  });
}

it('a forgotten host can boot alone on its pinned blocks, whatever its clock says, until an operator ends the pins', async () => {
  const { hub, peer, edge, pinned, optionsOf } = await site();
  const events: string[] = [];
  peer.on('entry', ({ message }) => events.push(message));
  await forget(hub, edge);
  await until('the event log says whose space moved, and why', () =>
    events.some((message) => / now owns .*, from edge, which was forgotten$/.test(message)),
  );
  expect(statusText(hub.status(), { colour: false })).toMatch(
    /named edge \S+ was forgotten, .* boots again: \S+, \S+\n.*: hedgerow forget edge --now\n +Risk: /,
  );
  const taken = [...(await fill(hub, 2 * tuning.forgetRestMs)), ...(await fill(peer, 1_000))];
  expect(taken.length).toBeGreaterThan(80);
  expect(within(pinned, taken)).toEqual([]);
  await until('the status says why the pool is full', () =>
    [hub, peer].some((agent) => agent.status().waiting.some(({ cause }) => cause === 'pinned')),
  );

  await Promise.all([hub.stop(), peer.stop()]);
  for (const offsetMs of [365 * 86_400_000, 60_000 - realNow()]) {
    vi.spyOn(Date, 'now').mockImplementation(() => realNow() + offsetMs);
    const alone = await start(cleanup, { ...optionsOf('edge'), bootId: randomUUID() });
    must(await alone.untilReady());
    expect(alone.status()).toMatchObject({ state: 'isolated', offline: { state: 'in-use' } });
    const addresses = await fill(alone, 1_000);
    expect(addresses.length).toBeGreaterThan(12);
    expect(within(pinned, addresses)).toEqual(addresses);
    await alone.stop();
  }
  vi.restoreAllMocks();

  const first = await start(cleanup, optionsOf('hub'));
  const second = await start(cleanup, { ...optionsOf('peer'), peers: first.listening });
  await until('both are ready', () =>
    [first, second].every((each) => each.status().state === 'ready'),
  );
  must(first.forget('edge', { now: true }));
  await until('the pins have ended', () => second.status().pins === undefined);
  const freed = [...(await fill(first, 3_000)), ...(await fill(second, 1_000))];
  expect(within(pinned, freed).length).toBeGreaterThan(12);
}, 120_000);

it('status reports no hold-down timer for pinned blocks, because `leave` would wait for it', async () => {
  const { hub, peer, edge, pinned } = await site();
  await forget(hub, edge);
  const pools = () => [hub, peer].flatMap((agent) => agent.status().pools);
  await until('the heir has the pinned blocks', () =>
    pools().some(({ holdings }) => holdings.some(({ prefix }) => prefix === pinned[0])),
  );
  await until('no timer is left', () =>
    pools().every((pool) => pool.holdDownLeftMs === undefined && !pool.holdDownExtended),
  );
  expect(hub.status().pins?.[0]?.blocks).toHaveLength(2);
});

it("status advises `forget --now` by member id if a new host has the forgotten host's name", async () => {
  const home = createHome(cleanup);
  const hubOptions = { ...quickOptions(home, 'hub'), tuning: { ...fastTuning, heartbeatMs: 300 } };
  const hub = await foundAndStart(cleanup, hubOptions, 'default=10.83.0.0/25,block=29');
  const edge = await joinAndStart(cleanup, quickOptions(home, 'edge'), must(hub.createToken()));
  must(await edge.allocate({ pool: 'default', attachment: 'db' }));
  const { member, network } = edge.status();
  await edge.stop();
  const authority = signerOf(must(loadAuthorityKey(authorityKeyPath(hubOptions.stateDir))));
  const orders = [signGiveUp(network, authority, { member, heir: hub.status().member })];
  await until('the host is force-forgotten', () => {
    const { state } = must(hub.aboutForget('edge'));
    if (state === 'none' || state === 'refused') hub.forget('edge', { unsafe: { orders } });
    return state === 'done';
  });
  await joinAndStart(cleanup, quickOptions(createHome(cleanup), 'edge'), must(hub.createToken()));
  await until('the status gives the id', () =>
    statusText(hub.status(), { colour: false }).includes(
      `reuse them now with: hedgerow forget ${member} --now`,
    ),
  );
  must(hub.forget(member, { now: true }));
  await until('the hold-down has ended', () => hub.status().pools[0]?.holdDownLeftMs === undefined);
});

it('the pins of a forgotten host end when it joins again', async () => {
  const { hub, edge, optionsOf } = await site();
  await forget(hub, edge);
  const options = optionsOf('edge');
  must(await joinAsNewMember({ stateDir: options.stateDir, token: must(hub.createToken()) }));
  await start(cleanup, { ...options, bootId: randomUUID() });
  await until('the pins have ended', () => hub.status().pins === undefined);
});

it('status and doctor judge each pool by itself after a lone boot, and the advised pool survives one', async () => {
  const home = createHome(cleanup);
  // The lone boot has this machine's boot id, against which doctor checks the run directory.
  let bootId: string | undefined = randomUUID();
  const optionsOf = (name: string): AgentOptions => ({
    ...quickOptions(home, name),
    pinBlocks: 'on',
    api: true,
    ...(bootId && { bootId }),
    tuning: { ...fastTuning, heartbeatMs: 300 },
  });
  const pools = ['default=10.83.0.0/20', 'back=10.84.0.0/24', 'back6=fd00:84::/120'];
  const [hub, edge] = await embedCluster(cleanup, ['hub', 'edge'], pools, optionsOf);
  const cli = await createNode(cleanup, home, 'edge');
  async function poolFindings(): Promise<readonly string[]> {
    const findings: readonly { level: string; code?: string; args?: { pool?: string } }[] =
      JSON.parse((await cli.cli('doctor', '--json')).stdout).findings;
    return findings
      .filter(({ code }) => code === 'no-allocation' || code === 'no-offline-blocks')
      .filter(({ args }) => args?.pool !== undefined)
      .map(({ level, args }) => `${level} ${args?.pool}`);
  }
  const untilPinned = (pool: string) =>
    until(`a block of ${pool} is pinned`, () =>
      edge.status().offline?.pinned?.some((each) => each.pool === pool),
    );
  await untilPinned('default');
  expect(await poolFindings()).toEqual([]);

  must(await edge.allocate({ pool: 'back', attachment: 'web', waitMs: 60_000 }));
  await expect.poll(poolFindings).toEqual(['ok back']);
  expect((await cli.cli('doctor')).stdout).toMatch(/add a larger pool .* a \/23 survives/);
  expect((await cli.cli('status')).stdout).toMatch(/back +none: the pool is too small/);
  const authority = signerOf(must(loadAuthorityKey(authorityKeyPath(optionsOf('hub').stateDir))));
  await addPool(hub, authority, 'wide=10.85.0.0/23');
  await untilPinned('wide');
  must(edge.release({ attachment: 'web' }));
  must(await edge.allocate({ pool: 'wide', attachment: 'web', waitMs: 60_000 }));
  await expect.poll(poolFindings).toEqual([]);

  await hub.stop();
  await edge.stop();
  bootId = undefined;
  const alone = await start(cleanup, optionsOf('edge'));
  must(await alone.untilReady());
  must(await alone.allocate({ pool: 'wide', attachment: 'web' }));
  expect((await cli.cli('status')).stdout).toContain(
    'Containers cannot start in pool back, back6: ',
  );
  expect(await poolFindings()).toEqual(['problem back', 'problem back6', 'ok back', 'ok back6']);

  await start(cleanup, { ...optionsOf('hub'), peers: alone.listening });
  await expect.poll(poolFindings).toEqual([]);
  must(await alone.allocate({ pool: 'back', attachment: 'db', waitMs: 60_000 }));
}, 120_000);
