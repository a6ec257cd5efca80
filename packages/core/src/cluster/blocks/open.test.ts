import { describe, expect, it } from 'vitest';
import { phaseOf } from '../reducer/report.ts';
import { grantedHolding, grantRecord, pool } from '../reducer/testEntries.ts';
import { bootedNode, TestNode } from '../reducer/testNode.ts';
import { describeEffects } from '../reducer/testTexts.ts';
import type { Turn } from '../state/index.ts';
import {
  countFreeAddresses,
  markLateBlocks,
  openAllBlocks,
  openBlock,
  openMissingBlocks,
  openTimeoutMs,
} from './open.ts';
import { quarantine } from './quarantine.ts';
import { bringToPhase, phases, storedProof } from './testBlock.ts';
import { recordBlockOpened, recordBlockReleased } from './usage.ts';

const prefix = '10.0.9.0/26';

/** A member that owns nothing. */
function poor(): TestNode {
  return bootedNode({ member: 'b' });
}

/** Returns the effects on the run directory, followed by the resulting blocks. */
function does(node: TestNode, what: (turn: Turn) => void): readonly string[] {
  const turn = node.turn();
  what(turn);
  return [...describeEffects(turn.effects), ...node.blocks];
}

describe('a block that is being opened', () => {
  const open = (turn: Turn): void => openBlock(turn, storedProof, pool, prefix, true);

  it('is published to the run directory, and counts as open once that is confirmed', () => {
    const node = poor();
    expect(does(node, open)).toEqual([`publishBlock ${prefix}`, `${prefix} opening`]);
    expect(does(node, (turn) => recordBlockOpened(turn, pool.name, prefix))).toEqual([
      `${prefix} open`,
    ]);
  });

  it('is not published if a quarantine began during the register write', () => {
    const node = poor();
    quarantine(node.turn(), '', { code: 'rolled-back', message: 'its disk went back' });
    expect(does(node, open)).toEqual([]);
  });

  it('is not published while its withdrawal as an unowned block is still running', () => {
    const node = poor();
    bringToPhase(node.turn(), 'lost', prefix);
    expect(does(node, open)).toEqual([`${prefix} withdrawing`]);
  });

  it('is marked as late after a timeout if an earlier agent left it in the run directory', () => {
    const node = poor();
    bringToPhase(node.turn(), 'found', prefix);
    open(node.turn());
    node.clock.nowMs += openTimeoutMs - 1;
    expect(does(node, markLateBlocks)).toEqual([`${prefix} opening`]);
    node.clock.nowMs += 1;
    expect(does(node, markLateBlocks)).toEqual([`${prefix} late`]);
  });

  it('is not marked as late during a slow check of the host', () => {
    const node = poor();
    open(node.turn());
    node.clock.nowMs += 30_000;
    expect(does(node, markLateBlocks)).toEqual([`${prefix} opening`]);
  });

  it.each([
    ['opening', 'joining'],
    ['late', 'joining'],
    ['open', 'ready'],
  ] as const)('and has the phase %s puts the node in the state %s', (phase, expected) => {
    const turn = poor().turn();
    bringToPhase(turn, phase, prefix);
    expect(phaseOf(turn.state, 1)).toBe(expected);
  });
});

describe('free addresses', () => {
  it('are counted in open and opening blocks, without reserved and allocated addresses', () => {
    const free = phases.map((phase) => {
      const node = poor();
      bringToPhase(node.turn(), phase, prefix);
      return [phase, countFreeAddresses(node.turn().state, pool)] as const;
    });
    expect(free.filter(([, count]) => count > 0)).toEqual([
      ['opening', 64],
      ['open', 64],
    ]);
    const node = bootedNode();
    node.applyRaw({ type: 'usage', blocks: [{ pool: pool.name, prefix: '10.0.0.0/26', used: 3 }] });
    expect(countFreeAddresses(node.turn().state, pool)).toBe(59);
    expect(countFreeAddresses(node.turn().state, { ...pool, name: 'other' })).toBe(0);
  });
});

describe('committed blocks', () => {
  const holdings = [
    { ...grantedHolding(grantRecord('10.0.1.0/26', 'b')), use: 'committed' as const },
    grantedHolding(grantRecord('10.0.2.0/26', 'b')),
  ];
  const missing = (turn: Turn): void => openMissingBlocks(turn, storedProof);

  it('are published to the run directory when the agent starts, unlike spare blocks', () => {
    const node = new TestNode({ member: 'b', past: { holdings } });
    expect(does(node, (turn) => openAllBlocks(turn, storedProof))).toEqual([
      'publishBlock 10.0.1.0/26',
      '10.0.1.0/26 opening',
    ]);
  });

  it('are published again if they are missing from the run directory', () => {
    const node = bootedNode({ member: 'b', past: { holdings } });
    expect(does(node, missing)).toEqual(['10.0.1.0/26 open']);
    recordBlockReleased(node.turn(), pool.name, '10.0.1.0/26');
    expect(does(node, missing)).toEqual(['publishBlock 10.0.1.0/26', '10.0.1.0/26 opening']);
  });

  it('are not opened before the start is confirmed', () => {
    expect(does(new TestNode({ member: 'b', past: { holdings } }), missing)).toEqual([]);
  });
});
