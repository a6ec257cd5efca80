import { expect, it } from 'vitest';
import { nodeVersionProblem } from './nodeVersion.ts';

it.each(['20.20.2', '22.18.0', '24.0.0', '25.9.0'])(
  'the version check refuses Node.js %s',
  (version) => {
    expect(nodeVersionProblem(version)).toContain(
      `needs Node 26 or later, and this is ${version}.`,
    );
  },
);

it.each(['26.0.0', '27.1.0', '100.0.0'])('the version check accepts Node.js %s', (version) => {
  expect(nodeVersionProblem(version)).toBeUndefined();
});
