import { expect, test } from 'vitest';
import { formatPrefix, prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { fakeSigner, fakeVerify } from '../../crypto/index.ts';
import { firstEstate } from '../../estate/index.ts';
import { genesisHoldings, genesisRecords, networkIdOf } from '../../membership/genesis.ts';
import type { Genesis } from '../../membership/types.ts';
import { createLedger, createPlainReplica } from '../../replica/index.ts';
import { type Input, maxHoldings } from '../contract/index.ts';
import { step, waitingOf } from '../reducer/index.ts';
import { createNode, estateOf } from '../state/index.ts';

const member = 'a';

/** A single founder whose blocks open at once. */
function founderOf(prefix: Cidr, blockLength: number) {
  const pool = { name: 'p', prefix, blockLength, subnet: 'pool' } as const;
  const genesis: Genesis = {
    cluster: 'test',
    nonce: '0'.repeat(32),
    pools: [pool],
    founders: [{ member, prefixes: [{ pool: pool.name, prefix }] }],
    authorities: [member],
  };
  const [network, verify] = [networkIdOf(genesis), fakeVerify];
  const ledger = createLedger({ network, roots: genesisRecords(genesis), verify, trust: genesis });
  const replica = createPlainReplica({ network, member, storeId: 's', verify, ledger });
  const estate = firstEstate(member, genesisHoldings(genesis, member));
  const register = { ballot: { counter: 0, proposer: member, bootNonce: '' }, estate };
  const state = createNode({ member, genesis, register, store: 's' });
  let nowMs = 1_000;
  const opened: Cidr[] = [];
  function take(input: Input): void {
    const env = { nowMs, random: () => 0.5, signer: fakeSigner(member), verify, replica };
    for (const effect of step(state, input, env).effects) {
      if (effect.type === 'persist') take({ type: 'persisted', write: effect.write });
      if (effect.type !== 'publishBlock') continue;
      opened.push(effect.prefix);
      take({ type: 'published', pool: pool.name, prefix: effect.prefix });
    }
  }
  take({ type: 'start', register, bootNonce: '00' });
  return {
    /** Sends a plugin's block request, 2 s after the previous one, and returns the opened blocks. */
    wish(more: Omit<Extract<Input, { type: 'wanted' }>, 'type' | 'pool'>): readonly Cidr[] {
      nowMs += 2_000;
      opened.length = 0;
      take({ type: 'wanted', pool: pool.name, ...more });
      return [...opened];
    },
    state,
    replica,
  };
}

test.each([
  ['fd00::/64', 120, 'fd00::/100', 'fd00::1000:0/120'],
  ['fd00::/112', 120, 'fd00::/113', 'fd00::8000/120'],
  ['10.0.0.0/24', 28, '10.0.0.0/25', '10.0.0.128/28'],
] as const)(
  'in pool %s, a block request that excludes a large prefix opens a block outside that prefix',
  (...given) => {
    const [prefix, length, excluded, block] = given;
    expect(founderOf(prefix, length).wish({ excluded: [excluded] })).toEqual([block]);
  },
);

test('one write opens enough blocks for all waiting ADDs, and repeating their request opens at most one more', () => {
  const { wish, state } = founderOf('10.0.0.0/16', 26);
  const before = state.nextWrite;
  expect(wish({ count: 1_000 })).toHaveLength(15);
  expect(state.nextWrite - before).toBe(1);
  expect(wish({ count: 1_000 }).length).toBeLessThanOrEqual(1);
  expect(wish({ count: 100_000 })).toHaveLength(64);
});

test('a block request that excludes the whole pool opens nothing, even if repeated, and expires', () => {
  const { wish, state } = founderOf('10.0.0.0/24', 28);
  const excluded: readonly Cidr[] = ['10.0.0.0/25', '10.0.0.128/25'];
  for (let round = 0; round < 20; round++) expect(wish({ excluded })).toEqual([]);
  expect(state.wanted.size).toBe(1);
  for (let round = 0; round < 6; round++) wish({ requested: '10.0.0.3/32' });
  expect([state.wanted.size, state.waitingRequests.size]).toEqual([0, 0]);
});

test('a request for a fixed address opens its block once, and opens nothing outside the pool', () => {
  const { wish } = founderOf('10.0.0.0/24', 28);
  expect(wish({ requested: '10.0.0.77/32' })).toEqual(['10.0.0.64/28']);
  expect(wish({ requested: '10.0.0.78/32' })).toEqual([]);
  expect(wish({ requested: '10.9.0.78/32' })).toEqual([]);
  expect(wish({ requested: 'fd00::5/128' })).toEqual([]);
});

test('scattered fixed addresses get blocks until the estate is too fragmented, which status reports, and other requests still succeed', () => {
  const { wish, state } = founderOf('fd00::/64', 120);
  const { value, family } = prefixOf('fd00::/64');
  const far = (at: number): Cidr =>
    formatPrefix({ family, value: value + BigInt((at + 1) * 1021) * 2n ** 32n + 5n, length: 128 });
  const given = Array.from({ length: 90 }, (_, at) => wish({ requested: far(at) }).length);
  expect([given[0], given.at(-1)]).toEqual([1, 0]);
  expect(estateOf(state).holdings.length).toBeLessThan(maxHoldings);
  const env = { nowMs: 0, replica: founderOf('fd00::/64', 120).replica };
  expect(waitingOf(state, env)).toMatchObject([{ code: 'pieces', pool: 'p' }]);
  expect(wish({ excluded: ['fd00::/120'] })).toHaveLength(1);
});
