// `forgetAfterMs` with real agents and short timers.

import { randomUUID } from 'node:crypto';
import { must } from '@hedgerow/core';
import type { Tuning } from '@hedgerow/core/internal/cluster';
import { type Agent, type AgentOptions, createAgent, joinCluster } from '@hedgerow/node-agent';
import { afterEach, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { fastTuning, foundAndStart, quickOptions, start } from '../support/embedded.ts';
import { freePort } from '../support/freePort.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { warningsIn } from '../support/warnings.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

const forgetAfterMs = 2_000;

/** Members n0, n1, ... with guardians. The option is set on none of them until `restart`. */
async function form(size: number, role: 'member' | 'operator', more: Partial<Tuning> = {}) {
  const home = createHome(cleanup);
  const tuning = { ...fastTuning, heartbeatMs: 500, ...more };
  // A member that restarts is found at its old port.
  const ports: number[] = [];
  while (ports.length < size) ports.push(await freePort());
  const optionsOf = (at: number): AgentOptions => ({
    ...quickOptions(home, `n${at}`),
    listen: [`/ip4/127.0.0.1/tcp/${ports[at]}`],
    tuning,
  });
  const agents = [await foundAndStart(cleanup, optionsOf(0), 'default=10.80.0.0/16,block=28')];
  const agent = (at: number): Agent => agents[at] as Agent;
  const token = must(agent(0).createToken({ role }));
  for (let at = 1; at < size; at++) {
    const { stateDir } = optionsOf(at);
    await until(`n${at} has joined`, async () => (await joinCluster({ stateDir, token })).ok);
    agents.push(await start(cleanup, optionsOf(at)));
  }
  const guardians = Math.min(size, 4);
  await until('all are ready, and know the guardians of all', () =>
    agents.every((each) => {
      const guarded = each
        .members()
        .filter((member) => member.guardians?.members.length === guardians);
      return each.status().state === 'ready' && guarded.length === size;
    }),
  );
  const logged: string[] = [];
  const note = (_: object, message: string): void => void logged.push(message);
  const log = { debug: () => undefined, info: note, warn: note, error: note };
  return {
    agents,
    agent,
    logged,
    optionsOf,
    /** Restarts a member with the option. */
    async restart(at: number, more: Partial<AgentOptions> = {}): Promise<void> {
      await agent(at).stop();
      agents[at] = await start(cleanup, { ...optionsOf(at), forgetAfterMs, log, ...more });
      await until(`n${at} is back`, () => {
        const { state, guardians } = agent(at).status();
        return state === 'ready' && guardians.reachable === guardians.members.length;
      });
    },
    forgotten: (): string[] =>
      agent(0)
        .members()
        .flatMap(({ name, isGone }) => (isGone ? [name] : [])),
  };
}

const warningsOf = (agent: Agent): string => warningsIn(agent.status()).join('\n');

it('with forgetAfterMs, an operator forgets a stopped member with a hold-down, and a plain member logs that it cannot', async () => {
  const { agents, agent, restart, forgotten, logged } = await form(3, 'member');
  await restart(1);
  await restart(0);
  expect(logged.filter((line) => line.includes('is not an operator'))).toHaveLength(1);
  const { address } = must(
    await agent(2).allocate({ pool: 'default', attachment: 'c', waitMs: 60_000 }),
  );
  await agent(2).stop();
  const countdown = (at: number): number | undefined =>
    agent(at)
      .status()
      .peers.find(({ name }) => name === 'n2')?.forgetInMs;
  const left = await until('n0 counts down', () => countdown(0));
  expect(left).toBeLessThanOrEqual(2 * forgetAfterMs);
  expect(countdown(1)).toBeUndefined();
  await until('n2 is forgotten', () => forgotten().join() === 'n2');
  const block = address.replace(/\d+(\/\d+)?$/, (last) => `${Number.parseInt(last, 10) & 0xf0}/28`);
  await until('its block is in hold-down', () =>
    agents
      .slice(0, 2)
      .flatMap((each) => each.status().pools.flatMap(({ holdings }) => holdings))
      .some(({ prefix, use }) => prefix === block && use === 'resting'),
  );
}, 240_000);

it('an operator pauses automatic forgetting, and warns, when most members are lost at once', async () => {
  const { agent, restart, logged } = await form(3, 'member');
  await restart(0);
  await Promise.all([agent(1).stop(), agent(2).stop()]);
  await until('n0 is paused', () => warningsOf(agent(0)).includes('is paused'));
  expect(logged.filter((line) => line.startsWith('forgetting'))).toEqual([]);
}, 240_000);

it('a node without a quorum stops allocating, also after a restart and a reboot, until it is confirmed', async () => {
  const { agents, agent, restart, optionsOf } = await form(3, 'member');
  await restart(2, { offlineBlocks: 1 });
  await until('it has an offline block', () => agent(2).status().offline?.state === 'standby');
  const allocate = (attachment: string) =>
    agent(2).allocate({ pool: 'default', attachment, waitMs: 0 });
  const alarms = (): string =>
    agent(2)
      .status()
      .alarms.map(({ code }) => code)
      .join();
  const again = async (at: number, more: Partial<AgentOptions> = {}): Promise<void> => {
    await agent(at).stop();
    agents[at] = await start(cleanup, { ...optionsOf(at), ...more });
  };
  const refusal = {
    error: { code: 'silent', message: expect.stringContaining('no quorum for too long') },
  };
  await until('it allocates', async () => (await allocate('before')).ok);

  await Promise.all([agent(0).stop(), agent(1).stop()]);
  await until('it raises the alarm', () => alarms() === 'isolated', 30_000);
  expect(await allocate('stopped')).toMatchObject(refusal);
  must(agent(2).release({ attachment: 'before' }));
  await again(0);
  await until('it allocates again', async () => (await allocate('resumed')).ok);
  expect(alarms()).toBe('');

  await agent(0).stop();
  await until('it raises the alarm again', () => alarms() === 'isolated');
  for (const boot of [{}, { bootId: randomUUID() }]) {
    await again(2, { forgetAfterMs, offlineBlocks: 1, ...boot });
    expect(alarms()).toBe('isolated');
    expect(agent(2).status().offline?.state).toBe('unconfirmed');
    expect(await allocate('restarted')).toMatchObject(refusal);
  }
  await again(1);
  await until('it allocates after the reboot', async () => (await allocate('last')).ok);
  expect(alarms()).toBe('');
}, 240_000);

it('in a partial mesh, two operators forget only the member that is off', async () => {
  const { agent, restart, forgotten } = await form(8, 'operator', { meshUpTo: 3, neighbours: 1 });
  await restart(0);
  await restart(1);
  const { member } =
    agent(0)
      .status()
      .peers.find(({ apart, name }) => apart && name !== 'n1') ?? agent(7);
  const at = [2, 3, 4, 5, 6, 7].find((each) => agent(each).member === member) as number;
  await agent(at).stop();
  await until('it is forgotten', () => forgotten().length > 0);
  expect(forgotten()).toEqual([`n${at}`]);
}, 240_000);

it.each([0, 179_999, -1])('a forgetAfterMs of %d is refused as too short', async (ms) => {
  const options = { ...quickOptions(createHome(cleanup), 'n0'), forgetAfterMs: ms };
  const message = expect.stringContaining('`forgetAfterMs` must be at least 180s');
  expect(await createAgent(options)).toMatchObject({ error: { code: 'bad-option', message } });
});
