// A member that is forgotten while its agent is down, and whose agent then starts again on its own run directory.

import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { advisedArguments, followAdvice } from '../support/advice.ts';
import type { AgentProcess, AgentStatus } from '../support/agentProcess.ts';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { addressOf, callCni } from '../support/cni.ts';
import { shortTimerFlags } from '../support/hostCluster.ts';
import { createNodes, formCluster, startReady } from '../support/processCluster.ts';
import { requires } from '../support/requires.ts';
import { hedgerow, hedgerowIpam, networkConfig, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

type Diagnosis = { readonly findings: readonly { readonly level: string }[] };

type Keepers = readonly {
  readonly member: string;
  readonly guardians?: { readonly members: readonly string[] };
}[];

describe.skipIf(requires({ binaries: [hedgerow, hedgerowIpam] }))('a forgotten member', () => {
  let cleanup: Cleanup;
  let first: TestNode;
  let victim: TestNode;
  let token: string;
  let agent: AgentProcess;
  let member: string;
  /** All but the victim, with their agents. */
  let others: [TestNode, AgentProcess][];

  beforeEach(async () => {
    cleanup = createCleanup();
    const nodes = await createNodes(cleanup, ['alder', 'birch', 'cedar']);
    const formed = await formCluster(nodes, ['default=10.77.0.0/24,block=28'], (node) =>
      startReady(node, ...shortTimerFlags),
    );
    [first, , victim] = nodes;
    token = formed.token;
    agent = formed.started[2];
    others = ([0, 1] as const).map((at) => [nodes[at], formed.started[at]]);
    ({ member } = await agent.status());
    // The others must learn that they are guardians before any node dies, because at first only the owner knows.
    await until('all know that all three keep each register', async () => {
      const lists = await Promise.all(nodes.map((node) => node.ask<Keepers>('/v1/members')));
      return lists.flat().every(({ guardians }) => guardians?.members.length === 3);
    });
  });
  afterEach(() => cleanup.run());

  /** Kills the agent and has the first member forget it; starts it again and waits until it knows. */
  async function forgetAndRestart(...args: readonly string[]): Promise<AgentStatus> {
    await agent.kill();
    await until('it is forgotten', async () => {
      const words = [member, '--yes', '--now', '--timeout', '5s'];
      const { code, stderr } = await first.cli('forget', ...words);
      if (code !== 0) throw new Error(stderr);
      return true;
    });
    agent = victim.start(...shortTimerFlags, ...args);
    return until('it knows', async () => {
      const status = await agent.status();
      return status.state === 'quarantined' && status;
    });
  }
  const alarm = async (): Promise<string> => (await agent.status()).alarms[0]?.message ?? '';
  const nothingLives = (): Promise<true | false> =>
    until('its alarm counts none', async () => !(await alarm()).includes('still in use'));

  it('can be the founder, which a plain member forgets only with an authority key', async () => {
    const [[alder, running], [birch]] = others as [
      [TestNode, AgentProcess],
      [TestNode, AgentProcess],
    ];
    await running.kill();
    const words = ['forget', 'alder', '--yes', '--now', '--timeout', '20s'];
    const why = 'only an operator or an authority may forget';
    await until('nobody hears it, and its word is not enough', async () => {
      const { code, stderr } = await birch.cli(...words);
      return code === 1 && stderr.includes(why);
    });
    const foreign = join(birch.place.stateDir, 'key');
    const wrong = await birch.cli(...words, '--authority-key', foreign);
    expect(wrong).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('is not an authority'),
    });
    const key = join(alder.place.stateDir, 'authority.key');
    await until('it is forgotten', async () => {
      const { code, stderr } = await birch.cli(...words, '--authority-key', key);
      if (code !== 0) throw new Error(stderr);
      return true;
    });
  });

  it('allocates nothing after its agent restarts, says why, and counts the addresses in use', async () => {
    addressOf(await victim.cni('ADD', 'c1'));
    const { alarms } = await forgetAndRestart();
    const counted = expect.stringContaining('1 address is still in use here');
    expect(alarms).toMatchObject([{ code: 'forgotten', message: counted }]);
    const refused = { code: 11, details: expect.stringContaining('this host was forgotten') };
    expect((await victim.cni('ADD', 'c2', { waitMs: 0 })).answer).toMatchObject(refused);
    const config = { ...networkConfig(victim.place.runDir), cniVersion: '1.1.0' };
    const status = { plugin: hedgerowIpam, verb: 'STATUS', containerId: '', config } as const;
    expect((await callCni(status)).answer).toMatchObject({ ...refused, code: 50 });
    await agent.stop();
    expect((await victim.cni('ADD', 'c2', { waitMs: 0 })).answer).toMatchObject(refused);
    agent = victim.start(...shortTimerFlags);
    await until('it counts again', async () => (await alarm()).includes('1 address is still'));
    expect((await victim.cni('DEL', 'c1')).ok).toBe(true);
    await nothingLives();
    expect((await victim.cni('ADD', 'c2', { waitMs: 0 })).answer).toMatchObject(refused);
  });

  it('returns as a new member with `rejoin`, once its containers have ended', async () => {
    const config = networkConfig(victim.place.runDir);
    // A network namespace that is there for as long as the test.
    const pod = { plugin: hedgerowIpam, containerId: 'c1', netns: `/proc/${process.pid}/ns/net` };
    addressOf(await callCni({ ...pod, verb: 'ADD', config }));
    const rejoin = () => victim.cli('rejoin', token);
    expect(await rejoin()).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('is still a member'),
    });
    await forgetAndRestart();
    const running = expect.stringMatching(/agent .* still runs.*forgotten/);
    expect(await rejoin()).toMatchObject({ code: 1, stderr: running });
    expect((await victim.cli('status')).stdout).not.toContain('0 in use');
    await agent.stop();
    const { findings } = JSON.parse((await victim.cli('--json', 'doctor')).stdout) as Diagnosis;
    expect(findings.filter(({ level }) => level === 'problem')).toMatchObject([
      { code: 'forgotten', message: expect.stringContaining('hedgerow rejoin TOKEN') },
    ]);
    const used = expect.stringMatching(/was forgotten .* still use .*c1.* Nothing was changed/);
    expect(await rejoin()).toMatchObject({ code: 1, stderr: used });
    expect((await callCni({ ...pod, verb: 'DEL', config })).ok).toBe(true);
    expect(await victim.cli('rejoin', token.slice(0, -9))).toMatchObject({ code: 2 });
    // A failed rejoin must not move the old state away.
    const { stdout: short } = await first.cli('token', 'create', '--ttl', '1s');
    await new Promise((over) => setTimeout(over, 1_500));
    expect(await victim.cli('rejoin', short.trim())).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('expired'),
    });
    expect(existsSync(join(victim.place.stateDir, 'former'))).toBe(false);
    expect(await rejoin()).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('now a member'),
    });
    expect(await rejoin()).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('is still a member'),
    });
    agent = victim.start(...shortTimerFlags);
    expect((await agent.untilReady()).member).not.toBe(member);
    addressOf(await victim.cni('ADD', 'c2'));
  });

  it('is told when a rejoin costs it the role of operator, and gets that role by either advice', async () => {
    const key = join(first.place.stateDir, 'authority.key');
    const roleOf = async (id: string): Promise<string | undefined> =>
      (await first.ask<readonly { member: string; role: string }[]>('/v1/members')).find(
        (each) => each.member === id,
      )?.role;
    const rejoinWith = async (newToken: string): Promise<string> => {
      await agent.stop();
      const { stderr } = await victim.cli('rejoin', newToken.trim(), '--wait=50s');
      agent = victim.start(...shortTimerFlags);
      ({ member } = await agent.untilReady());
      return stderr;
    };
    await first.json('token', 'create', '--role=operator', '--for', member, '--authority-key', key);
    await until('it knows its role', async () => (await victim.cli('token', 'create')).code === 0);
    const { recovery } = await forgetAndRestart();
    expect(JSON.stringify(recovery)).toContain('--role operator');

    const plain = await first.cli('token', 'create');
    expect(plain.stderr).toContain('former operator cedar');
    const note = await rejoinWith(plain.stdout);
    expect(await roleOf(member)).toBe('member');
    await until('the list says so', async () =>
      (await first.cli('member', 'ls')).stderr.includes('cedar was an operator'),
    );
    await followAdvice(first, note, 'token create', { FILE: key });
    expect(await roleOf(member)).toBe('operator');
    expect((await first.cli('member', 'ls')).stderr).not.toContain('was an operator');

    await until('the others guard the new member', async () => {
      const lists = await Promise.all(others.map(([node]) => node.ask<Keepers>('/v1/members')));
      const entries = lists.map((list) => list.find((each) => each.member === member));
      return entries.every((each) => each?.guardians?.members.length === 3);
    });
    await forgetAndRestart();
    const { stdout } = await first.cli(...advisedArguments(plain.stderr, 'token create'));
    expect(await rejoinWith(stdout)).not.toContain('note');
    expect(await roleOf(member)).toBe('operator');
  });

  it('keeps its durable addresses blocked after a rejoin, until `forget --release-durable` releases them', async () => {
    await first.json('pool', 'set', 'default', 'cooldown=0s');
    const [peer] = await until('it is stored', () =>
      victim.json<{ address: string }[]>('addr', 'add', 'peer'),
    );
    const request = ['addr', 'add', 'peer', '--address', `${peer?.address}`];
    await agent.stop();
    writeFileSync(join(victim.place.stateDir, 'hedgerow.db'), 'damaged'.repeat(1000));
    await victim.json('rejoin', token);
    agent = victim.start(...shortTimerFlags);
    await agent.untilReady();
    expect(await agent.ask('/v1/durable')).toEqual([]);
    expect((await victim.cli('events')).stdout).toContain(`${peer?.address} of peer`);
    expect((await victim.cli(...request)).code).toBe(1);
    const forget = ['forget', member, '--yes', '--now'];
    await until('only the number is wrong', async () =>
      (await first.cli(...forget, '--release-durable', '2')).stderr.includes('--release-durable 1'),
    );
    await first.json(...forget, '--release-durable', '1');
    expect(await until('the address is free', () => victim.json(...request))).toEqual([peer]);
  });

  it('rejoins automatically with --rejoin, once its containers have ended', async () => {
    const file = join(victim.place.stateDir, '..', 'token');
    writeFileSync(file, `${token}\n`, { mode: 0o600 });
    const config = networkConfig(victim.place.runDir);
    const pod = { plugin: hedgerowIpam, containerId: 'c1', netns: `/proc/${process.pid}/ns/net` };
    addressOf(await callCni({ ...pod, verb: 'ADD', config }));
    await forgetAndRestart('--rejoin', file);
    expect((await callCni({ ...pod, verb: 'DEL', config })).ok).toBe(true);
    expect(await agent.ended).toBe(1);
    agent = victim.start(...shortTimerFlags, '--rejoin', file);
    expect((await agent.untilReady()).member).not.toBe(member);
  });

  it('allocates nothing after half the hold-down without an agent, until the agent confirms its blocks', async () => {
    const added = async (): Promise<unknown> =>
      (await victim.cni('ADD', 'c1', { waitMs: 0 })).answer;
    const stopped = {
      code: 11,
      details: expect.stringContaining('may have been reclaimed by other hosts'),
    };
    await agent.kill();
    await until('its agent is silent for too long', async () => {
      return JSON.stringify(await added()).includes('has sent no heartbeat');
    });
    // A failed start confirms nothing, however often a supervisor repeats it.
    const refused = victim.start(...shortTimerFlags, '--listen', '/ip4/192.0.2.1/tcp/4710');
    expect(await refused.ended).toBe(1);
    expect(await added()).toMatchObject(stopped);
    await Promise.all(others.map(([, each]) => each.kill()));
    agent = victim.start(...shortTimerFlags);
    await until('it answers', () => agent.status());
    expect(await added()).toMatchObject({
      code: 11,
      msg: 'the agent is starting and has not yet confirmed which blocks this host owns',
      // The agent names the missing hosts once a dial has failed.
      details: expect.stringMatching(
        /may have been reclaimed by other hosts; .*(guardians|this host cannot reach)/,
      ),
    });
    for (const [node] of others) node.start(...shortTimerFlags);
    await agent.untilReady();
    addressOf(await victim.cni('ADD', 'c2'));
  });

  it('does not report an earlier leave as complete while its containers still use addresses', async () => {
    addressOf(await victim.cni('ADD', 'c1'));
    expect(await victim.cli('leave', '--timeout', '1s')).toMatchObject({ code: 1 });
    await forgetAndRestart();
    expect(await victim.cli('leave')).toMatchObject({
      code: 1,
      stdout: '',
      stderr: expect.stringMatching(/has not left: .*forgotten.* 1 address is still in use here/),
    });
    expect((await victim.cni('DEL', 'c1')).ok).toBe(true);
    await nothingLives();
    expect((await agent.status()).state).toBe('quarantined');
  });
});
