import { expect, test } from 'vitest';
import type { BlockUse, NodeReport, PoolMap } from '../../contract/status.ts';
import { type MapData, mapText } from './mapText.ts';

function node(name: string, state: NodeReport['state'], blocks?: readonly BlockUse[]): NodeReport {
  const known = {
    member: `id-${name}`,
    name,
    zone: '',
    state,
    dial: [],
    nodeAddresses: [],
    owned: [],
  };
  if (blocks === undefined) return known;
  const pools = [{ pool: 'default', used: 0, free: 0, blocks }];
  return { ...known, told: { version: '1', upMs: 1, clockAheadMs: 0, pools } };
}

const open = (prefix: string, used: number): BlockUse => ({
  prefix,
  use: 'committed',
  used,
  usable: 253,
});
const range = (name: string, prefix: string) => ({ member: `id-${name}`, name, prefix });
const share = (name: string) => ({ member: `id-${name}`, name, addresses: 256, share: 0.5 });

const pool: PoolMap = {
  name: 'default',
  prefix: '10.22.0.0/21',
  blockLength: 24,
  pieces: [],
  shares: ['h10', 'h2', 'h1'].map(share),
  ranges: [range('h1', '10.22.0.0/24'), range('h10', '10.22.1.0/24'), range('h2', '10.22.2.0/24')],
  unassigned: ['10.22.3.0/24', '10.22.4.0/22'],
};

function linesOf(data: Partial<MapData>): readonly string[] {
  const report = { network: 'sha256:00', member: 'id-h1', pools: [pool], ...data };
  return mapText(report, { colour: false }).split('\n');
}

test('a pool of ranges shows how full each range is, without shares, letters or the tunnel', () => {
  const spare = { prefix: '10.22.4.0/22', use: 'reserve', used: 0, usable: 1024 } as const;
  const nodes = [
    {
      ...node('h1', 'here', [open('10.22.0.0/24', 2), spare]),
      tunnelAddresses: ['10.22.0.2', 'fd00::2'],
    },
    node('h2', 'connected', [open('10.22.2.0/24', 253)]),
    node('h3', 'connected', []),
    node('h10', 'silent'),
  ];
  expect(linesOf({ nodes })).toEqual([
    'default  10.22.0.0/21  ranges of /24: 3 taken, 5 free',
    '  HOST  RANGE         IN USE',
    '  h1    10.22.0.0/24  1 of 252',
    '  h2    10.22.2.0/24  253 of 253, full',
    '  h3    no range',
    '  h10   10.22.1.0/24  unreachable',
  ]);
});

test('a range in hold-down is not free, and faults stay visible', () => {
  const resting = { prefix: '10.22.5.0/24', use: 'resting', used: 0, usable: 256 } as const;
  const pieces = [{ prefix: '10.22.1.0/24', version: 1, owner: 'id-h10', disputed: true }];
  const duplicates = [
    { pool: 'default', address: '10.22.1.2', message: '10.22.1.2 is in use twice' },
  ];
  const nodes = [
    node('h1', 'here', [{ ...open('10.22.0.0/24', 2), closed: true }, resting]),
    node('h2', 'apart'),
    node('h10', 'gone'),
    node('h11', 'gone'),
  ];
  expect(linesOf({ pools: [{ ...pool, pieces }], nodes, duplicates })).toEqual([
    'default  10.22.0.0/21  ranges of /24: 3 taken, 4 free',
    '  ALARM  10.22.1.2 is in use twice',
    '  HOST  RANGE         IN USE',
    '  h1    10.22.0.0/24  2, closed',
    '  h2    10.22.2.0/24  unknown',
    '  h10   10.22.1.0/24  left or forgotten',
    '  in hold-down, from a forgotten host: 10.22.5.0/24',
    '  disputed, granted to two hosts: 10.22.1.0/24',
  ]);
});

test('two members with one name get their ids', () => {
  const text = linesOf({ nodes: [{ ...node('h1', 'here', []), member: 'id-new' }] }).join('\n');
  expect(text).toMatch(/h1 \(id-h1\) +10.22.0.0\/24.*\n +h1 \(id-new\) +no range/);
});
