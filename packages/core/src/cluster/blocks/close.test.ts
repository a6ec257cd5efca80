import { describe, expect, it } from 'vitest';
import { pool } from '../reducer/testEntries.ts';
import { bootedNode } from '../reducer/testNode.ts';
import { describeEffects } from '../reducer/testTexts.ts';
import type { BlockPhase } from '../state/index.ts';
import { type CloseCause, closeAllBlocks, closeBlock, isServingAddresses } from './close.ts';
import { bringToPhase, phases } from './testBlock.ts';

const prefix = '10.0.9.0/26';
const inRunDirectory: readonly BlockPhase[] = ['found', 'opening', 'late', 'open', 'withdrawing'];

/** Expects this outcome for blocks in the phases `from`, and no change for the others. */
function expectShut(cause: CloseCause, from: readonly BlockPhase[], ends: readonly string[]): void {
  for (const phase of phases) {
    const node = bootedNode({ member: 'b' });
    bringToPhase(node.turn(), phase, prefix);
    expect(node.blocks).toEqual([`${prefix} ${phase}`]);
    const turn = node.turn();
    closeBlock(turn, cause, pool.name, prefix);
    const did = [...describeEffects(turn.effects), ...node.blocks];
    const expected = from.includes(phase) ? ends : [`${prefix} ${phase}`];
    expect(did, `a block that is ${phase}`).toEqual(expected);
  }
}

describe('closeBlock on a block', () => {
  it('that is in doubt closes it and leaves it in the run directory (case 1)', () => {
    expectShut('doubt', inRunDirectory, [`closeBlock ${prefix}`, `${prefix} closed`]);
  });

  it('that the node does not own closes and withdraws it, even if it was already closed (case 2)', () => {
    expectShut(
      'foreign',
      [...inRunDirectory, 'closed'],
      [`closeBlock ${prefix}`, `withdrawBlock ${prefix}`, `${prefix} lost`],
    );
  });

  it('of a leaving node closes and withdraws it, unless it is not open yet (case 3)', () => {
    expectShut(
      'leaving',
      ['late', 'open'],
      [`closeBlock ${prefix}`, `withdrawBlock ${prefix}`, `${prefix} withdrawing`],
    );
  });

  it('that is spare withdraws it without closing, so that a new container can keep it open (case 4)', () => {
    expectShut('spare', ['open'], [`withdrawBlock ${prefix}`, `${prefix} withdrawing`]);
  });
});

it('closeBlock does nothing for an unknown block', () => {
  const turn = bootedNode({ member: 'b' }).turn();
  for (const cause of ['doubt', 'foreign', 'leaving', 'spare'] as const) {
    closeBlock(turn, cause, pool.name, prefix);
  }
  expect(turn.effects).toEqual([]);
});

it('closeAllBlocks closes every block, and the node stops allocating', () => {
  const node = bootedNode({ member: 'b' });
  bringToPhase(node.turn(), 'open', prefix);
  bringToPhase(node.turn(), 'found', '10.0.9.64/26');
  const turn = node.turn();
  expect(isServingAddresses(turn.state)).toBe(true);
  closeAllBlocks(turn, 'doubt');
  expect(describeEffects(turn.effects)).toEqual([
    `closeBlock ${prefix}`,
    'closeBlock 10.0.9.64/26',
  ]);
  expect(isServingAddresses(turn.state)).toBe(false);
});

it('a node serves containers while its run directory has a block that is not closed', () => {
  const serving = phases.filter((phase) => {
    const node = bootedNode({ member: 'b' });
    bringToPhase(node.turn(), phase, prefix);
    return isServingAddresses(node.turn().state);
  });
  expect(serving).toEqual(inRunDirectory);
});
