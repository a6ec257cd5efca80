// In a run with faults, each kind of agent advises only what its user can call or run.
import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type Agent,
  createAgent,
  type Ipam,
  type IpamOptions,
  initCluster,
  joinCluster,
  must,
  openIpam,
  openRanges,
  type Ranges,
} from '@hedgerow/node-agent';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { program } from '../generators/commandsPage.ts';
import { createCleanup } from '../support/cleanup.ts';
import { fastTuning } from '../support/embedded.ts';
import { advisedCalls, catalogueFor, missingCalls, recoveryFor } from '../support/libraryAdvice.ts';
import { listen } from '../support/rangePeers.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
const tuning = { ...fastTuning, heartbeatMs: 1_000 };
let home = '';
beforeEach(() => {
  home = createHome(cleanup);
});
afterEach(() => cleanup.run());

/** The strings that a person reads. `args` repeats lower layers' texts for programs. */
function textsOf(value: unknown): string[] {
  if (typeof value === 'string') return [value];
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, each]) => (key === 'args' ? [] : textsOf(each)));
}

async function loseQuorum(agent: Agent, stopOthers: () => Promise<unknown>) {
  await until('it has guardians', () => agent.status().guardians.members.length === 3);
  await stopOthers();
  await until('it advises a recovery', () => agent.status().recovery !== undefined);
  return agent.status();
}

/** Takes three members through faults. Returns the first, and all that the library reported, by fault. */
async function runFaults(kind: 'replica' | 'peer') {
  async function tryOpen(name: string, more: Partial<IpamOptions> = {}) {
    const options = { stateDir: join(home, name), name, listen, tuning, ...more };
    const opened = await (kind === 'peer' ? openRanges(options) : openIpam(options));
    if (opened.ok) cleanup.add(name, opened.value.close);
    return opened;
  }
  const open = async (name: string, more?: Partial<IpamOptions>) =>
    must<Ipam | Ranges>(await tryOpen(name, more));
  const a = await open('a', { create: true, pools: ['vpn=10.213.0.0/20,exclude=10.213.15.0/24'] });
  const expiring = must(await a.invite({ ttlMs: 1_000 }));
  const expiresAtMs = Date.now() + 1_000;
  const b = await open('b', { join: must(await a.invite()) });
  const c = await open('c', { join: must(await a.invite()) });
  const unanswered = must(await c.invite());
  await until('the invitation has expired', () => Date.now() > expiresAtMs);
  const expired = await tryOpen('late', { join: expiring });
  const self = await a.remove(a.id, { force: true });
  const excluded = await ('requestRange' in a
    ? a.requestRange({ cidr: '10.213.15.0/24' })
    : a.allocate('x', { requested: ['10.213.15.7'] }));

  const status = await loseQuorum(a.agent, () => Promise.all([b.close(), c.close()]));
  const noQuorum = await ('requestRange' in a
    ? a.requestRange({ waitMs: 50 })
    : a.allocate('laptop', { waitMs: 1 }));
  const removal = await a.remove('b', { signal: AbortSignal.timeout(2_000) });
  must(a.agent.forget('b', {}));
  const forgetting = must(a.agent.aboutForget('b')).message;
  await a.close();
  const unheard = await tryOpen('unheard', { join: unanswered });

  for (const name of ['damaged', 'lost'])
    cpSync(join(home, 'c'), join(home, name), { recursive: true });
  writeFileSync(join(home, 'damaged/hedgerow.db'), 'no database'.repeat(1_000));
  rmSync(join(home, 'lost/hedgerow.db'));
  const [damaged, lost] = [await tryOpen('damaged'), await tryOpen('lost')];
  const refusals = { expired, self, excluded, noQuorum, removal, unheard, damaged, lost };
  return { a, refusals, status, forgetting };
}

it.each(['replica', 'peer'] as const)(
  'a %s advises only calls that it has, and no command without its option',
  async (kind) => {
    const { a, refusals, status, forgetting } = await runFaults(kind);
    for (const [fault, result] of Object.entries(refusals)) expect(result.ok, fault).toBe(false);
    expect(refusals).toMatchObject({
      expired: { error: { cause: 'token-expired' } },
      damaged: { error: { cause: 'storage-corrupt' } },
      lost: { error: { cause: 'state-lost' } },
    });
    const texts = textsOf([refusals, status, forgetting]);
    expect(advisedCalls(texts)).toEqual(
      expect.arrayContaining(['invite', 'remove', 'agent.status']),
    );
    expect(missingCalls(a, [texts, catalogueFor(kind)])).toEqual([]);
    const isBare = (text: string) =>
      /hedgerow [a-z]|`unsafe`| --[a-z]/.test(text) && !text.includes('`api: true`');
    expect(texts.filter(isBare)).toEqual([]);
    const recovery = textsOf([
      status.recovery,
      recoveryFor(kind),
      kind === 'peer' && status.waiting,
    ]);
    expect(recovery.filter((text) => /hold-down|container/.test(text))).toEqual([]);
  },
  120_000,
);

it('a host advises only commands that exist, and no call', async () => {
  async function start(name: string) {
    const places = { stateDir: join(home, name), runDir: join(home, `${name}-run`) };
    const agent = must(await createAgent({ ...places, name, listen, tuning }));
    cleanup.add(name, agent.stop);
    return agent;
  }
  must(initCluster({ stateDir: join(home, 'a'), cluster: 'c', pools: ['pods=10.213.0.0/20'] }));
  const a = await start('a');
  const others: Agent[] = [];
  for (const name of ['b', 'c']) {
    must(await joinCluster({ stateDir: join(home, name), token: must(a.createToken()) }));
    others.push(await start(name));
  }
  const status = await loseQuorum(a, () => Promise.all(others.map((each) => each.stop())));
  const texts = textsOf([status, a.forget('b', {}), a.forget('a', {})]);
  expect(advisedCalls(texts)).toEqual([]);
  const advised = new Set(texts.join('\n').match(/(?<=hedgerow )[a-z-]+/g));
  expect(advised).toContain('status');
  expect(program().commands.map((each) => each.name())).toEqual(
    expect.arrayContaining([...advised]),
  );
}, 120_000);
