import { ok, refuse } from '@hedgerow/core';
import { prefixOf } from '@hedgerow/core/address';
import { expect, it } from 'vitest';
import type { MigrationReport } from '../../contract/migrations.ts';
import type { PoolReport } from '../../contract/pools.ts';
import { countRefusals, type ImportFacts, planSteps, planText } from './plan.ts';

const address = '10.244.1.9';
const lease = { address, network: 'old', container: 'web', interface: 'eth0' };
const pool = { name: 'default', prefix: '10.244.0.0/16', exclude: [], stickyMs: 0 };

function cluster(stage?: string, held: readonly string[] = [], changes: object = {}) {
  const migration = { pool: 'default', state: 'open', members: [{ stage, held }] };
  return {
    pools: [{ ...pool, ...changes } as unknown as PoolReport],
    migrations: stage ? [migration as unknown as MigrationReport] : [],
    members: 1,
  };
}

const free: ImportFacts['allocator'] = {
  holder: () => ok(undefined),
  probe: () => ok({ pool: 'default' }),
};
const elsewhere = { ...free, probe: () => ok({ pool: 'default', from: 'birch' }) };
const heldBy = (network: string, container: string) => ({
  ...free,
  holder: () => ok({ network, attachment: { container, interface: 'eth0' } }),
});

const switched: ImportFacts = {
  allocator: free,
  cluster: cluster(),
  netnsByAddress: new Map([[address, '/run/netns/web']]),
  locate: () => ({ sandboxes: [] }),
  onHost: [],
  subnets: [prefixOf('10.244.1.0/24')],
  space: [prefixOf('10.244.1.0/25')],
};
const before: ImportFacts = { ...switched, whyUnlisted: '--ippools was not given' };
const sandboxes = [{ path: '/run/netns/web', inode: '1' }];
const hidden: ImportFacts = { ...before, netnsByAddress: new Map(), locate: () => ({ sandboxes }) };
const uncertain: ImportFacts = { ...hidden, locate: () => ({ sandboxes, isUncertain: true }) };
const { locate: _, ...ofDocker } = hidden;

it("fences the host's own addresses, except those that its range reserves", () => {
  const onHost = ['10.244.1.0', '10.244.1.1', '10.244.1.7'];
  const fencedIn = (subnet: string) =>
    planSteps(
      {
        ...before,
        netnsByAddress: new Map(),
        onHost,
        cluster: cluster(undefined, [], { subnet, blockLength: 24 }),
      },
      [],
    ).map((step) => step.address);
  expect([fencedIn('block'), fencedIn('pool')]).toEqual([['10.244.1.7'], onHost]);
});

it.each<[string, ImportFacts, string]>([
  ['is on no interface of its sandbox', hidden, 'adopt'],
  ['may be that of an unidentified sandbox', uncertain, 'hold'],
  [
    'lost its sandbox after it was adopted',
    { ...uncertain, allocator: heldBy('old', 'web'), cluster: cluster('importing') },
    'hold',
  ],
  ['is an endpoint of Docker on no interface', ofDocker, 'adopt'],
  ['is in two namespaces', { ...before, duplicates: new Map([[address, '']]) }, 'refused'],
  [
    'was adopted with another network of the range',
    { ...before, allocator: heldBy('other', 'web') },
    'adopted',
  ],
  ['is in use', before, 'adopt'],
  ['is on no interface', { ...before, netnsByAddress: new Map() }, 'gone'],
  ['is on the host', { ...before, netnsByAddress: new Map(), onHost: [address] }, 'hold'],
  ['is in no pool', { ...before, cluster: { ...cluster(), pools: [] } }, 'refused'],
  ['is the gateway of new containers', { ...before, gateways: [address] }, 'refused'],
  [
    'is reserved',
    { ...before, allocator: { ...free, probe: () => refuse('reserved', '') } },
    'hold',
  ],
  ["is in another node's block", { ...before, allocator: elsewhere }, 'adopt'],
  ['is in a shared block', { ...before, allocator: elsewhere, isInterleaved: true }, 'hold'],
  ['was adopted', { ...before, allocator: heldBy('old', 'web') }, 'adopted'],
  ['was held', { ...before, cluster: cluster('importing', [address]) }, 'held'],
  ['is live twice', { ...before, allocator: heldBy('new', 'db') }, 'refused'],
  ['has a claim left from an undone import', { ...before, allocator: heldBy('old', 'db') }, 'hold'],
  [
    'has a leftover claim after an interrupted import',
    { ...switched, allocator: heldBy('old', 'db'), cluster: cluster('importing') },
    'hold',
  ],
  [
    'was allocated again after the import',
    { ...switched, allocator: heldBy('old', 'db'), cluster: cluster('imported') },
    'gone',
  ],
])(
  'the import plan gives the matching state, such as adopt, hold or refused, to a leased address that %s',
  (_, facts, state) => {
    expect(planSteps(facts, [lease]).map((step) => step.state)).toEqual([state]);
  },
);

it.each<[string, ImportFacts, readonly string[]]>([
  ['stops the import', before, ['refused']],
  ['is held once the network file uses Hedgerow', switched, ['hold']],
  ['is held where the old allocator never allocates', { ...before, space: [] }, ['hold']],
  ['is held on the host', { ...before, netnsByAddress: new Map(), onHost: [address] }, ['hold']],
  ['is ignored outside the subnets', { ...before, subnets: [] }, []],
  ['is ignored where Hedgerow allocated it', { ...before, allocator: heldBy('new', 'db') }, []],
  [
    'is ignored where the pool excludes it',
    { ...before, cluster: cluster(undefined, [], { exclude: ['10.244.1.8/30'] }) },
    [],
  ],
])('an address in use without a lease %s', (_, facts, states) => {
  expect(planSteps(facts, []).map((step) => step.state)).toEqual(states);
});

it("the import requests another node's block to adopt a pod with a sticky address", () => {
  const sticky = cluster(undefined, [], { stickyMs: 60_000 });
  const facts = { ...before, allocator: elsewhere, isInterleaved: true, cluster: sticky };
  const named = { ...lease, stickyName: 'shop/db-0:eth0' };
  expect(planSteps(facts, [named])).toMatchObject([{ state: 'adopt', from: 'birch' }]);
});

it('the import plan names the namespace and the cause of a refusal', () => {
  const rest = {
    objections: ['no pool'],
    notes: [],
    ranges: [],
    exclusions: [],
    isSwitched: false,
  };
  const plan = { steps: planSteps(before, []), ...rest };
  expect(countRefusals(plan)).toBe(2);
  expect(planText(plan)).toContain(
    `REFUSE  ${address}: in use in /run/netns/web, but --ippools was not given`,
  );
});

it("the import holds the pool's gateway address if an unlisted container has it, unless new containers use that gateway", () => {
  const facts = { ...before, cluster: cluster(undefined, [], { gateway: address }) };
  expect(planSteps(facts, [])).toMatchObject([{ address, state: 'hold' }]);
  expect(planSteps({ ...facts, gateways: [address] }, [])).toEqual([]);
});
