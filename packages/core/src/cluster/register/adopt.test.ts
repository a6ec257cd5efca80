import { describe, expect, it } from 'vitest';
import type { Estate } from '../../estate/index.ts';
import { setOf } from '../../register/fixtures.ts';
import type { DecidedCell } from '../../register/index.ts';
import { restoreProof } from '../reducer/testEntries.ts';
import { bootedNode, TestNode } from '../reducer/testNode.ts';
import { describeEffects } from '../reducer/testTexts.ts';
import type { Turn } from '../state/index.ts';
import { adoptReadValue } from './adopt.ts';

/** What guardians decided. */
function decided(value: Estate): DecidedCell<Estate> {
  const ballot = { counter: 9, proposer: 'b', bootNonce: 'n' };
  return { ballot, digest: 'd', cell: { version: 9, mark: '', value } };
}

/** What a node does when it finds this in its register. */
function finds(node: TestNode, change: Partial<Estate>): readonly string[] {
  const turn = node.turn();
  adoptReadValue(turn, decided({ ...node.estate, ...change }));
  return describeEffects(turn.effects);
}

describe('a value that a node reads from its register', () => {
  it('replaces its local estate', () => {
    const node = bootedNode();
    expect(finds(node, { out: { b: 4 } })).toEqual([]);
    expect(node.register).toMatchObject({ ballot: { counter: 9 }, estate: { out: { b: 4 } } });
  });

  it('makes it close the blocks that it no longer owns', () => {
    const node = bootedNode();
    expect(finds(node, { holdings: [] })).toEqual([
      'closeBlock 10.0.0.0/26',
      'withdrawBlock 10.0.0.0/26',
    ]);
  });

  it('quarantines it if the register is sealed', () => {
    const node = bootedNode();
    const did = finds(node, { holdings: [], sealed: true });
    expect(did).toEqual(['closeBlock 10.0.0.0/26', 'alarm forgotten']);
    expect(node.isQuarantined).toBe(true);
  });

  it('quarantines it as a clone if another start wrote the value', () => {
    const node = bootedNode();
    expect(finds(node, { bootNonce: 'other' })).toEqual(['closeBlock 10.0.0.0/26', 'alarm clone']);
    expect(node.isQuarantined).toBe(true);
  });

  it('triggers an internal event only if the guardians have changed', () => {
    const told = (epoch: number): readonly string[] => {
      const happened: string[] = [];
      const node = new TestNode({ past: { guardians: setOf(2, 'b', 'c', 'd') } });
      const emit: Turn['emit'] = (_, { type }) => happened.push(type);
      const guardians = setOf(epoch, 'b', 'c', 'e');
      adoptReadValue({ ...node.turn(), emit }, decided({ ...node.estate, guardians }));
      return happened;
    };
    expect(told(3)).toEqual(['guardians']);
    expect(told(2)).toEqual([]);
  });
});

describe('a starting node whose register was last written by', () => {
  /** The alarms after a starting node first reads its register. */
  const alarms = (bootNonce: string): readonly string[] => {
    const node = new TestNode({ past: { guardians: setOf(2, 'b', 'c', 'd') } });
    node.start();
    finds(node, { bootNonce });
    return node.alarms;
  };

  it('a start that it knows raises no alarm', () => {
    expect(alarms('')).toEqual([]);
  });

  it('an unknown start detects its rollback, and stops voting as a guardian', () => {
    expect(alarms('unknown')).toEqual(['abstains']);
  });
});

it('a rolled-back owner that has stopped voting completes its start once a census returns its register to it', () => {
  const node = new TestNode({ past: { guardians: setOf(2, 'b', 'c', 'd') } });
  node.start();
  finds(node, { bootNonce: 'unknown' });
  expect(node.alarms).toEqual(['abstains']);
  node.receiveGossip(restoreProof('a', 2, 'b'));
  expect(node.isBooted).toBe(true);
});
