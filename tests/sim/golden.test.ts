// The histories of these runs are recorded, so a refactoring must leave them unchanged. After an intended change of behaviour, record
// them again: node -C hedgerow-source tests/sim/golden/record.ts
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { sample } from '../support/sample.ts';
import { type GoldenResult, goldenRuns, play } from './golden/runs.ts';

const path = new URL('golden/golden.json', import.meta.url);
const recorded = JSON.parse(readFileSync(path, 'utf8')) as readonly GoldenResult[];

describe('the golden runs match their recorded histories', () => {
  it('every golden run has a recording', () => {
    expect(recorded.map(({ kind, seed }) => ({ kind, seed }))).toEqual(goldenRuns);
  });

  it.each(sample(recorded, 7))('$kind $seed', { timeout: 1_200_000 }, (golden) => {
    expect(play(golden)).toEqual(golden);
  });
});
