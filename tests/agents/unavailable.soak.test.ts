// `addr show`, `/v1/block`, the totals and the metrics agree with what the built plugin allocates from a running agent.

import { must } from '@hedgerow/core';
import { formatAddress, parseAddress, prefixOf } from '@hedgerow/core/address';
import { encodeEntry, signProperties } from '@hedgerow/core/internal/entries';
import type { Agent } from '@hedgerow/node-agent';
import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { createMetrics } from '../../packages/node-agent/src/api/metrics.ts';
import type * as findings from '../../packages/node-agent/src/containers/findings.ts';
import {
  loadAuthorityKey,
  signerOf,
} from '../../packages/node-agent/src/member/identity/keys/index.ts';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import { createEmbeddedNode, type EmbeddedNode } from '../support/embeddedNode.ts';
import { until } from '../support/until.ts';

/** What the agent finds on its host, in place of the kernel's answers. */
const host = vi.hoisted(() => ({ live: [] as string[], foreign: [] as string[] }));

function parsed(text: string) {
  return { text, address: must(parseAddress(text)) };
}

vi.mock('../../packages/node-agent/src/containers/leaks/liveAddresses.ts', async (original) => ({
  ...(await original<object>()),
  scanAddresses: async () => ({
    addresses: host.live.map((text) => ({ ...parsed(text), process: '1' })),
  }),
}));
vi.mock('../../packages/node-agent/src/containers/findings.ts', async (original) => {
  const real = await original<typeof findings>();
  const openFindings: typeof real.openFindings = async (...args) => {
    const store = await real.openFindings(...args);
    const seen = { pool, mac: '02:00:00:00:00:01', device: 'eth0', seenAtMs: 0 };
    store.setForeign({
      ...store.foreign,
      machines: host.foreign.map((text) => ({ ...parsed(text), ...seen })),
    });
    return Object.assign(store, { setForeign: () => undefined });
  };
  return { ...real, openFindings };
});

const pool = 'default';
const [poolSize, blockSize] = [32, 8];

function scenariosIn(prefix: string, bits: number) {
  const whole = prefixOf(prefix);
  const all = Array.from({ length: poolSize }, (_, at) =>
    formatAddress({ ...whole, value: whole.value + BigInt(at) }),
  );
  const some = fc.subarray(all, { maxLength: 3 });
  const four = fc.nat(7).map((at) => `${all[at * 4]}/${bits - 2}`);
  return fc.record({
    all: fc.constant(all),
    spec: fc
      .constantFrom('pool', 'block')
      .map((subnet) => `${pool}=${prefix},block=${bits - 3},subnet=${subnet}`),
    blocks: fc.constant(
      all.filter((_, at) => at % blockSize === 0).map((first) => `${first}/${bits - 3}`),
    ),
    hosts: some,
    live: some,
    foreign: some,
    allocated: fc.nat(5),
    released: fc.nat(2),
    fenced: fc.array(four, { maxLength: 2 }),
    settings: fc
      .tuple(four, four)
      .chain(([excluded, statics]) =>
        fc.subarray([`exclude+=${excluded}`, `static+=${statics}`, `range=${all[3]}-${all[26]}`]),
      ),
    stop: fc.constantFrom([], [], [], [], ['disabled=true'], ['zone=elsewhere']),
  });
}

const scenarios = fc.oneof(scenariosIn('10.96.0.0/27', 32), scenariosIn('fd00:96::/123', 128));
type Scenario = typeof scenarios extends fc.Arbitrary<infer Value> ? Value : never;

/** Containers start first, so that fences and settings also cover addresses that are in use or in cooldown. */
async function arrange(cleanup: Cleanup, scenario: Scenario): Promise<EmbeddedNode> {
  const { spec, hosts, live, foreign, fenced } = scenario;
  Object.assign(host, { live, foreign });
  const options = {
    nodeAddresses: ['127.0.0.1', ...hosts],
    restMs: 3_600_000,
    leakCollection: 'off',
  } as const;
  const node = await createEmbeddedNode(cleanup, spec, options);
  const { agent } = node;
  await agent.untilReady();
  await until('the hosts are known', () =>
    hosts.every((each) => must(agent.showAddress(each)).reserved !== undefined),
  );
  for (let at = 0; at < scenario.allocated; at++)
    addressOf(await node.cni('ADD', `early-${at}`, patient));
  for (let at = 0; at < scenario.released; at++) await node.cni('DEL', `early-${at}`);
  if (fenced.length > 0) must(await agent.migrate({ pool, step: 'begin', range: fenced }));
  const authority = signerOf(must(loadAuthorityKey(`${node.options.stateDir}/authority.key`)));
  for (const setting of [...scenario.settings, ...scenario.stop]) {
    const before = JSON.stringify(agent.pools());
    const { change } = must(agent.planPool(pool, [setting], authority.member));
    must(agent.publishMembership([encodeEntry(signProperties(authority, change))]));
    await until(`${setting} applies`, () => JSON.stringify(agent.pools()) !== before);
  }
  return node;
}

/** An ADD that should succeed may wait long for its block. One that should fail need not. */
const [patient, hasty] = [{ ipam: { waitMs: 60_000 } }, { ipam: { waitMs: 100 } }];

async function scrape(agent: Agent): Promise<(use: string) => number> {
  const metrics = createMetrics(agent, '0');
  const text = await metrics.text();
  metrics.stop();
  return (use) =>
    Number(text.match(`hedgerow_pool_addresses{pool="${pool}",use="${use}"} (\\d+)`)?.[1]);
}

async function compare(node: EmbeddedNode, { all, blocks }: Scenario): Promise<void> {
  const { agent } = node;
  const unallocated = all
    .map((each) => must(agent.showAddress(each)))
    .filter(({ holder }) => holder === undefined);
  const available = unallocated.filter(({ reserved }) => !reserved).map(({ address }) => address);
  const refused = unallocated.filter(({ reserved }) => reserved);

  const listed = blocks.flatMap((block) => must(agent.showBlock(block)).addresses);
  expect(listed.filter(({ state }) => state === 'reserved')).toMatchObject(
    refused.map(({ address, reserved }) => ({ address, reason: reserved })),
  );

  const [totals] = must(await agent.poolTotals());
  expect(Number(totals?.inUse)).toBe(poolSize - unallocated.length);
  expect(Number(totals?.free) + Number(totals?.cooldown)).toBe(available.length);
  expect(Number(totals?.withheld) + Number(totals?.neverAllocatable)).toBe(refused.length);

  const metric = await scrape(agent);
  expect(metric('used')).toBe(Number(totals?.inUse));
  expect(metric('withheld')).toBe(Number(totals?.withheld));

  const allocated: string[] = [];
  for (let at = 0; at < metric('free') + metric('reserve'); at++)
    allocated.push(addressOf(await node.cni('ADD', `next-${at}`, patient)));
  expect((await node.cni('ADD', 'one-too-many', hasty)).ok).toBe(false);
  expect((await agent.poolCounts())[0]).toMatchObject({ free: 0, reserve: 0 });

  const requested: string[] = [];
  for (const [at, { address, reserved }] of unallocated.entries()) {
    if (allocated.includes(address)) continue;
    const call = { args: `IP=${address}`, ...(reserved ? hasty : patient) };
    if ((await node.cni('ADD', `request-${at}`, call)).ok) requested.push(address);
  }
  expect(requested).toHaveLength(metric('static'));
  expect(new Set([...allocated, ...requested])).toEqual(new Set(available));
}

test('addr show, the block listing, the totals and the metrics agree with what the plugin allocates', async () => {
  const agrees = fc.property(scenarios, async (scenario) => {
    const cleanup = createCleanup();
    try {
      await compare(await arrange(cleanup, scenario), scenario);
    } finally {
      await cleanup.run();
    }
  });
  await fc.assert(agrees, { numRuns: 15, endOnFailure: true });
});
