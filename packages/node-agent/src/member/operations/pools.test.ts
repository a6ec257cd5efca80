import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import type { Signer } from '@hedgerow/core/internal/crypto';
import { encodeEntry, signAddition, signProperties } from '@hedgerow/core/internal/entries';
import { type Pool, parsePoolSpec } from '@hedgerow/core/internal/pool';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { Agent } from '../../contract/agent.ts';
import type { PoolReport } from '../../contract/pools.ts';
import { startAgent } from '../../entries/startAgent.ts';
import { createKey, loadAuthorityKey, signerOf } from '../identity/keys/index.ts';
import { initCluster } from '../setup/initCluster.ts';

let home = '';
let agent: Agent;
let authority: Signer;
const bootId = '01234567-89ab-cdef-0123-456789abcdef';

async function started(): Promise<Agent> {
  const listen = ['/ip4/127.0.0.1/tcp/0'];
  const [stateDir, runDir] = [join(home, 'state'), join(home, 'run')];
  return must(await startAgent({ stateDir, runDir, listen, name: 'alder', bootId }));
}

/** One node with two pools, of which one was made with an exclusion, for all tests. */
beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), 'hg-pools-'));
  mkdirSync(join(home, 'run'));
  const pools = ['default=10.244.0.0/20', 'lan=10.19.2.0/24,block=28,exclude=10.19.2.0/28'];
  const made = must(
    initCluster({
      stateDir: join(home, 'state'),
      cluster: 'one',
      pools: pools.map((text) => must(parsePoolSpec(text))),
    }),
  );
  authority = signerOf(must(loadAuthorityKey(made.authorityKey)));
  agent = await started();
});
afterAll(async () => {
  await agent.stop();
  rmSync(home, { recursive: true, force: true });
});

const plan = (pool: string, ...changes: string[]) =>
  agent.planPool(pool, changes, authority.member);

function change(pool: string, ...changes: string[]): void {
  const signed = signProperties(authority, must(plan(pool, ...changes)).change);
  must(agent.publishMembership([encodeEntry(signed)]));
}

function poolNamed(name: string): PoolReport | undefined {
  return agent.pools().find((pool) => pool.name === name);
}

function told(name: string): Pool {
  return JSON.parse(readFileSync(join(home, 'run', bootId, 'pools', name, 'pool.json'), 'utf8'));
}

it.each<[string, string, string, RegExp]>([
  ['lann', 'routes=none', 'unknown-pool', /"lann"\. Did you mean "lan"\? There are: default, lan/],
  ['lan', 'gatway=10.19.2.9', 'bad-pool', /property "gatway"\. Did you mean "gateway"\?/],
  ['lan', 'gateway', 'bad-pool', /"gateway" is not KEY=VALUE/],
  ['lan', 'block=26', 'bad-pool', /block cannot change/],
  ['lan', 'rest=2d', 'bad-pool', /0s and 24h/],
  ['lan', 'exclude=10.19.2.0/28', 'same', /already has these/],
  ['lan', 'exclude=default', 'ownerless', /10\.19\.2\.0\/28 was excluded when .* no host owns it/],
  ['lan', 'exclude=10.19.2.0/29', 'ownerless', /10\.19\.2\.8\/29 .* exclude\+=10\.19\.2\.8\/29/],
])(
  'changing the pool %s with "%s" is refused with the code %s, and nothing changes',
  (pool, text, code, message) => {
    const planned = plan(pool, text);
    if (planned.ok) throw new Error('planned');
    expect(planned.error.code).toBe(code);
    expect(planned.error.message).toMatch(message);
    expect(planned.error.message).toMatch(/Nothing was changed\.$/);
  },
);

it('a key that is not an authority cannot change a pool', () => {
  const nonMember = signerOf(createKey());
  expect(agent.planPool('lan', ['routes=none'], nonMember.member)).toMatchObject({
    error: { code: 'not-authority' },
  });
  const { change: body } = must(plan('lan', 'routes=none'));
  const entry = encodeEntry(signProperties(nonMember, body));
  expect(agent.publishMembership([entry])).toMatchObject({ error: { code: 'not-authority' } });
  expect(poolNamed('lan')?.routes).toBe('default');
});

it('a newly excluded address stays with its container, is not allocated again, and is still excluded after a restart', async () => {
  const { address } = must(await agent.allocate({ pool: 'default', attachment: 'a' }));
  const changes = [`exclude+=${address}`, 'gateway=10.244.0.99', 'exclude-=10.244.0.1'];
  const planned = must(plan('default', ...changes));
  expect(planned.after.kept).toMatchObject([{ address, container: 'a' }]);
  change('default', ...changes, 'rest=0s');
  expect(told('default')).toMatchObject({
    exclude: [`${address}/32`],
    gateway: '10.244.0.99',
    restMs: 0,
  });
  expect(await agent.allocate({ pool: 'default', attachment: 'a' })).toMatchObject({
    value: { address, gateway: '10.244.0.99' },
  });
  must(agent.release({ attachment: 'a' }));
  expect(must(agent.showAddress(address)).reserved).toContain('excludes it');
  const given: string[] = [];
  for (let at = 0; at < 60; at++) {
    given.push(must(await agent.allocate({ pool: 'default', attachment: `b${at}` })).address);
  }
  expect(given).not.toContain(address);
  const before = agent.pools();
  await agent.stop();
  agent = await started();
  expect(agent.pools()).toEqual(before);
  expect(told('default').exclude).toEqual([`${address}/32`]);
});

it('the default quota is reported as waived only in a small pool', () => {
  expect(poolNamed('lan')?.isQuotaWaived).toBe(true);
  expect(must(plan('lan', 'quota=90%')).after.isQuotaWaived).toBeUndefined();
  expect(must(plan('default', 'disabled=true')).after.isQuotaWaived).toBeUndefined();
});

it("a plan that replaces a pool's range warns of the dropped addresses, and says how to restore them", () => {
  change('lan', 'range=10.19.2.100-10.19.2.199');
  const dropped = (text: string) =>
    must(plan('lan', text)).warnings.filter((each) => each.includes('replaced'));
  expect(dropped('range=10.19.2.150-10.19.2.220')).toEqual([
    expect.stringMatching(
      /: 10.19.2.100-10.19.2.149\. .* set lan range\+=10.19.2.100-10.19.2.149$/,
    ),
  ]);
  for (const text of ['range=10.19.2.90-220', 'range-=10.19.2.100', 'range=default'])
    expect(dropped(text)).toEqual([]);
  change('lan', 'range=default');
});

it('an authority cannot remove itself while a pool change has only its signature', () => {
  change('lan', 'quota=40%');
  const next = createKey().member;
  const { properties } = must(agent.planAuthorities([authority.member, next], authority.member));
  expect(properties).toEqual([]);
  expect(agent.planAuthorities([next], authority.member)).toMatchObject({
    error: { code: 'last-word', message: expect.stringContaining('pool changes') },
  });
});

it('a pool that an authority adds can be allocated from and changed without a restart', async () => {
  const ask = (text: string) => agent.planAddition(text, authority.member);
  expect(ask('more')).toMatchObject({ error: { code: 'bad-pool' } });
  expect(ask('more=10.244.3.0/24')).toMatchObject({ error: { code: 'pools-overlap' } });
  expect(ask('lan=10.9.0.0/22')).toMatchObject({
    error: { message: expect.stringContaining('two pools have this name') },
  });
  expect(agent.planAddition('more=10.9.0.0/22', createKey().member)).toMatchObject({
    error: { code: 'not-authority' },
  });
  const text = 'more=10.9.0.0/22,block=28,exclude=10.9.0.0/28,low-free=2';
  const { addition, isAsked, waits } = must(ask(text));
  expect({ isAsked, waits }).toMatchObject({
    isAsked: false,
    waits: expect.stringContaining('for this host'),
  });
  must(agent.publishMembership([encodeEntry(signAddition(authority, addition))]));
  await vi.waitFor(() => expect(ask(text)).toMatchObject({ error: { code: 'same' } }), 30_000);
  expect(told('more')).toMatchObject({ prefix: '10.9.0.0/22' });
  const { address } = must(await agent.allocate({ pool: 'more', attachment: 'm' }));
  expect(address).toMatch(/^10\.9\.0\.(1[6-9]|[23])/);
  expect(plan('more', 'exclude=default')).toMatchObject({ error: { code: 'ownerless' } });
  expect(must(plan('more', 'exclude+=10.9.1.0/28')).after.exclude).toHaveLength(2);
  change('more', 'exclude+=10.9.1.0/28');
  expect(must(plan('more', 'exclude-=10.9.1.0/28')).after.exclude).toHaveLength(1);
});
