// Model-checks the register code. Safe models are explored exhaustively, unsafe ones must yield a counterexample, and each mutant must be
// detected.
import { describe, expect, it } from 'vitest';
import { type ExploreResult, explore } from './explore.ts';
import type { Model } from './model.ts';
import { byzantineModels, safeModels, unsafeModels } from './models.ts';
import { mutants } from './mutants.ts';
import { withMutant } from './withMutant.ts';

function run(name: string, model: Model): ExploreResult {
  const found = explore(model);
  const { states, transitions, depth, seconds, violation, longest } = found;
  const rate = Math.round(states / seconds);
  const verdict = violation ?? `safe, longest history "${longest}"`;
  console.log(
    `${name}: ${verdict}; ${states} states, ${transitions} transitions, depth ${depth}, ${rate} states/s`,
  );
  return found;
}

function tell({ trace }: ExploreResult): void {
  console.log(trace.map((line) => `    ${line}`).join('\n'));
}

describe('a register under every order of events', () => {
  it.each(Object.entries(safeModels))('never forks in the model "%s"', (name, model) => {
    const found = run(name, model);
    expect(found.trace).toEqual([]);
    expect(found).toMatchObject({ isComplete: true });
    expect(found.longest).not.toBe('');
    expect(found.violation).toBeUndefined();
  });
});

describe('a register with one Byzantine member', () => {
  it.each(Object.entries(byzantineModels))('never forks in the model "%s"', (name, model) => {
    const found = run(name, model);
    expect(found.trace).toEqual([]);
    expect(found).toMatchObject({ isComplete: true });
    expect(found.longest).toContain('a');
  });
});

describe('a register outside its fault model', () => {
  it.each(Object.entries(unsafeModels))(
    'forks or reads a stale value in the model "%s"',
    (name, model) => {
      const found = run(name, model);
      tell(found);
      expect(found.violation).toMatch(/fork|stale/);
    },
  );
});

describe('the register model checker', () => {
  it.each(mutants.map((mutant) => [mutant.name, mutant] as const))(
    'detects the mutant "%s"',
    async (name, mutant) => {
      const found = await withMutant(mutant, (code) => run(name, { ...mutant.model, code }));
      if (name.includes('without a reconfiguration')) tell(found);
      expect(found.violation).toBeDefined();
    },
  );
});
