// An authority revokes a member through the CLI: the output, the effects, and what the revoked member reports.
import { chmodSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { alarm } from '@hedgerow/core/internal/diagnostics';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { AgentProcess } from '../support/agentProcess.ts';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { createHome, createNode, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

let cleanup: Cleanup;
let nodes: readonly TestNode[];
let agents: AgentProcess[];
let key: string;
beforeEach(async () => {
  cleanup = createCleanup();
  const home = createHome(cleanup);
  nodes = await Promise.all(['a', 'b', 'c'].map((name) => createNode(cleanup, home, name)));
  const [a, b, c] = nodes as [TestNode, TestNode, TestNode];
  await a.init('default=10.77.0.0/22,block=28');
  agents = [a.start()];
  await agents[0]?.untilReady();
  key = join(home, 'authority.key');
  renameSync(join(a.place.stateDir, 'authority.key'), key);
  const sponsoring = await a.cli('token', 'create', '--role', 'sponsor', '--uses', '1');
  await b.join(sponsoring.stdout.trim());
  agents.push(b.start());
  await agents[1]?.untilReady();
  await c.join((await b.cli('token', 'create')).stdout.trim());
  agents.push(c.start());
  await agents[2]?.untilReady();
});
afterEach(() => cleanup.run());

interface Listed {
  readonly name: string;
  readonly role: string;
  readonly byName?: string;
}

async function members(): Promise<readonly string[]> {
  const listed = await (nodes[0] as TestNode).json<readonly Listed[]>('member', 'ls');
  return listed.map(({ name, role, byName }) => `${name} ${role} ${byName ?? '-'}`).sort();
}

it('a revoked sponsor cannot reconnect, and the member that it admitted stays', async () => {
  const [a, b] = nodes as [TestNode, TestNode];
  await until('a knows all', async () => (await members()).length === 3);
  expect(await members()).toEqual(['a operator -', 'b sponsor a', 'c member b']);
  const without = await a.cli('member', 'revoke', 'b', '--yes');
  expect(without).toMatchObject({ code: 1, stderr: expect.stringContaining('--authority-key') });
  chmodSync(key, 0o644);
  const open = await a.cli('member', 'revoke', 'b', '--yes', '--authority-key', key);
  expect(open).toMatchObject({ code: 1, stderr: expect.stringContaining(`chmod 600 ${key}`) });
  chmodSync(key, 0o600);
  const foreign = join(b.place.stateDir, 'key');
  const wrong = await a.cli('member', 'revoke', 'b', '--yes', '--authority-key', foreign);
  expect(wrong).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('hedgerow authority ls'),
  });
  expect(await members()).toHaveLength(3);

  const revoked = await a.cli('member', 'revoke', 'b', '--yes', '--authority-key', key);
  expect(revoked).toMatchObject({ code: 0, stdout: expect.stringContaining('hedgerow forget b') });
  expect(await members()).toEqual(['a operator -', 'c member an authority']);
  await until('b stops', async () => {
    const alarms = (await agents[1]?.status())?.alarms ?? [];
    return alarms.some(({ code }) => code === 'revoked');
  });
  const isTold = async (): Promise<boolean> => {
    const waiting = JSON.stringify((await agents[1]?.status())?.waiting);
    if (waiting.includes('an authority revoked it')) return true;
    throw new Error(waiting);
  };
  await until('b reads why', isTold);
  // Commands on the revoked node must not appear to take effect in the cluster.
  for (const words of [
    ['member', 'revoke', 'c', '--yes'],
    ['pool', 'set', 'default', 'rest=5s'],
    ['token', 'create'],
  ]) {
    const said = await b.cli(...words, '--authority-key', key);
    expect(said).toMatchObject({ code: 1, stderr: expect.stringContaining('hosts ignore it') });
  }
  await agents[1]?.stop();
  agents[1] = b.start();
  await until('b reads it again', isTold);
  expect((await agents[0]?.status())?.peers).not.toContainEqual(
    expect.objectContaining({ name: 'b', connected: true }),
  );
});

it('a member that a new authority revoked while it was off allocates nothing when it returns', async () => {
  const [a, , c] = nodes as [TestNode, TestNode, TestNode];
  await until('a knows all', async () => (await members()).length === 3);
  await agents[2]?.stop();
  const next = `${key}.next`;
  const made = await a.cli('authority', 'create', next);
  const id = made.stdout.trim().split('\n').at(-1) ?? '';
  expect(await a.cli('authority', 'set', id, '--authority-key', key)).toMatchObject({ code: 0 });
  const revoked = await a.cli('member', 'revoke', 'c', '--yes', '--authority-key', next);
  expect(revoked).toMatchObject({ code: 0 });
  const back = c.start();
  await until('c stops', async () => {
    const { state, alarms } = await back.status();
    return state === 'quarantined' && alarms.some(({ code }) => code === 'revoked');
  });
  const refused = await c.cni('ADD', 'c1', { waitMs: 0 });
  expect(JSON.stringify(refused.answer)).toContain(alarm('revoked', 'revoked', {}).message);
});

it('the authority key admits a member through any node while the founder is off', async () => {
  const [a, , c] = nodes as [TestNode, TestNode, TestNode];
  await agents[0]?.stop();
  await agents[1]?.stop();
  const d = await createNode(cleanup, join(a.place.stateDir, '..', '..'), 'd');
  const { member } = await d.json<{ readonly member: string }>('key');
  const words = ['token', 'create', '--for', member, '--role', 'operator'];
  expect(await c.cli(...words)).toMatchObject({ code: 1, stderr: expect.stringContaining('a') });
  const made = await c.cli(...words, '--authority-key', key);
  expect(made).toMatchObject({ code: 0 });
  await d.join(made.stdout.trim());
  const listed = await c.json<readonly Listed[]>('member', 'ls');
  expect(listed).toContainEqual(expect.objectContaining({ member, role: 'operator' }));
});

it('the blocks of a revoked and forgotten member stay in hold-down while it still runs', async () => {
  const pace = ['--heartbeat', '2s', '--reclaim-delay', '20s', '--hold-down', '5s'];
  await Promise.all(agents.map((agent) => agent.stop()));
  agents = nodes.map((node) => node.start(...pace));
  for (const agent of agents) await agent.untilReady();
  const [a, b] = nodes as [TestNode, TestNode];
  expect(await b.cni('ADD', 'c1')).toMatchObject({ ok: true });
  const blocks = (await agents[1]?.status())?.pools[0]?.holdings ?? [];
  const open = blocks.filter(({ use }) => use === 'committed').map(({ prefix }) => prefix);
  expect(open.length).toBeGreaterThan(0);
  const revoked = await a.cli('member', 'revoke', 'b', '--yes', '--authority-key', key);
  expect(revoked).toMatchObject({ code: 0 });
  await until('b came to the door', async () => {
    const plan = await a.cli('forget', 'b');
    return plan.stderr.includes('STILL RUNNING');
  });
  expect(await a.cli('forget', 'b', '--yes')).toMatchObject({ code: 0 });
  const usesOf = async (): Promise<readonly string[]> => {
    const holdings = (await agents[0]?.status())?.pools[0]?.holdings ?? [];
    return holdings.filter(({ prefix }) => open.includes(prefix)).map(({ use }) => use);
  };
  const endMs = Date.now() + 20_000;
  while (Date.now() < endMs) {
    expect(new Set(await usesOf())).toEqual(new Set(['resting']));
    await new Promise((resolve) => setTimeout(resolve, 500));
  }
});
