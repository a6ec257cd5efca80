import { describe, expect, it } from 'vitest';
import { grantedHolding, grantRecord } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';
import { extendHoldDowns } from './holdDowns.ts';
import { quarantine } from './quarantine.ts';

const minute = 60_000;
const prefix = '10.0.1.0/26';
const resting = [`${prefix} resting`];
/** The node needs a block, so it opens this one at once. */
const used = [`${prefix} committed`];

/** The heir of one block of a forgotten member, at the start of its hold-down. */
function heir(restMs = 10 * minute): TestNode {
  const holdings = [{ ...grantedHolding(grantRecord(prefix, 'b')), use: 'resting' as const }];
  const tuning = { forgetRestMs: restMs, heartbeatMs: minute, reserveBlocks: 0 };
  return bootedNode({ member: 'b', past: { holdings }, tuning });
}

describe('a block of a forgotten member', () => {
  it('is used only once its hold-down has ended', () => {
    const node = heir();
    node.advance(10 * minute - 1);
    expect(node.holdings).toEqual(resting);
    node.advance(1);
    expect(node.holdings).toEqual(used);
  });

  it('stays in hold-down for at least two heartbeats, so that a guardian can report contact with the member', () => {
    const node = heir(0);
    node.advance(2 * minute - 1);
    expect(node.holdings).toEqual(resting);
    node.advance(1);
    expect(node.holdings).toEqual(used);
  });

  it('restarts its hold-down when the agent restarts', () => {
    const node = heir();
    node.advance(9 * minute);
    node.start({ isAlone: true });
    node.advance(9 * minute);
    expect(node.holdings).toEqual(resting);
    node.advance(minute);
    expect(node.holdings).toEqual(used);
  });

  it('stays in hold-down for at least two heartbeats after contact with the member', () => {
    const node = heir();
    extendHoldDowns(node.turn());
    node.advance(9 * minute);
    extendHoldDowns(node.turn());
    node.advance(2 * minute - 1);
    expect(node.holdings).toEqual(resting);
    node.advance(1);
    expect(node.holdings).toEqual(used);
  });

  it('stays in hold-down while the heir is quarantined', () => {
    const node = heir();
    quarantine(node.turn(), '', { code: 'rolled-back', message: 'its disk went back' });
    node.advance(60 * minute);
    expect(node.holdings).toEqual(resting);
  });
});
