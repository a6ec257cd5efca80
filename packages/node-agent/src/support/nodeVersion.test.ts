import { expect, it } from 'vitest';
import { nodeVersionProblem } from './nodeVersion.ts';

it.each(['18.20.4', '20.20.2', '22.13.1', '22.17.1', '23.11.1'])(
  'the version check refuses Node.js %s',
  (version) => {
    expect(nodeVersionProblem(version)).toContain(
      `needs Node 22.18 or later (but not 23), and this is ${version}.`,
    );
  },
);

it.each(['22.18.0', '22.100.0', '24.0.0', '25.1.0'])(
  'the version check accepts Node.js %s',
  (version) => {
    expect(nodeVersionProblem(version)).toBeUndefined();
  },
);
