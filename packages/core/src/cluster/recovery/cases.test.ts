import { describe, expect, it } from 'vitest';
import { setOf } from '../../register/fixtures.ts';
import { announcements, guardiansProof, sealProof } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';
import { startRecovery } from './cases.ts';
import { openCase, openCaseKind, owner } from './testCase.ts';

/** A guardian of `x`, or a node that only knows the guardians of `x`. */
function knowing(shut: readonly string[] = [], guardian = 'a'): TestNode {
  const node = bootedNode({ past: { shut } });
  node.receiveGossip(guardiansProof(owner, setOf(2, guardian, 'h', 'i')));
  return node;
}

describe('a recovery case', () => {
  it('opens if the guardians of the register are known', () => {
    expect(openCase(knowing().turn(), 'reclaim')).toBe(true);
  });

  it('does not open for a register that never had guardians', () => {
    const node = bootedNode();
    expect([openCase(node.turn(), 'forget'), openCaseKind(node.turn())]).toEqual([
      false,
      undefined,
    ]);
  });

  it('on a non-guardian becomes a forwarded request if it collects grants, and otherwise does not open', () => {
    const { state } = knowing([], 'g').turn();
    const turn = knowing([], 'g').turn();
    const isOpen = (['reclaim', 'settle', 'collect'] as const).map((kind) => openCase(turn, kind));
    expect([isOpen, openCaseKind(turn)]).toEqual([[false, false, true], undefined]);
    expect([state.forwardedRequests.size, turn.state.forwardedRequests.get(owner)?.kind]).toEqual([
      0,
      'collect',
    ]);
  });

  it('for a member that left without ever having guardians opens to look up its grant counters, but not to settle its grants', () => {
    const node = bootedNode();
    node.receiveGossip(...announcements(owner), sealProof(owner));
    expect([openCase(node.turn(), 'settle'), openCase(node.turn(), 'lookUp')]).toEqual([
      false,
      true,
    ]);
  });

  it('does not open for a force-forgotten member', () => {
    expect(openCase(knowing([owner]).turn(), 'collect')).toBe(false);
  });

  it('for a repeated forget skips the hold-down only if every repetition had --now', () => {
    const turn = knowing().turn();
    const now = (isNow: boolean): boolean | undefined => {
      startRecovery(turn, owner, 'forget', { now: isNow });
      return turn.state.recoveries.get(owner)?.now;
    };
    expect([now(true), now(true), now(false), now(true)]).toEqual([true, true, false, false]);
  });

  it('is not replaced by another case for the same register, unless that one is a forget', () => {
    const node = knowing();
    const kinds = (['collect', 'reclaim', 'forget', 'settle'] as const).map((kind) => {
      expect(openCase(node.turn(), kind)).toBe(true);
      return openCaseKind(node.turn());
    });
    expect(kinds).toEqual(['collect', 'collect', 'forget', 'forget']);
  });
});
