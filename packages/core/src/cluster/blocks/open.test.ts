import { describe, expect, it } from 'vitest';
import { phaseOf } from '../reducer/report.ts';
import { granted, pieceOf, pool } from '../reducer/testEntries.ts';
import { running, TestNode } from '../reducer/testNode.ts';
import { textsOf } from '../reducer/testTexts.ts';
import type { Turn } from '../state/index.ts';
import { freeCommitted, openAll, openBlock, openingDue, openingMs, openMissing } from './open.ts';
import { quarantine } from './quarantine.ts';
import { bring, phases, stored } from './testBlock.ts';
import { noteOpened, noteReleased } from './usage.ts';

const prefix = '10.0.9.0/26';

/** A member that owns nothing. */
function poor(): TestNode {
  return running({ member: 'b' });
}

/** What is done to the run directory, and the blocks there after it. */
function does(node: TestNode, what: (turn: Turn) => void): readonly string[] {
  const turn = node.turn();
  what(turn);
  return [...textsOf(turn.effects), ...node.blocks];
}

describe('a block that opens', () => {
  const open = (turn: Turn): void => openBlock(turn, stored, pool, prefix, true);

  it('is published, and open once the run directory has it', () => {
    const node = poor();
    expect(does(node, open)).toEqual([`publishBlock ${prefix}`, `${prefix} opening`]);
    expect(does(node, (turn) => noteOpened(turn, pool.name, prefix))).toEqual([`${prefix} open`]);
  });

  it('stays shut in quarantine, which may have begun while the write was under way', () => {
    const node = poor();
    quarantine(node.turn(), '', { code: 'rolled-back', message: 'its disk went back' });
    expect(does(node, open)).toEqual([]);
  });

  it("ends its way out first where it is being withdrawn from a time when it was not this node's", () => {
    const node = poor();
    bring(node.turn(), 'lost', prefix);
    expect(does(node, open)).toEqual([`${prefix} withdrawing`]);
  });

  it('is not counted on when it takes too long: an earlier life may be draining it', () => {
    const node = poor();
    bring(node.turn(), 'found', prefix);
    open(node.turn());
    node.clock.nowMs += openingMs - 1;
    expect(does(node, openingDue)).toEqual([`${prefix} opening`]);
    node.clock.nowMs += 1;
    expect(does(node, openingDue)).toEqual([`${prefix} late`]);
  });

  it('is not joined by further blocks while a slow host is checked', () => {
    const node = poor();
    open(node.turn());
    node.clock.nowMs += 30_000;
    expect(does(node, openingDue)).toEqual([`${prefix} opening`]);
  });

  it.each([
    ['opening', 'joining'],
    ['late', 'joining'],
    ['open', 'ready'],
  ] as const)('and is %s leaves the node %s', (phase, expected) => {
    const turn = poor().turn();
    bring(turn, phase, prefix);
    expect(phaseOf(turn.state, 1)).toBe(expected);
  });
});

describe('free addresses', () => {
  it('are those of blocks that are open or about to be, without what is reserved or in use', () => {
    const free = phases.map((phase) => {
      const node = poor();
      bring(node.turn(), phase, prefix);
      return [phase, freeCommitted(node.turn().state, pool)] as const;
    });
    expect(free.filter(([, count]) => count > 0)).toEqual([
      ['opening', 64],
      ['open', 64],
    ]);
    const node = running();
    node.take({ type: 'usage', blocks: [{ pool: pool.name, prefix: '10.0.0.0/26', used: 3 }] });
    expect(freeCommitted(node.turn().state, pool)).toBe(59);
    expect(freeCommitted(node.turn().state, { ...pool, name: 'other' })).toBe(0);
  });
});

describe('committed blocks', () => {
  const holdings = [
    { ...pieceOf(granted('10.0.1.0/26', 'b')), use: 'committed' as const },
    pieceOf(granted('10.0.2.0/26', 'b')),
  ];
  const missing = (turn: Turn): void => openMissing(turn, stored);

  it('open after a start; what is in reserve does not', () => {
    const node = new TestNode({ member: 'b', past: { holdings } });
    expect(does(node, (turn) => openAll(turn, stored))).toEqual([
      'publishBlock 10.0.1.0/26',
      '10.0.1.0/26 opening',
    ]);
  });

  it('open later where a write was taken for lost and was decided all the same', () => {
    const node = running({ member: 'b', past: { holdings } });
    expect(does(node, missing)).toEqual(['10.0.1.0/26 open']);
    noteReleased(node.turn(), pool.name, '10.0.1.0/26');
    expect(does(node, missing)).toEqual(['publishBlock 10.0.1.0/26', '10.0.1.0/26 opening']);
  });

  it('do not before this start is confirmed', () => {
    expect(does(new TestNode({ member: 'b', past: { holdings } }), missing)).toEqual([]);
  });
});
