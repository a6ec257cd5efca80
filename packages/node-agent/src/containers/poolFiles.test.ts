/** Pins the bytes of `pool.json`, which released plugins read, and the reducer's input. */

import { createHash } from 'node:crypto';
import { must } from '@hedgerow/core';
import { parseAddress, prefixOf } from '@hedgerow/core/address';
import { formatPoolFile } from '@hedgerow/core/internal/claims';
import { type Pool, parsePoolSpec } from '@hedgerow/core/internal/pool';
import { expect, test } from 'vitest';
import type { Host } from './host.ts';
import { createPoolFiles } from './poolFiles.ts';

type Found = Partial<
  Record<
    'own' | 'routers' | 'members' | 'revoked' | 'foreign' | 'held' | 'fenced' | 'blocks',
    readonly string[]
  >
>;

const addressOf = (text: string) => must(parseAddress(text));

/** The file, and then the reducer's input, of a node in zone `a`. */
function published(spec: string, found: Found): string {
  const {
    own = [],
    routers = [],
    members = [],
    foreign = [],
    held = [],
    fenced = [],
    blocks = [],
  } = found;
  const pool = must(parsePoolSpec(`p=${spec}`));
  const finding = (text: string) => ({ pool: 'p', text, address: addressOf(text) });
  const fence = { generation: 1, statements: new Map(), range: [], fenced: fenced.map(prefixOf) };
  const holdings = blocks.map((prefix) => ({ pool: 'p', prefix, use: 'committed' }));
  let text = '';
  const parts = {
    pools: [pool],
    options: { zone: 'a' },
    env: {
      replica: {
        members: new Map(members.map((host) => [host, { nodeAddresses: [host] }])),
        admissions: { isAdmitted: (member: string) => !found.revoked?.includes(member) },
        fences: { of: () => new Map([['p', fence]]) },
      },
    },
    findings: {
      readAddresses: () => undefined,
      addresses: own.map(addressOf),
      localNetwork: { networks: [], routers: routers.map(addressOf) },
      foreign: { machines: foreign.map(finding) },
      held: held.map(finding),
    },
    shell: {
      state: { blocks: new Map(), register: { value: { estate: { holdings } } } },
      dispatch(input: object) {
        text += JSON.stringify(input);
      },
    },
    runDirectory: {
      setPools(pools: readonly Pool[]) {
        text += pools.map((each) => formatPoolFile(each, 30_000)).join('');
        return true;
      },
    },
  } as unknown as Host;
  createPoolFiles(() => parts).write();
  return text;
}

const everyCause: Found = {
  own: ['198.18.0.20', '192.0.2.1'],
  routers: ['198.18.0.1', '198.18.0.21'],
  members: ['198.18.0.9', '198.18.0.200'],
  foreign: ['198.18.0.30', '198.18.0.65'],
  held: ['198.18.0.41', '198.18.0.40', '198.18.0.30', '198.18.0.66'],
  fenced: ['198.18.0.64/28', '198.19.0.0/24'],
};

test('pool.json matches its snapshot if no address is withheld', () => {
  expect(published('198.18.0.0/24', {})).toMatchSnapshot();
});

test.each([
  'block=26',
  'exclude=198.18.0.8/30,gateway=198.18.0.21',
  'range=198.18.0.16-198.18.0.99,static=198.18.0.40/30',
  'zone=a',
  'zone=b,static=198.18.0.40/30',
])('pool.json lists the addresses withheld for every cause, in a pool with %s', (settings) => {
  expect(published(`198.18.0.0/24,${settings}`, everyCause)).toMatchSnapshot();
});

test.each([
  [
    '198.18.0.0/15',
    '198.18.170.0/26',
    (at: number, last: number) => `198.18.${at >> 2}.${(at & 3) * 64 + last}`,
    32,
  ],
  [
    '2001:db8:aaaa:bbbb::/64',
    '2001:db8:aaaa:bbbb:cccc:dddd:680:0/122',
    (at: number, last: number) => `2001:db8:aaaa:bbbb:cccc:dddd:${at + 1}:${last}`,
    128,
  ],
])(
  'pool.json of %s matches its snapshot with more withheld addresses than it can list',
  (prefix, block, address, bits) => {
    const many = (last: number) => Array.from({ length: 700 }, (_, at) => address(at, last));
    const text = published(prefix, {
      own: [address(699, 3)],
      members: many(5),
      foreign: many(7),
      held: many(9),
      fenced: many(11).map((each) => `${each}/${bits}`),
      blocks: [block],
    });
    expect(createHash('sha256').update(text).digest('hex')).toMatchSnapshot();
  },
);

test("a revoked member's announcement withholds nothing", () => {
  const text = published('198.18.0.0/24', {
    members: ['198.18.0.5', '198.18.0.9'],
    revoked: ['198.18.0.5'],
  });
  expect(text).toContain('"exclude":["198.18.0.9/32"]');
});

test.each(['members', 'foreign'])(
  'if pool.json cannot exclude all machines (%s), it lists this host and those in open blocks first',
  (kind) => {
    const machines = Array.from(
      { length: 1000 },
      (_, at) => `198.18.${at >> 2}.${(at & 3) * 64 + 9}`,
    );
    const found = { [kind]: machines, own: ['198.18.255.9'], blocks: ['198.18.249.0/26'] };
    const [file = ''] = published('198.18.0.0/16', found).split('\n');
    const { exclude } = JSON.parse(file);
    expect(exclude.slice(0, 2)).toEqual(['198.18.255.9/32', '198.18.249.9/32']);
    expect(exclude).toHaveLength(512);
  },
);
