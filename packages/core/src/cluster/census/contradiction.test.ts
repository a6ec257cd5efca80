import { expect, it } from 'vitest';
import { fakeSigner } from '../../crypto/index.ts';
import { signStuck } from '../../register/index.ts';
import type { CensusAnswer } from '../contract/index.ts';
import { network } from '../reducer/testEntries.ts';
import { bootedNode } from '../reducer/testNode.ts';
import { findContradiction } from './contradiction.ts';

const { view } = bootedNode().turn().env.replica;
const owned = [...view.ownedBy('a')];
const stuck = [signStuck(network, fakeSigner('a'), { epoch: 2, store: 'sa' })];

function problemWith(own: object, other: object = {}): string | undefined {
  const answer = (lists: object) =>
    ({ held: [], leaving: [], dealings: [], ...lists }) as unknown as CensusAnswer;
  const answers = new Map(Object.entries({ a: answer(own), b: answer(other) }));
  return findContradiction(view, stuck, answers)?.problem;
}

it('a census refuses to return a register to its owner if space that the owner had accepted is missing from all answers', () => {
  expect(problemWith({})).toContain(`a has accepted ${owned[0]?.prefix} of pool`);
});

it('a census does not count space as missing if any member holds it or is granting it', () => {
  expect(problemWith({ held: owned })).toBe(undefined);
  expect(problemWith({ leaving: owned })).toBe(undefined);
  expect(problemWith({}, { held: owned })).toBe(undefined);
});
