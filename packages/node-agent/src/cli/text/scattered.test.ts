import { expect, test } from 'vitest';
import type { BlockUse, NodeReport } from '../../contract/status.ts';
import { scatteredFreeSpaceText, strandedAddressesText } from './scattered.ts';

function node(
  name: string,
  free: number,
  more: Partial<NodeReport> = {},
  use: BlockUse['use'] = 'committed',
): NodeReport {
  const blocks = [{ prefix: '10.0.0.0/28', use, used: 3, usable: 16 }];
  const told = {
    version: '1',
    upMs: 1,
    clockAheadMs: 0,
    pools: [{ pool: 'p', used: 3, free, blocks }],
  };
  return {
    member: name,
    name,
    zone: '',
    state: 'connected',
    dial: [],
    nodeAddresses: [],
    owned: [],
    told,
    ...more,
  };
}

test('status counts the free addresses scattered over open blocks once no node has a reserve', () => {
  const nodes = [
    node('a', 5, { state: 'here' }),
    node('b', 0),
    node('c', 2),
    node('d', 9, { state: 'silent' }),
  ];
  const text =
    '  no host has a block in reserve; 7 free addresses are scattered over open blocks of 2 hosts';
  expect(scatteredFreeSpaceText('p', nodes)).toBe(text);
  expect(scatteredFreeSpaceText('p', [node('a', 0), node('b', 0)])).toMatch(
    /no host has a free address/,
  );
  expect(scatteredFreeSpaceText('p', [node('a', 1), node('b', 0)])).toMatch(
    /1 free address is scattered over open blocks of 1 host$/,
  );
});

test('status omits scattered addresses if a node has a reserve or has not reported, or in a cluster of one', () => {
  expect(scatteredFreeSpaceText('p', [node('a', 5), node('b', 0, {}, 'reserve')])).toBeUndefined();
  const { told: _, ...silent } = node('b', 0);
  expect(scatteredFreeSpaceText('p', [node('a', 5), silent])).toBeUndefined();
  expect(scatteredFreeSpaceText('p', [node('a', 5)])).toBeUndefined();
  expect(scatteredFreeSpaceText('q', [node('a', 5), node('b', 5)])).toBeUndefined();
  expect(scatteredFreeSpaceText('p')).toBeUndefined();
});

test('status omits scattered addresses while a node is starting, and makes no claim about unreachable nodes', () => {
  const owned = [{ pool: 'p', addresses: 256 }];
  const pools = [{ pool: 'p', used: 0, free: 0, blocks: [] }];
  const starting = { owned, told: { version: '1', upMs: 1, clockAheadMs: 0, pools } };
  expect(
    scatteredFreeSpaceText('p', [node('a', 0, starting), node('b', 0, starting)]),
  ).toBeUndefined();
  expect(scatteredFreeSpaceText('p', [node('a', 0, starting), node('b', 0)])).toBeUndefined();
  const away = node('c', 0, { state: 'silent', owned });
  expect(scatteredFreeSpaceText('p', [node('a', 0), node('b', 0), away])).toMatch(
    /^ {2}no connected host/,
  );
});

test('status counts the free addresses that are stranded on other nodes', () => {
  const here = node('a', 13, { state: 'here' });
  expect(strandedAddressesText('p', [here, node('b', 13), node('c', 13)])).toBe(
    '  26 free addresses can be used only on other hosts',
  );
  expect(strandedAddressesText('p', [here])).toBeUndefined();
});
