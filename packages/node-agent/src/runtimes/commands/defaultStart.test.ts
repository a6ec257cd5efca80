// Which starts of the driver need the command line, and what the others load.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { listImportedModules } from '../../containers/allocator/testModules.ts';
import { usesOnlyDriverDefaults } from './defaultStart.ts';

const home = mkdtempSync(join(tmpdir(), 'hg-plain-'));
const file = join(home, 'config.yaml');
afterAll(() => rmSync(home, { recursive: true }));

it('the Docker driver starts without the full command line if no flag, variable or setting affects it', () => {
  expect(usesOnlyDriverDefaults(['docker'], {}, join(home, 'none.yaml'))).toBe(true);
  writeFileSync(
    file,
    '# run: /elsewhere\nroutes: host-gw # not run\nlisten: [/ip4/0.0.0.0/tcp/1]\n',
  );
  expect(usesOnlyDriverDefaults(['docker'], { PATH: '/bin' }, file)).toBe(true);
  expect(usesOnlyDriverDefaults(['docker', '--help'], {}, file)).toBe(false);
  expect(usesOnlyDriverDefaults(['docker'], { HEDGEROW_RUN: '/elsewhere' }, file)).toBe(false);
  writeFileSync(file, 'routes: host-gw\nrun: /elsewhere\n');
  expect(usesOnlyDriverDefaults(['docker'], {}, file)).toBe(false);
  expect(usesOnlyDriverDefaults(['docker'], {}, home)).toBe(false);
});

it("the Docker driver's entry point imports only the packages for its plumbing, and no agent, store or protocol code", async () => {
  const inputs = await listImportedModules(new URL('./dockerMain.ts', import.meta.url));
  const allowed = /node_modules\/(zod|hono|@hono\/node-server|@exodus\/bytes)\//;
  expect(inputs.filter((path) => path.includes('node_modules') && !allowed.test(path))).toEqual([]);
  const heavy = /node-agent\/src\/member|core\/src\/(cluster|register|replica)/;
  expect(inputs.filter((path) => heavy.test(path))).toEqual([]);
});

it('the Docker driver starts through the full command line if up has stored a log level', () => {
  writeFileSync(file, 'log-level: debug\n');
  expect(usesOnlyDriverDefaults(['docker'], {}, join(home, 'none.yaml'), file)).toBe(false);
});
