// The numbered cases of decideFrom.ts: what follows from the highest cell that a quorum of promises showed.
import { describe, expect, it } from 'vitest';
import { continueFromHighestCell, findEquivocation } from './decideFrom.ts';
import type { Cell, Goal } from './index.ts';
import {
  newProposer,
  owner,
  read,
  rulesOf,
  type Step,
  sentMessages,
  setOf,
  threeGuardians,
  write,
} from './testGuardians.ts';

const before = { counter: 1, proposer: owner, bootNonce: 'old' };
const now = { counter: 5, proposer: owner, bootNonce: 'n' };
const base: Cell<string> = { version: 3, mark: 'old/1', value: 'ab' };
const next = setOf(2, 'b', 'c', 'd');
const move: Goal<string> = { kind: 'move', next };
const ready: Goal<string> = { kind: 'move', next, ready: true };

const digestOf = (cell: Cell<string>): string => rulesOf(owner).digest(owner, 1, cell);

/** The step of a proposer with this goal, when `holders` of its three guardians report this cell. */
function found(goal: Goal<string>, cell = base, { holders = 3, member = owner } = {}): Step {
  const top = { ballot: before, digest: digestOf(cell), cell };
  const { digest } = top;
  const signature = new Uint8Array(0);
  const reports = [0, 1, 2].map((at) =>
    at < holders
      ? { ballot: before, digest, signature }
      : { ballot: { ...before, counter: 0 }, digest: 'older', signature },
  );
  return continueFromHighestCell(
    rulesOf(member),
    { ...newProposer(member), goal },
    now,
    top,
    reports,
  );
}

/** Describes the requests of a step and their kind of body, or its outcome. */
function told(step: Step): string {
  if (step.outcome !== undefined) return step.outcome.kind;
  const [first] = step.effects.map(({ message }) => message);
  const body = first?.type === 'accept' ? ` ${first.body.kind}` : '';
  const { phase } = step.state;
  const verdict = phase.kind === 'accepting' ? `, then ${phase.verdict}` : '';
  return `${sentMessages(step).join(', ')}${body}${verdict}`;
}

const all = (what: string): string => `a ${what}, b ${what}, c ${what}`;
const keep = `${all('accept')} keep, then`;

describe('case 1: a reconfiguration that the proposer finds', () => {
  const stop = { ...base, next };
  it.each([read, write('c'), move, ready])(
    'is proposed again to collect its votes, whatever the goal: %j',
    (goal) => {
      expect(told(found(goal, stop))).toBe(`${keep} decided`);
    },
  );
});

describe('case 2: a read', () => {
  it('ends with the cell that a quorum has', () => {
    const { outcome, state } = found(read, base, { holders: 2 });
    expect(outcome).toMatchObject({ kind: 'decided', value: { cell: base } });
    expect(state.standing).toEqual(now);
  });

  it('proposes a cell again if less than a quorum has it', () => {
    expect(told(found(read, base, { holders: 1 }))).toBe(`${keep} decided`);
  });

  it('that needs a proof collects votes even if all guardians have the cell', () => {
    expect(told(found({ kind: 'read', proof: true }))).toBe(`${keep} decided`);
  });
});

describe('case 3: a change of guardians', () => {
  it('first enlists the next guardians if they are not ready yet', () => {
    expect(told(found(move))).toBe('b enlist, c enlist, d enlist');
  });

  it('proposes the reconfiguration on top of the current cell', () => {
    const { state } = found(ready);
    const cell = { version: 4, mark: base.mark, next };
    expect(state.phase).toMatchObject({ kind: 'accepting', held: { ballot: now, cell } });
  });

  it.each<[string, Goal<string>, string]>([
    [
      'to the requested guardians',
      { kind: 'move', next: { ...threeGuardians, epoch: 1 } },
      'decided',
    ],
    ['to other guardians', { kind: 'move', next: setOf(1, 'x', 'y', 'z') }, 'conflict'],
  ])('proposes nothing if the register has already moved %s', (_to, goal, expected) => {
    expect(told(found(goal))).toBe(expected);
  });
});

/** A write that was sent before, and led to this cell. */
function sentBefore(cell: Cell<string>): Goal<string> {
  const { version, mark } = cell;
  return {
    kind: 'write',
    changes: ['c'],
    base: 'x',
    sent: { digest: digestOf(cell), version, mark },
  };
}

describe('case 4: a retried write counts as decided', () => {
  const own = { version: 4, mark: 'n/2', value: 'abc' };

  it('if the proposer finds the cell that it sent', () => {
    expect(told(found(sentBefore(own), own))).toBe('decided');
    expect(told(found(sentBefore(own), own, { member: 'a' }))).toBe('decided');
    expect(told(found(sentBefore(own), own, { holders: 1 }))).toBe(`${keep} decided`);
  });

  it("if later cells of other proposers still carry the owner's mark for it", () => {
    expect(told(found(sentBefore(own), { ...own, version: 6, value: 'abcde' }))).toBe('decided');
  });
});

describe('case 5: a write whose base cell is still current', () => {
  it('proposes the change under the new ballot, with its mark', () => {
    const { phase } = found(write('c', digestOf(base))).state;
    const cell = { version: 4, mark: 'n/5', value: 'abc' };
    expect(phase).toMatchObject({ kind: 'accepting', held: { ballot: now, cell } });
  });

  it('keeps its original mark when it is retried', () => {
    const goal = { ...sentBefore({ ...base, version: 4, mark: 'n/2' }), base: digestOf(base) };
    expect(found(goal).state.phase).toMatchObject({ held: { cell: { mark: 'n/2' } } });
  });

  it('is proposed on top of whichever cell is current if it names no base', () => {
    expect(told(found(write('c')))).toBe(`${all('accept')} step, then decided`);
  });

  it("preserves the owner's mark if another member proposes it", () => {
    const { phase } = found(write('c'), base, { member: 'a' }).state;
    expect(phase).toMatchObject({ held: { cell: { mark: base.mark, value: 'abc' } } });
  });

  it('ends in a conflict if the change does not apply', () => {
    expect(told(found(write('!')))).toBe('conflict');
  });
});

describe('case 6: a write whose base cell was replaced', () => {
  const own = { version: 4, mark: base.mark, value: 'abc' };
  const later = { ...own, version: 5, value: 'abde' };

  it('ends in a conflict once the other cell is decided', () => {
    expect(told(found(write('c', 'x')))).toBe('conflict');
    expect(told(found(write('c', 'x'), base, { holders: 1 }))).toBe(`${keep} conflict`);
  });

  it('ends in a conflict for the owner if the later cells lack its mark', () => {
    expect(told(found(sentBefore({ ...own, mark: 'n/2' }), later))).toBe('conflict');
  });

  it('has an uncertain outcome for a guardian if further writes have followed', () => {
    expect(told(found(sentBefore(own), later, { member: 'a' }))).toBe('uncertain');
    expect(told(found(sentBefore(own), { ...own, value: 'abd' }, { member: 'a' }))).toBe(
      'conflict',
    );
  });
});

describe('two cells under one ballot', () => {
  const report = (ballot: typeof now, digest: string) => {
    return { ballot, digest, signature: new Uint8Array(0) };
  };

  it('prove an equivocation by the owner, unless a higher ballot is reported', () => {
    const reports = [report(now, 'one'), report(now, 'two')];
    expect(findEquivocation(owner, reports)).toMatchObject({
      ballot: now,
      digests: ['one', 'two'],
    });
    const higher = report({ ...now, counter: 6 }, 'three');
    expect(findEquivocation(owner, [...reports, higher])).toBeUndefined();
  });

  it('prove nothing against the owner where another member signed them', () => {
    const ballot = { ...now, proposer: 'a' };
    expect(findEquivocation(owner, [report(ballot, 'one'), report(ballot, 'two')])).toBeUndefined();
  });
});
