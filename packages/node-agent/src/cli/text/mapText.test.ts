import type { Ownership } from '@hedgerow/core/internal/ownership';
import { describe, expect, test } from 'vitest';
import type { BlockUse, NodeReport } from '../../contract/status.ts';
import { badgesOf } from '../../map/badges.ts';
import { mapReport } from '../../member/status/mapReport.ts';
import { mapText, singleLineMap } from './mapText.ts';

function piece(prefix: string, owner: string, disputed = false): Ownership {
  return { pool: 'default', prefix, owner, version: 2, record: '', disputed };
}

function report(pieces: readonly Ownership[], shares: readonly (readonly [string, bigint])[]) {
  return mapReport(
    {
      network: 'sha256:00',
      member: 'mb',
      pools: [{ name: 'default', prefix: '10.0.0.0/24', blockLength: 28, subnet: 'pool' }],
      members: new Map([
        ['ma', { name: 'alder' }],
        ['mb', { name: 'birch' }],
      ]),
      ranges: [],
      unassigned: () => [],
      view: { pieces: () => pieces, shares: () => new Map(shares) },
    },
    'default',
  );
}

const half = report(
  [
    piece('10.0.0.0/25', 'ma'),
    piece('10.0.0.128/26', 'mb'),
    piece('10.0.0.192/28', 'mb'),
    piece('10.0.0.208/29', 'mb'),
    piece('10.0.0.216/29', 'ma'),
    piece('10.0.0.224/28', 'ma', true),
  ],
  [
    ['mb', 88n],
    ['ma', 152n],
  ],
);

function node(
  member: string,
  state: NodeReport['state'],
  blocks?: readonly BlockUse[],
): NodeReport {
  const known = { member, name: '', zone: '', state, dial: [], nodeAddresses: [], owned: [] };
  if (blocks === undefined) return known;
  const used = blocks.reduce((sum, block) => sum + block.used, 0);
  const pools = [{ pool: 'default', used, free: 0, blocks }];
  return { ...known, told: { version: '1', upMs: 1, clockAheadMs: 0, pools } };
}

function open(prefix: string, used: number, usable = 16): BlockUse {
  return { prefix, use: 'committed', used, usable };
}

const [a, b] = ['A', 'B'];

describe('the map', () => {
  test('has the letter of a member in each cell, and a legend in the order of letters', () => {
    const rows = [
      `  ${a}  alder              59.4 %  152    ma`,
      `  ${b}  birch (this host)  34.4 %  88     mb`,
    ];
    expect(mapText(half, { colour: false }).split('\n')).toEqual([
      'default  10.0.0.0/24  6 prefixes, one cell is a /28',
      `  10.0.0.0  ${a?.repeat(8)}${b?.repeat(6)}!.`,
      '  !  disputed: granted to two hosts',
      ...rows.sort(),
      '',
      '  HOST   OWNS',
      '  alder  10.0.0.0/25, 10.0.0.216/29, 10.0.0.224/28',
      '  birch  10.0.0.128/26, 10.0.0.192/28, 10.0.0.208/29',
    ]);
  });

  test('marks under the letters which blocks are in use, in hold-down, or on an unreachable node', () => {
    const resting = { prefix: '10.0.0.176/28', use: 'resting', used: 0, usable: 16 } as const;
    const kept = { prefix: '10.0.0.192/28', use: 'reserve', used: 0, usable: 16 } as const;
    const blocks = [open('10.0.0.128/28', 4), open('10.0.0.144/28', 13, 13), resting, kept];
    const drawn = { ...half, nodes: [node('ma', 'silent'), node('mb', 'here', blocks)] };
    const lines = mapText(drawn, { colour: false }).split('\n');
    expect(lines.slice(2, 7)).toEqual([
      `            xxxxxxxx2# ~  x`,
      '  1-9  tenths of its open blocks are in use',
      '  #    full',
      '  ~    in hold-down: a forgotten host owned it',
      '  x    its host is unreachable',
    ]);
    expect(lines.join('\n')).toMatch(/alder .* unreachable .*ma/);
    expect(lines.join('\n')).toMatch(/birch .* 17 in use .*mb/);
  });

  test('shows a used block without automatically allocated addresses as static, and not as full', () => {
    const drawn = { ...half, nodes: [node('mb', 'here', [open('10.0.0.128/28', 1, 0)])] };
    const text = mapText(drawn, { colour: false });
    expect(text).toMatch(/- +in use, but static/);
    expect(text).not.toContain('#');
  });

  test('is as wide as the terminal', () => {
    const pools = half.pools.map((pool) => ({ ...pool, blockLength: 32 }));
    const widest = (width: number) => {
      const text = mapText({ ...half, pools }, { colour: false, width });
      return Math.max(...text.split('\n').map((line) => line.length));
    };
    expect(widest(80)).toBe(78);
    expect(widest(140)).toBe(126);
    expect(widest(20)).toBeLessThan(60);
  });

  test('has the same text with and without colours, and in its one-line form', () => {
    const coloured = mapText(half, { colour: true });
    expect(coloured).toContain('\u001b[');
    // biome-ignore lint/suspicious/noControlCharactersInRegex: colours begin with an escape character
    const plain = coloured.replaceAll(/\u001b\[[\d;]*m/g, '');
    expect(plain).toBe(mapText(half, { colour: false }));
    const [pool] = half.pools;
    expect(pool && plain.includes(singleLineMap(half, pool, { colour: false }))).toBe(true);
  });

  test('caps address counts at the largest safe JSON integer', () => {
    const whole = mapReport({
      network: 'sha256:00',
      member: 'm',
      pools: [{ name: 'six', prefix: 'fd00::/48', blockLength: 122, subnet: 'pool' }],
      members: new Map(),
      ranges: [],
      unassigned: () => [],
      view: { pieces: () => [piece('fd00::/48', 'm')], shares: () => new Map([['m', 1n << 80n]]) },
    });
    expect(whole.pools[0]?.shares).toEqual([
      { member: 'm', name: '', addresses: Number.MAX_SAFE_INTEGER, share: 1 },
    ]);
    expect(mapText(whole, { colour: false })).toMatch(/100\.0 % {2}2\^53 or more +m$/m);
  });
});

describe("a member's letter and colour on the map", () => {
  const ids = Array.from({ length: 100 }, (_, at) => `12D3KooW${at}`);

  test('use the initial of its name, unless an alphabetically earlier name has it', () => {
    const names = new Map(
      ['birch', 'alder', 'ash', 'cedar'].map((name, at) => [`${ids[at]}`, name]),
    );
    const badges = badgesOf(ids.slice(0, 30), names);
    const [birch, alder, ash, cedar] = [...names.keys()].map((id) => badges.get(id)?.letter);
    expect([alder, birch, cedar]).toEqual(['A', 'B', 'C']);
    expect(ash).not.toMatch(/[ABC]/);
  });

  test('do not depend on the order of members, and the colour not on the other members', () => {
    const all = badgesOf(ids.slice(0, 5));
    expect(badgesOf(ids.slice(0, 5).reverse())).toEqual(all);
    const [first = ''] = ids;
    expect(badgesOf([first]).get(first)?.colour).toBe(all.get(first)?.colour);
  });

  test('give each of up to 62 members a unique letter', () => {
    const letters = (count: number) =>
      new Set([...badgesOf(ids.slice(0, count)).values()].map(({ letter }) => letter)).size;
    expect([letters(26), letters(62), letters(100)]).toEqual([26, 62, 62]);
  });
});

test('the map of a pool with ranges says that its shares count the whole prefix', () => {
  const pools = half.pools.map((pool) => ({ ...pool, range: ['10.0.0.200-10.0.0.210'] }));
  expect(mapText({ ...half, pools }, { colour: false })).toMatch(
    /whole prefix\. Only 10.0.0.200-10.0.0.210 is allocated automatically\.$/m,
  );
});
