// Agent processes keep their guarantees while they start, stop, are paused and return.

import { existsSync, readFileSync } from 'node:fs';
import { contains, prefixOf } from '@hedgerow/core/address';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { type AgentProcess, type AgentStatus, logTail } from '../support/agentProcess.ts';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import { formCluster, startReady } from '../support/processCluster.ts';
import { isSoak } from '../support/sample.ts';
import { createHome, createNode, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { wipe } from '../support/wipe.ts';

const pool = 'default=10.78.0.0/24,block=28';

let cleanup: Cleanup;
let home: string;
let a: TestNode;
let b: TestNode;
beforeEach(async () => {
  cleanup = createCleanup();
  home = createHome(cleanup);
  [a, b] = [await createNode(cleanup, home, 'a'), await createNode(cleanup, home, 'b')];
});
afterEach(() => cleanup.run());

async function startBoth(): Promise<readonly [AgentProcess, AgentProcess]> {
  const { started } = await formCluster([a, b], [pool], startReady);
  await untilConnected(started[0], 'b', true);
  return started;
}

async function piecesOf(agent: AgentProcess): Promise<unknown> {
  const map = await agent.ask<{ pools: readonly { pieces: unknown }[] }>('/v1/map');
  return map.pools.map(({ pieces }) => pieces);
}

async function untilEqualViews(agents: readonly AgentProcess[]): Promise<void> {
  await until('all views are equal', async () => {
    const views = await Promise.all(agents.map(piecesOf));
    return new Set(views.map((view) => JSON.stringify(view))).size === 1;
  });
}

async function untilConnected(agent: AgentProcess, peer: string, connected: boolean) {
  await until(`${peer} is ${connected ? '' : 'dis'}connected`, async () => {
    const { peers } = await agent.status();
    return peers.find(({ name }) => name === peer)?.connected === connected;
  });
}

it('an agent exits with code 0 on SIGTERM, and leaves no socket behind', async () => {
  await a.init(pool);
  const agent = a.start();
  await agent.untilReady();
  const socket = `${a.place.runDir}/api.sock`;
  expect(existsSync(socket)).toBe(true);
  process.kill(agent.pid, 'SIGTERM');
  expect(await agent.ended, logTail(a.place)).toBe(0);
  expect(existsSync(socket)).toBe(false);
  const heartbeat = JSON.parse(readFileSync(`${a.place.runDir}/agent.json`, 'utf8'));
  expect(heartbeat).toMatchObject({ ready: false, reasons: ['the agent is stopped'] });
  const asked = await a.cli('status');
  expect(asked).toMatchObject({ code: 1, stdout: '' });
  expect(asked.stderr).toMatch(/hedgerow agent/);
});

it('a node keeps its blocks and addresses across a restart, and allocates while its agent is down', async () => {
  await a.init(pool);
  const agent = a.start();
  await agent.untilReady();
  const before = await until('the low watermark is met', async () => {
    const status = await agent.status();
    return status.pools.every(({ free }) => free.committed >= 16) && status;
  });
  addressOf(await a.cni('ADD', 'first'));
  await agent.kill();
  const second = addressOf(await a.cni('ADD', 'second'));
  expect((await a.cni('ADD', 'first')).answer).toMatchObject({ code: 105 });
  expect((await a.cni('DEL', 'first')).ok).toBe(true);
  const again = a.start();
  const after = await again.untilReady();
  const blocks = (status: typeof before) =>
    status.pools.map(({ holdings }) => holdings.map(({ prefix, use }) => [prefix, use]));
  expect(after.member).toBe(before.member);
  expect(blocks(after)).toEqual(blocks(before));
  expect(await a.json('addr', 'ls')).toMatchObject([{ address: second, container: 'second' }]);
  expect((await a.cni('ADD', 'second')).answer).toMatchObject({ code: 105 });
  expect((await a.cni('DEL', 'second')).ok).toBe(true);
  expect(await a.json('addr', 'ls')).toEqual([]);
});

if (isSoak())
  it('an agent reconnects to a peer that was killed and restarted on the same port', async () => {
    const [first, second] = await startBoth();
    await second.kill();
    await untilConnected(first, 'b', false);
    expect((await first.status()).state).toBe('isolated');
    const back = b.start();
    await untilConnected(first, 'b', true);
    await back.untilReady();
    expect((await first.untilReady()).alarms).toEqual([]);
    await untilEqualViews([first, back]);
  });

if (isSoak())
  it('an agent finds a peer that moved to another port, and remembers that port after a restart', async () => {
    const [first, second] = await startBoth();
    await second.stop();
    const back = (await createNode(cleanup, home, 'b')).start('--name', 'moved');
    await untilConnected(first, 'moved', true);
    await first.stop();
    // Now this one moves too: only it can find the other.
    const again = (await createNode(cleanup, home, 'a')).start();
    await untilConnected(again, 'moved', true);
    await untilConnected(back, 'a', true);
  });

if (isSoak())
  it('a paused agent learns of the grants and members that it missed when it resumes', async () => {
    const [first, second] = await startBoth();
    const add = async (name: string): Promise<AgentProcess> => {
      const node = await createNode(cleanup, home, name);
      await node.join((await a.json<{ token: string }>('token', 'create')).token);
      const agent = node.start();
      await agent.untilReady();
      return agent;
    };
    // A joining node accepts space only with two other members as guardians.
    const third = await add('c');
    process.kill(second.pid, 'SIGSTOP');
    const fourth = await add('d');
    await untilConnected(first, 'b', false);
    process.kill(second.pid, 'SIGCONT');
    await untilEqualViews([first, second, third, fourth]);
    await untilConnected(second, 'd', true);
    for (const agent of [first, second, third, fourth]) {
      await until('nothing is waited for', async () => (await agent.status()).waiting.length === 0);
      expect((await agent.status()).alarms).toEqual([]);
    }
  });

if (isSoak())
  it("a joining node that reaches no member gives the reason in status and in the plugin's error", async () => {
    const token = await a.init(pool);
    const founder = a.start();
    await founder.untilReady();
    await b.join(token);
    await founder.stop();
    const lonely = b.start();
    const status = await until('there are reasons', async () => {
      const found = await lonely.status();
      const codes = found.waiting.map(({ code }) => code);
      return codes.includes('connection') && codes.includes('space') && found;
    });
    expect(status.state).toBe('joining');
    const said = status.waiting.map(({ code, message }) => `${code}: ${message}`).join('\n');
    expect(said).toMatch(/connection: .*nothing listens at/);
    expect(said).toMatch(/space: no free address on this host; no other host is reachable/);
    const shown = await b.cli('status');
    expect(shown.stdout).toMatch(/\ncause\n.*nothing listens at/);
    expect(shown.stdout).not.toMatch(/no other host is reachable/);
    expect((await b.cli('status', '--verbose')).stdout).toMatch(/no other host is reachable/);
    await until('the plugin can read it', () =>
      readFileSync(`${b.place.runDir}/agent.json`, 'utf8').includes('no other host is reachable'),
    );
    const refused = await b.cni('ADD', 'early', { waitMs: 50 });
    expect(refused.answer).toMatchObject({ code: 11 });
    expect(refused.answer?.details).toMatch(/no other host is reachable/);
    a.start();
    await lonely.untilReady();
    await until('it waits for nothing', async () => (await lonely.status()).waiting.length === 0);
    addressOf(await b.cni('ADD', 'early'));
  });

it('after a wipe of its run directory, a node allocates only from blocks that were not open before', async () => {
  const [first, second] = await startBoth();
  const live = addressOf(await a.cni('ADD', 'pod'));
  const before = await heldBlocks(first);
  // The agent goes on writing there meanwhile.
  wipe(a.place.runDir);
  const status = await until('the agent noticed', async () => {
    const found = await a.json<AgentStatus>('status');
    return found.alarms.some(({ code }) => code === 'wiped') && found;
  });
  expect(status.pools[0]?.holdings.find(({ prefix }) => prefix === before[0])?.closed).toBe(true);
  const shown = await a.cli('status');
  expect(shown.stdout).toMatch(/! wiped: .*hedgerow run-dir accept-loss/);
  expect(await heldBlocks(first)).toEqual(expect.arrayContaining([...before]));
  const isNew = (address: string): boolean =>
    before.every((block) => !contains(prefixOf(block), prefixOf(`${address}/32`)));
  expect(isNew(live)).toBe(false);
  expect(isNew(addressOf(await a.cni('ADD', 'other')))).toBe(true);
  addressOf(await b.cni('ADD', 'pod'));
  expect((await second.status()).state).toBe('ready');
  await first.kill();
  const again = a.start();
  await until('it says so after a restart too', async () => {
    const alarms = (await again.status()).alarms.filter(({ code }) => code === 'wiped');
    return alarms.some(({ cause }) => cause === 'block');
  });
  expect(isNew(addressOf(await a.cni('ADD', 'third')))).toBe(true);
});

async function heldBlocks(agent: AgentProcess): Promise<readonly string[]> {
  const { pools } = await agent.status();
  const holdings = pools.flatMap((each) => each.holdings);
  return holdings.filter(({ use }) => use === 'committed').map(({ prefix }) => prefix);
}

it('forget refuses a member whose agent has been unreachable only briefly', async () => {
  const [first] = await startBoth();
  const c = await createNode(cleanup, home, 'c');
  await c.join((await a.json<{ token: string }>('token', 'create')).token);
  const third = c.start();
  await third.untilReady();
  await until('all three keep each register', async () => {
    return (await third.status()).guardians.members.length === 3;
  });
  process.kill(third.pid, 'SIGSTOP');
  await untilConnected(first, 'c', false);
  expect(await a.cli('forget', 'c', '--yes', '--now', '--timeout', '20s')).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/c is still running, .* Nothing was changed/s),
  });
});
