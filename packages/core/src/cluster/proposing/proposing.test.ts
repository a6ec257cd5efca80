import { describe, expect, it } from 'vitest';
import type { Estate, GuardianSet } from '../../estate/index.ts';
import { setOf } from '../../register/fixtures.ts';
import { type Answer, patience } from '../../register/index.ts';
import { guardiansProof } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';
import { describeEffects } from '../reducer/testTexts.ts';
import type { ProposerWithTimer, Turn } from '../state/index.ts';
import {
  applyAnswer,
  beginGoal,
  checkTimeout,
  createProposingState,
  hasNewerGuardians,
  isBusy,
  shortenBackoff,
  switchToLatestGuardians,
} from './index.ts';

const owner = 'x';
const next = setOf(2, 'g', 'h', 'i');
const tuning = { registerMs: 300, registerMaxMs: 2_000 };

/** A proposer of one node for the register of `x`. */
class Work {
  readonly node: TestNode = bootedNode({ tuning });
  readonly proposing: ProposerWithTimer;

  constructor(set: GuardianSet = next) {
    this.proposing = createProposingState(this.node.turn(), owner, 'n', set);
  }

  /** Returns the messages that are sent to guardians meanwhile. */
  does(what: (turn: Turn, proposing: ProposerWithTimer) => unknown): readonly string[] {
    const turn = this.node.turn();
    what(turn, this.proposing);
    return describeEffects(turn.effects);
  }

  reads(): readonly string[] {
    return this.does((turn) => beginGoal(turn, this.proposing, { kind: 'read' }));
  }

  /** Returns the messages that are sent after `ms` without an answer. */
  waits(ms: number): readonly string[] {
    this.node.clock.nowMs += ms;
    return this.does(checkTimeout);
  }

  /** Returns the messages that are sent after a guardian answers "unseeded". */
  unseeded(member: string, more: Partial<Answer<Estate>> = {}): readonly string[] {
    const { epoch } = this.proposing.proposer.set;
    const ballot = { counter: 1, proposer: 'a', bootNonce: 'n' };
    const guardian = { member, store: `s${member}` };
    const answer = {
      ...{ owner, epoch, guardian, type: 'refused', of: 'prepare', ballot },
      ...{ because: 'unseeded', promised: ballot, ...more },
    } as Answer<Estate>;
    return this.does((turn) => applyAnswer(turn, this.proposing, member, answer));
  }

  /** The delays before the next retries, in steps of 100 ms. */
  pauses(count: number): readonly number[] {
    return Array.from({ length: count }, () => {
      for (let ms = 100; ; ms += 100) if (this.waits(100).length > 0) return ms;
    });
  }
}

const asks = (...members: readonly string[]): readonly string[] =>
  members.map((member) => `${member}: prepare`);

describe("a proposer's retry delay", () => {
  it('doubles up to a maximum', () => {
    const work = new Work();
    expect(work.reads()).toEqual(asks('g', 'h', 'i'));
    expect(work.pauses(5)).toEqual([300, 600, 1_200, 2_000, 2_000]);
  });

  it('varies by a quarter, so that two proposers do not go on outbidding each other', () => {
    const pauses = [0, 0.999].map((chance) => {
      const work = new Work();
      work.node.random = () => chance;
      work.reads();
      return (work.proposing.timeoutAtMs ?? 0) - work.node.clock.nowMs;
    });
    expect(pauses.map(Math.round)).toEqual([225, 375]);
  });

  it('is reset for each goal', () => {
    const work = new Work();
    work.reads();
    expect(work.pauses(3)).toEqual([300, 600, 1_200]);
    // The first goal has ended.
    work.proposing.proposer = new Work().proposing.proposer;
    work.reads();
    expect(work.pauses(2)).toEqual([300, 600]);
  });

  it('is reset when a member reconnects', () => {
    const work = new Work();
    work.reads();
    work.pauses(4);
    work.does(shortenBackoff);
    expect(work.pauses(2)).toEqual([300, 600]);
  });

  it('triggers nothing while the proposer has no goal', () => {
    const work = new Work();
    work.does(shortenBackoff);
    expect([isBusy(work.proposing), work.waits(60_000)]).toEqual([false, []]);
  });
});

describe('a proposer that meets unseeded guardians', () => {
  /** A proposer that knows that `x` stored its own register in the previous epoch. */
  function knowing(): Work {
    const work = new Work();
    work.node.receiveGossip(guardiansProof(owner, next));
    work.reads();
    return work;
  }

  it('returns to the previous guardians as soon as too many are unseeded for a quorum', () => {
    const work = knowing();
    expect(work.unseeded('g')).toEqual([]);
    expect(work.proposing.proposer.set).toEqual(next);
    work.unseeded('h');
    expect(work.proposing.proposer.set).toEqual(setOf(1, owner));
    expect(work.waits(0)).toEqual(asks(owner));
  });

  it('returns to the previous guardians at the next timeout if the others do not answer', () => {
    const work = knowing();
    work.unseeded('g');
    expect(work.waits(300)).toEqual(asks(owner));
  });

  it('ignores a repeated "unseeded" answer, and one for another register, epoch or store', () => {
    const work = knowing();
    work.unseeded('g');
    work.unseeded('g');
    work.unseeded('h', { epoch: 3 });
    work.unseeded('h', { owner: 'y' });
    work.unseeded('h', { guardian: { member: 'h', store: 'another disk' } });
    work.unseeded('z');
    expect(work.proposing.proposer.set).toEqual(next);
  });

  it('eventually asks them again if the previous guardians do not answer', () => {
    const work = knowing();
    work.unseeded('g');
    work.unseeded('h');
    const asked = Array.from({ length: patience + 2 }, () => work.waits(2_500));
    expect(asked.slice(0, patience)).toEqual(Array(patience).fill(asks(owner)));
    expect(asked.flat()).toEqual(expect.arrayContaining([...asks('g', 'h', 'i')]));
  });
});

describe('a proposer whose guardians were replaced', () => {
  it('learns of it from the proof in the replicated set, and continues with the latest guardians', () => {
    const work = new Work(setOf(1, owner));
    expect(work.reads()).toEqual(asks(owner));
    const isReplaced = (): boolean => hasNewerGuardians(work.node.turn(), work.proposing);
    expect(isReplaced()).toBe(false);
    work.node.receiveGossip(guardiansProof(owner, next));
    expect(isReplaced()).toBe(true);
    work.does(switchToLatestGuardians);
    expect(isReplaced()).toBe(false);
    expect(work.waits(0)).toEqual(asks('g', 'h', 'i'));
  });
});
