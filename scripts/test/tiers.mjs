// Assigns every test file to one of three tiers: quick (`npm test`), system and soak.

import { globSync, readFileSync } from 'node:fs';
import { join, matchesGlob } from 'node:path';
import { root } from '../setup/paths.mjs';

/** The first tier with a matching pattern gets a file. A file that matches none is in the quick tier. */
const PATTERNS = {
  soak: [
    '**/*.soak.test.ts',
    'tests/model/register/*.test.ts',
    'tests/system/{authorities,choice,crash,forgotten,lifecycle,revoked}.test.ts',
    'tests/{callers/migratePage,cni/arm64,network/holdDownProbe,packages/git}.test.ts',
    'tests/system/{addressOrder.system,firstNode,forgetAfter,largeCluster}.test.ts',
    'tests/callers/{importUnseen,mainPlugins}.test.ts',
    'tests/network/{forgetHeard,guardians,sharedHosts,unsafe}.test.ts',
    'tests/{cni/upheaval,conformance/suite,packages/pack,redteam/stolenFirstNode}.test.ts',
    // These build 0.1.1.
    'tests/compat/{fence,gossip,levels,ranges}.system.test.ts',
    'tests/sim/{apart,deadMembers,generated,guide,hubs,longLived,newcomer,partialMesh}.test.ts',
    'tests/sim/{guardianSituations,lostGuardians}.test.ts',
    'tests/sim/{quarantine,replaced,replica,scattered,seeds,unforgotten,wiped}.test.ts',
  ],
  system: [
    '**/*.system.test.ts',
    'tests/{browser,callers,chaos,conformance,kubernetes,network,packages,redteam}/**',
    'tests/cni/{fileSystems,interrupted}.test.ts',
    'tests/system/{demo,diskFull,monitoring}.test.ts',
  ],
};

/** The tier of a test file, given its path from the top of the tree. */
export function tierOf(file) {
  const tiers = Object.keys(PATTERNS);
  return tiers.find((tier) => PATTERNS[tier].some((glob) => matchesGlob(file, glob))) ?? 'quick';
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
