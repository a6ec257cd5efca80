// Assigns every test file to one of three tiers: quick (`npm test`), system and soak.

import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../setup/paths.mjs';

/**
 * The tier of a test file: `*.system.test.ts` and `*.soak.test.ts` name theirs. `*.slow.test.ts` needs no more than a
 * quick test, but runs in the system tier. Every other file is quick.
 */
export function tierOf(file) {
  if (file.endsWith('.slow.test.ts')) return 'system';
  return /\.(system|soak)\.test\.ts$/.exec(file)?.[1] ?? 'quick';
}

/**
 * The test files that a tier runs, or all of them without a tier. The soak tier also runs every
 * file that samples its cases in its own tier (see tests/support/sample.ts), and the property tests.
 */
export function testFiles(tier) {
  const patterns = ['packages/*/{src,page}/**/*.test.ts', 'tests/*/**/*.test.ts'];
  const all = globSync(patterns, { cwd: root, exclude: ['**/node_modules'] }).sort();
  if (tier === undefined) return all;
  return all.filter(
    (file) => tierOf(file) === tier || (tier === 'soak' && (isSampled(file) || isReseeded(file))),
  );
}

/** True if the soak tier runs this file only to give its properties new seeds (see tests/support/propertySeed.ts). */
export function isReseeded(file) {
  if (tierOf(file) === 'soak' || isSampled(file)) return false;
  return readFileSync(join(root, file), 'utf8').includes("from 'fast-check'");
}

function isSampled(file) {
  return readFileSync(join(root, file), 'utf8').includes('/support/sample.ts');
}
