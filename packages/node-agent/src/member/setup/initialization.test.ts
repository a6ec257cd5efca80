import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { genesisHoldings } from '@hedgerow/core/internal/membership';
import type { Pool } from '@hedgerow/core/internal/pool';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { storedGenesis } from '../runtime/storedSet.ts';
import { openState, prepareKey } from '../store/index.ts';
import { readExistingMember } from './createMember.ts';
import {
  type InitOptions,
  initCluster,
  initStagedCluster,
  resolveStagedCluster,
  stagedClusterPath,
} from './initCluster.ts';
import { type JoinOptions, joinCluster } from './joinCluster.ts';

let home: string;
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'hedgerow-birth-'));
});
afterEach(() => rmSync(home, { recursive: true, force: true }));

const pools: readonly Pool[] = [
  { name: 'default', prefix: '10.244.0.0/16', blockLength: 26, subnet: 'pool' },
];

function genesisIn(stateDir: string) {
  const { store } = must(openState(stateDir));
  const { genesis, network } = store.identity;
  const register = must(store.loadRegister());
  store.close();
  return { genesis: storedGenesis(genesis, network), register };
}

describe('init', () => {
  it('gives a sole founder every pool, in its register and in the genesis', () => {
    const stateDir = join(home, 'a');
    const born = must(initCluster({ stateDir, cluster: 'demo', pools }));
    const { genesis, register } = genesisIn(stateDir);
    expect(genesisHoldings(genesis, born.member)).toEqual(register.estate.holdings);
    expect(register.estate.holdings).toMatchObject([{ prefix: '10.244.0.0/16', use: 'reserve' }]);
  });

  it("accepts pools in the command line's syntax, and refuses a malformed one", () => {
    const stateDir = join(home, 'a');
    must(initCluster({ stateDir, cluster: 'demo', pools: ['a=10.1.0.0/16,block=28', ...pools] }));
    const [first, second] = genesisIn(stateDir).genesis.pools;
    expect(first).toEqual({ name: 'a', prefix: '10.1.0.0/16', blockLength: 28, subnet: 'pool' });
    expect(second).toEqual(pools[0]);
    const wrong = initCluster({ stateDir: join(home, 'b'), cluster: 'demo', pools: ['a'] });
    expect(wrong).toMatchObject({ error: { code: 'bad-pool' } });
    expect(existsSync(join(home, 'b'))).toBe(false);
  });

  it('refuses a state directory that is already initialized, and changes nothing', () => {
    const stateDir = join(home, 'a');
    const first = must(initCluster({ stateDir, cluster: 'demo', pools }));
    expect(initCluster({ stateDir, cluster: 'other', pools })).toMatchObject({
      error: { code: 'state-used' },
    });
    expect(must(openState(stateDir)).key.member).toBe(first.member);
  });

  it('gives other founders the prefixes listed for them, and this node the rest of the pool', () => {
    const friend = must(prepareKey(join(home, 'b'))).member;
    const founders = [
      { member: friend, prefixes: [{ pool: 'default', prefix: '10.244.64.0/18' }] },
    ];
    const stateDir = join(home, 'a');
    const { member } = must(initCluster({ stateDir, cluster: 'demo', pools, founders }));
    const { genesis } = genesisIn(stateDir);
    expect(genesisHoldings(genesis, friend)).toMatchObject([{ prefix: '10.244.64.0/18' }]);
    expect(genesisHoldings(genesis, member).map(({ prefix }) => prefix)).toEqual([
      '10.244.0.0/18',
      '10.244.128.0/17',
    ]);
  });

  it("refuses founders' prefixes that overlap or lie outside their pool", () => {
    const member = must(prepareKey(join(home, 'b'))).member;
    const sharing = (...prefixes: string[]) =>
      initCluster({
        stateDir: join(home, 'a'),
        cluster: 'demo',
        pools,
        founders: [{ member, prefixes: prefixes.map((prefix) => ({ pool: 'default', prefix })) }],
      });
    expect(sharing('10.244.0.0/17', '10.244.64.0/18')).toMatchObject({
      error: { code: 'genesis' },
    });
    expect(sharing('10.9.0.0/16')).toMatchObject({ error: { code: 'genesis' } });
    expect(existsSync(join(home, 'a', 'key'))).toBe(false);
  });

  it.each([
    [{}, 'bad-option', '`cluster` must be a string, not undefined'],
    [
      { cluster: 'demo', pools: 'a=10.0.0.0/8' },
      'bad-option',
      '`pools` must be a list, not "a=10.0.0.0/8"',
    ],
    [{ cluster: 'demo', pools: [{}] }, 'bad-pool', '`pool.name` must be a string, not undefined'],
    [{ cluster: 'A b', pools }, 'genesis', '`cluster` must be 1 to 63 of a-z, 0-9 and "-"'],
  ])('says which option of %j is wrong, and changes nothing', (options, code, message) => {
    const stateDir = join(home, 'a');
    const refused = initCluster({ stateDir, ...options } as unknown as InitOptions);
    expect(refused).toEqual({ ok: false, error: { code, message } });
    expect(existsSync(stateDir)).toBe(false);
  });

  it('uses the key that prepareKey created, after which prepareKey is refused', () => {
    const stateDir = join(home, 'a');
    const { member } = must(prepareKey(stateDir));
    expect(must(prepareKey(stateDir)).member).toBe(member);
    expect(must(initCluster({ stateDir, cluster: 'demo', pools })).member).toBe(member);
    expect(existsSync(join(stateDir, 'prepared-key'))).toBe(false);
    expect(prepareKey(stateDir)).toMatchObject({ error: { code: 'state-used' } });
  });
});

it('joinCluster refuses a call without a token', async () => {
  const refused = await joinCluster({ stateDir: join(home, 'a') } as unknown as JoinOptions);
  expect(refused).toMatchObject({
    error: { code: 'bad-option', message: expect.stringContaining('`token`') },
  });
});

describe('a cluster that is founded provisionally', () => {
  it("becomes the node's cluster only when its cluster id is the chosen one", () => {
    const stateDir = join(home, 'a');
    const first = must(initStagedCluster({ stateDir, cluster: 'demo', pools }));
    const founded = must(initStagedCluster({ stateDir, cluster: 'demo', pools }));
    expect(founded.network).not.toBe(first.network);
    expect(must(readExistingMember(stateDir))).toBeUndefined();
    const { member, network } = founded;
    expect(must(resolveStagedCluster(stateDir, network))).toEqual({ member, network });
    expect(must(readExistingMember(stateDir))).toEqual({ member, network });
    expect(existsSync(stagedClusterPath(stateDir))).toBe(false);
    expect(must(resolveStagedCluster(stateDir, network))).toBeUndefined();
  });

  it('is deleted when another cluster is chosen, but not while its store is open', () => {
    const stateDir = join(home, 'a');
    const { network } = must(initStagedCluster({ stateDir, cluster: 'demo', pools }));
    const looking = must(openState(stagedClusterPath(stateDir)));
    expect(resolveStagedCluster(stateDir, 'sha256:other')).toMatchObject({
      error: { code: 'storage-busy' },
    });
    looking.store.close();
    expect(existsSync(stagedClusterPath(stateDir))).toBe(true);
    expect(must(resolveStagedCluster(stateDir, `${network}0`))).toBeUndefined();
    expect(existsSync(stagedClusterPath(stateDir))).toBe(false);
  });
});
