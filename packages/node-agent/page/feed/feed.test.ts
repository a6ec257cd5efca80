import { expect, test } from 'vitest';
import type { Change, Snapshot } from '../../src/map/snapshot.ts';
import { findTransfers } from './feed.ts';

const piece = (owner: string) => ({ owner, version: 1, disputed: false });
const before: Snapshot = {
  pools: { p: { prefix: '10.0.0.0/16', blockLength: 26 } },
  members: {},
  pieces: { 'p 10.0.0.0/17': piece('alder'), 'p 10.0.128.0/17': piece('birch') },
  blocks: {},
  duplicates: {},
  notices: {},
  durablePools: {},
  pins: {},
  ranges: {},
};
const change = (pieces: Snapshot['pieces'], ...gone: string[]): Change => ({
  atMs: 1,
  set: { pieces },
  gone: { pieces: gone },
});

test('when a piece is split, only the part with a new owner counts as moved', () => {
  const cut = { 'p 10.0.0.0/18': piece('alder'), 'p 10.0.64.0/18': piece('birch') };
  expect(findTransfers(before, change(cut, 'p 10.0.0.0/17'))).toEqual([
    { pool: 'p', prefix: '10.0.64.0/18', to: 'birch' },
  ]);
});

test('coalesced pieces count as moved only if they had different owners', () => {
  const gone = ['p 10.0.0.0/17', 'p 10.0.128.0/17'];
  const whole = { 'p 10.0.0.0/16': piece('alder') };
  expect(findTransfers(before, change(whole, ...gone))).toHaveLength(1);
  const same = { ...before, pieces: { ...before.pieces, 'p 10.0.128.0/17': piece('alder') } };
  expect(findTransfers(same, change(whole, ...gone))).toEqual([]);
});
