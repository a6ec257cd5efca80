import { describe, expect, it } from 'vitest';
import { prefixOf } from '../../address/index.ts';
import type { Fence } from '../../fence/index.ts';
import { pool } from '../reducer/testEntries.ts';
import { bootedNode } from '../reducer/testNode.ts';
import { type NodeState, watermarksOf } from '../state/index.ts';
import { planSupply } from './plan.ts';

const node = bootedNode({ tuning: { reserveBlocks: 1 } });
const { nowMs } = node.clock;

/** The plan of a node with one empty open block, this reserve, and these changes to its state. */
function plan(reserve: string[], changes: Partial<NodeState> = {}, excluded: string[] = []) {
  const origin = { pool: pool.name, use: 'reserve', record: '', version: 1 } as const;
  const spare = { ...node.estate, holdings: reserve.map((prefix) => ({ ...origin, prefix })) };
  const state = { ...node.turn().state, ...changes };
  const minReserve = watermarksOf(state, pool).reserveBlocks;
  return planSupply({ state, pool, nowMs, spare, excluded: excluded.map(prefixOf), minReserve });
}

const ofPool = <T>(value: T) => new Map([[pool.name, value]]);
const waiting = { wanted: new Set([pool.name]) };
const [block, fourBlocks, half] = ['10.0.1.0/26', '10.0.1.0/24', '10.0.128.0/17'];

describe('the supply plan', () => {
  it('1: a quarantined node opens its reserve and requests nothing', () => {
    const state = { ...waiting, quarantined: true };
    expect(plan([block], state)).toEqual({ open: [block], request: 'wait' });
    expect(plan([], state)).toEqual({ open: [], request: 'wait' });
  });

  it('2: a node with enough free addresses only refills its reserve, unless space is scarce', () => {
    expect(plan([block])).toEqual({ open: [], request: 'none' });
    expect(plan([])).toEqual({ open: [], request: 'refill' });
    expect(plan([], { scarceUntilMs: ofPool(nowMs + 1) }).request).toBe('none');
  });

  it('2: waiting ADDs get blocks of the reserve', () => {
    expect(plan([fourBlocks], waiting)).toEqual({ open: [block], request: 'none' });
    expect(plan([block], waiting)).toEqual({ open: [block], request: 'refill' });
    const backlogs = ofPool({ blocks: 3, atMs: nowMs });
    expect(plan([fourBlocks], { ...waiting, backlogs }).open).toHaveLength(3);
  });

  it('2: one write opens all blocks up to the low watermark, but at most 64', () => {
    expect(plan([half], { explicitTuning: { lowFree: 200 } }).open).toHaveLength(3);
    expect(plan([half], { explicitTuning: { lowFree: 10_000 } }).open).toHaveLength(64);
  });

  it('2: the spare blocks of a small pool open one by one', () => {
    const small = new Map([[pool.name, 200]]);
    expect(plan([half], { small, explicitTuning: { lowFree: 200 } }).open).toHaveLength(1);
  });

  it('2: a node that keeps no reserve still requests space for offline blocks', () => {
    const said = { reserveBlocks: 0 };
    const offline = { count: 2, stored: undefined, withdrawn: new Map() };
    expect(plan([], { explicitTuning: said }).request).toBe('none');
    expect(plan([], { explicitTuning: said, offline }).request).toBe('refill');
    expect(plan([block], { explicitTuning: said, offline })).toEqual({
      open: [block],
      request: 'none',
    });
  });

  it('2: a host opens no range only to be an offline block', () => {
    const ranged = { ...pool, subnet: 'block' } as const;
    const unusable = { pool: pool.name, prefix: '10.0.9.0/26' } as const;
    const stored = { blocks: [unusable] } as never;
    const offline = { count: 2, stored, withdrawn: new Map() };
    const state = { ...node.turn().state, pools: ofPool(ranged), namedRanges: [], offline };
    const reserve = {
      pool: pool.name,
      use: 'reserve',
      record: '',
      version: 1,
      prefix: block,
    } as const;
    const spare = { ...node.estate, holdings: [reserve] };
    const supply = { state, pool: ranged, nowMs, spare, excluded: [], minReserve: 0 };
    expect(planSupply(supply).open).toEqual([]);
  });

  it('3: under a fence, a node that already has an open block requests a specific unfenced one', () => {
    const parts: Partial<Fence> = { state: 'open', fenced: [prefixOf(fourBlocks)] };
    const fence = parts as Fence;
    const state = { ...waiting, fences: ofPool(fence) };
    const specificRequest = { kind: 'unfenced', fence };
    expect(plan([block], state)).toEqual({ open: [], specificRequest, request: 'none' });
    expect(plan([block], { ...state, blocks: new Map() }).open).toEqual([block]);
  });

  it('4: a node sends no urgent request during a survey, unless an owner does not answer the survey', () => {
    const times = { requestedAtMs: nowMs, nextAtMs: nowMs, isRepeated: true };
    const search = { pool: pool.name, excluded: [], slow: new Map(), hasSilent: false, ...times };
    const state = { ...waiting, searches: ofPool(search) };
    expect(plan([block], state, [block])).toEqual({ open: [], request: 'none' });
    const small = ofPool(1);
    expect(plan([], { ...state, small }).request).toBe('refill');
    const searches = ofPool({ ...search, hasSilent: true });
    expect(plan([], { ...waiting, small, searches }).request).toBe('urgent');
  });

  it('5: a node without reserve requests space urgently', () => {
    expect(plan([], waiting)).toEqual({ open: [], request: 'urgent' });
    expect(plan([], { blocks: new Map() })).toEqual({ open: [], request: 'urgent' });
  });

  it('6: a node whose reserve is excluded requests a specific block, and other space too unless it owns half of the pool', () => {
    const specificRequest = { kind: 'confined', hasReserve: true };
    expect(plan([block], waiting, [block])).toEqual({
      open: [],
      specificRequest,
      request: 'urgent',
    });
    expect(plan([half], waiting, [half])).toEqual({ open: [], specificRequest, request: 'none' });
  });
});
