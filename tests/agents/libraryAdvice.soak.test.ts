// Tests what the errors and the status of a replica tell a program.
import { join } from 'node:path';
import { refuse } from '@hedgerow/core';
import { hiddenEntrySummary } from '@hedgerow/core/internal/diagnostics';
import { type Ipam, type IpamOptions, must, openIpam } from '@hedgerow/node-agent';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { withPublicCode } from '../../packages/node-agent/src/library/errors.ts';
import { createCleanup } from '../support/cleanup.ts';
import { fastTuning } from '../support/embedded.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
let home: string;
let a: Ipam;

async function open(name: string, more: Partial<IpamOptions>): Promise<Ipam> {
  const options = {
    stateDir: join(home, name),
    name: `${name}:5710`,
    listen: ['/ip4/127.0.0.1/tcp/0'],
    tuning: { ...fastTuning, heartbeatMs: 1_000 },
  };
  const ipam = must(await openIpam({ ...options, ...more }));
  cleanup.add(name, ipam.close);
  return ipam;
}

beforeAll(async () => {
  home = createHome(cleanup);
  a = await open('a', { create: true, pools: ['vpn=10.219.0.0/24'] });
}, 120_000);
afterAll(() => cleanup.run());

const advises = (text: string) => ({ error: { message: expect.stringContaining(text) } });

it('the error for an overlapping pool suggests the setPool() call that grows the existing one', async () => {
  expect(await a.setPool('vpm=10.219.0.0/23')).toMatchObject(
    advises("call setPool('vpn=10.219.0.0/23')"),
  );
});

it('the error `unverified` advises import(), whatever text the leader sent', () => {
  expect(withPublicCode(refuse('unverified', 'any text'))).toMatchObject(
    advises('import(data, { complete: true })'),
  );
});

it('a replica without a quorum names the missing replicas, and mentions no containers or CLI commands', async () => {
  const add = async (name: string) => open(name, { join: must(await a.invite()) });
  const others = [await add('b'), await add('c')];
  await until('it has guardians', () => a.agent.status().guardians.members.length === 3);
  await Promise.all(others.map((each) => each.close()));
  const entries = (code: string) => a.agent.status().waiting.filter((each) => each.code === code);
  await until('it misses them by name', () =>
    entries('names').some(({ message }) => message.includes('b:5710')),
  );
  await until('it has no quorum', () => entries('quorum').length > 0);
  for (const entry of entries('quorum'))
    expect(entry.message + hiddenEntrySummary(entry)).not.toContain('containers');
  expect(await a.allocate('laptop', { waitMs: 1 })).toMatchObject(advises('agent.status()'));
  const { waiting, recovery } = a.agent.status();
  expect(JSON.stringify([waiting, recovery])).not.toContain('hedgerow ');
});
