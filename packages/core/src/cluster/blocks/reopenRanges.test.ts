import { describe, expect, it } from 'vitest';
import type { Pool } from '../../pool/types.ts';
import type { Input } from '../contract/index.ts';
import { waitingOf } from '../reducer/report.ts';
import { step } from '../reducer/step.ts';
import { pool as flatPool, grantedHolding, grantRecord } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode, type TestNodeOptions } from '../reducer/testNode.ts';
import { describeEffects } from '../reducer/testTexts.ts';
import { closeBlock } from './close.ts';
import { openAllBlocks, openTimeoutMs } from './open.ts';
import { storedProof } from './testBlock.ts';
import { recordFoundBlocks } from './unowned.ts';

const pool: Pool = { ...flatPool, subnet: 'block' };
const prefix = '10.0.0.0/26';
const range = { pool: pool.name, prefix };
const wanted = { type: 'wanted', pool: pool.name } as const;
const wiped = { type: 'wiped', ...range, lost: 'block' } as const;
const withdrawn = { type: 'withdrawn', ...range } as const;

/** By default a founder, with one open range, and the rest of the pool in reserve. */
function host(options?: TestNodeOptions): TestNode {
  const node = bootedNode(options);
  Object.assign(node.turn().state, { namedRanges: [], pools: new Map([[pool.name, pool]]) });
  return node;
}

/** Takes steps that nothing answers, and returns their writes and requests to the run directory. */
function actions(node: TestNode, ...inputs: readonly Input[]): readonly string[] {
  const { state, env } = node.turn();
  const effects = inputs.flatMap((input) => step(state, input, env).effects);
  const writes = effects.filter(({ type }) => type === 'persist').map(() => 'write');
  return [...writes, ...describeEffects(effects.filter(({ type }) => type.endsWith('Block')))];
}

function obstacles(node: TestNode): readonly unknown[] {
  const { state, env } = node.turn();
  return waitingOf(state, env).map(({ args }) => args?.obstacle);
}

/** Opens the blocks as a start does that finds the range in the run directory. */
function restart(node: TestNode): readonly string[] {
  const turn = node.turn();
  recordFoundBlocks(turn, [{ ...range, used: 1 }]);
  openAllBlocks(turn, storedProof);
  return describeEffects(turn.effects);
}

describe('a host takes no other range in place of one that is', () => {
  it('late', () => {
    const node = host();
    restart(node);
    node.clock.nowMs += openTimeoutMs;
    expect(actions(node, { type: 'tick' }, wanted)).toEqual([]);
    expect([node.blocks, obstacles(node)]).toEqual([[`${prefix} late`], ['late']]);
  });

  it('wiped, even after the run directory has dropped it', () => {
    const node = host();
    expect(actions(node, wiped, wanted)).toEqual([]);
    expect(actions(node, withdrawn, wanted)).toEqual([]);
    expect(obstacles(node)).toEqual(['wiped']);
  });

  it('in doubt', () => {
    const node = host();
    closeBlock(node.turn(), 'doubt', pool.name, prefix);
    expect(actions(node, wanted)).toEqual([]);
    expect(obstacles(node)).toEqual(['doubt']);
  });
});

it('a host without reserve searches for no free range while its own is closed', () => {
  const holding = { ...grantedHolding(grantRecord('10.0.1.0/26', 'b')), use: 'committed' as const };
  const node = host({ member: 'b', past: { holdings: [holding] } });
  node.connect('a');
  closeBlock(node.turn(), 'doubt', pool.name, holding.prefix);
  expect(node.apply(wanted).join()).not.toContain('request');
  expect(node.turn().state.freeRangeSearches.size).toBe(0);
});

describe('a closed range opens again', () => {
  it('with its allocations after a restart, unlike another block', () => {
    expect(restart(host())).toEqual([`reopenBlock ${prefix}`]);
    expect(restart(bootedNode())).toEqual([`publishBlock ${prefix}`]);
  });

  it('once its loss is accepted, and without passing through the reserve', () => {
    const node = host();
    expect(actions(node, wiped, { type: 'lossAccepted' })).toEqual([`reopenBlock ${prefix}`]);
    expect(actions(node, withdrawn)).toEqual([`publishBlock ${prefix}`]);
  });

  it('if it left the run directory before its loss was accepted', () => {
    expect(actions(host(), wiped, withdrawn, { type: 'lossAccepted' })).toEqual([
      `publishBlock ${prefix}`,
    ]);
  });

  it('but not on a host that leaves', () => {
    const node = host();
    Object.assign(node.turn().state, { isLeaving: true });
    closeBlock(node.turn(), 'leaving', pool.name, prefix);
    expect(actions(node, { type: 'tick' }, withdrawn).join()).not.toMatch(/reopen|publish/);
  });
});

it('an ordinary block that left the run directory before its loss was accepted opens again', () => {
  const node = bootedNode();
  node.apply(wiped);
  node.apply(withdrawn);
  expect(actions(node, { type: 'lossAccepted' })).toContain(`publishBlock ${prefix}`);
});
