// npm installs the packed core beside each supported major version of fast-check, and the arbitraries work with it.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { root } from '../../scripts/setup/paths.mjs';
import { runAsUser } from './user.ts';

const folder = mkdtempSync(join(tmpdir(), 'hedgerow-fast-check-'));
let tarball = '';

beforeAll(async () => {
  const pack = ['npm', 'pack', '--silent', '--pack-destination', folder, './packages/core'];
  tarball = join(folder, (await runAsUser(root, pack)).trim());
}, 300_000);
afterAll(() => rmSync(folder, { recursive: true }));

/** Draws from each arbitrary, runs drawn scripts, and lets fast-check shrink one. */
const program = `
import { check, type Script } from '@hedgerow/core/testing';
import { action, address, faults, history, pool, pools, prefix, script } from '@hedgerow/core/testing/arbitraries';
import * as fc from 'fast-check';

let areVaried = true;
const all: fc.Arbitrary<unknown>[] = [action(), address(), faults(), history(), pool(), pools(), prefix(), script()];
for (const each of all) {
  const values = new Set<string>();
  await fc.assert(fc.property(each, (value) => void values.add(fc.stringify(value))), { numRuns: 10, seed: 1 });
  areVaried &&= values.size > 1;
}

let runs = 0;
const scripts = script({ nodes: 2, lastsMs: 20_000, actions: 6 });
await fc.assert(
  fc.property(scripts, (drawn) => void (runs += check({ script: drawn, shrink: false }).runs)),
  { numRuns: 3, seed: 1 },
);

const failing: Script[] = [];
const hasNoActions = fc.property(scripts, (drawn) => {
  if (drawn.events.actions?.length === 0) return true;
  failing.push(drawn);
  return false;
});
try {
  await fc.assert(hasNoActions, { seed: 1 });
} catch {}
const shrunk = failing.at(-1);
const result = { version: fc.__version, areVaried, runs, nodes: shrunk?.nodes, actions: shrunk?.events.actions?.length };
console.log(JSON.stringify(result));
`;

it.each(['4.0.0', '5.0.1'])(
  'the arbitraries install, compile, draw and shrink with fast-check %s',
  { timeout: 300_000 },
  async (version) => {
    const project = mkdtempSync(join(folder, 'project-'));
    writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
    writeFileSync(join(project, 'property.ts'), program);
    await runAsUser(project, [
      'npm',
      'install',
      '--prefer-offline',
      `fast-check@${version}`,
      tarball,
    ]);
    const tsc = [process.execPath, join(root, 'node_modules/typescript/bin/tsc')];
    await runAsUser(project, [...tsc, '--strict', '--module', 'nodenext', 'property.ts']);
    const printed = await runAsUser(project, [process.execPath, 'property.js']);
    expect(JSON.parse(printed)).toEqual({
      version,
      areVaried: true,
      runs: 3,
      nodes: 1,
      actions: 1,
    });
  },
);
