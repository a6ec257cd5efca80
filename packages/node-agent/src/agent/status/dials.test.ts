import { expect, it } from 'vitest';
import { dialsOf } from './dials.ts';

type Dial = Parameters<typeof dialsOf>[0][number];

function dial(member: string, code: 'unreachable' | 'no-answer' | 'refused'): Dial {
  return { member, addresses: [], connected: false, failures: 1, refusal: { code, message: code } };
}

const told = (...dials: readonly Dial[]) => dialsOf(dials);

it('where nobody is at a known address, says how to name a new one', () => {
  const [birch, cedar] = [dial('birch', 'unreachable'), dial('cedar', 'no-answer')];
  expect(told(birch, cedar)).toMatchObject([
    { cause: 'all-moved' },
    { cause: 'failed', args: { target: 'birch', fault: 'unreachable' } },
    { cause: 'failed', args: { target: 'cedar', fault: 'no-answer' } },
  ]);
  expect(told(birch, dial('cedar', 'refused'))).toHaveLength(2);
  expect(told(birch, { ...cedar, connected: true })).toHaveLength(1);
});

it('waits for nobody where all others have left', () => {
  expect(dialsOf([dial('birch', 'unreachable')], true)).toEqual([]);
});
