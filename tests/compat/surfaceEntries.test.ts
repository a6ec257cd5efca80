import { existsSync, globSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, relative } from 'node:path';
import * as core from '@hedgerow/core';
import * as address from '@hedgerow/core/address';
import * as entries from '@hedgerow/core/entries';
import * as testing from '@hedgerow/core/testing';
import * as arbitraries from '@hedgerow/core/testing/arbitraries';
import ts from 'typescript';
import { expect, it } from 'vitest';
import { publicEntries, root } from '../generators/entries.ts';

/** Entry points of the programs, which the build bundles. */
const programs = [
  'packages/node-agent/src/cli/main.ts',
  'packages/node-agent/src/runtimes/commands/dockerMain.ts',
  'packages/cni/src/{node,quickjs}/{entry,driverEntry}.ts',
];

/** The files that `tsc -b` compiles into a package's dist/. */
function compiled(name: string) {
  const folder = join(root, 'packages', name);
  const { config } = ts.readConfigFile(join(folder, 'tsconfig.json'), ts.sys.readFile);
  const { fileNames } = ts.parseJsonConfigFileContent(config, ts.sys, folder);
  return fileNames.filter((file) => !file.endsWith('.d.ts'));
}

function reachedFrom(entries: readonly string[]) {
  const reached = new Set<string>(entries);
  for (const file of reached) {
    for (const { fileName } of ts.preProcessFile(readFileSync(file, 'utf8')).importedFiles) {
      if (fileName.startsWith('.')) reached.add(join(dirname(file), fileName));
    }
  }
  return reached;
}

it('each public entry point is listed by name and exists', () => {
  expect([...publicEntries()].filter(([, file]) => !existsSync(file))).toEqual([]);
});

// These imports also tell knip that the public names are in use.
it('each public entry point of core loads, and exports nothing undefined', () => {
  for (const entry of [core, address, entries, testing, arbitraries])
    expect(Object.values(entry)).not.toContain(undefined);
});

it.each(['cluster/reducer', 'unlisted'])('@hedgerow/core/%s cannot be imported', (subpath) => {
  expect(() => createRequire(import.meta.url).resolve(`@hedgerow/core/${subpath}`)).toThrow(
    expect.objectContaining({ code: 'ERR_PACKAGE_PATH_NOT_EXPORTED' }),
  );
});

it.each(['core', 'node-agent', 'cni'])(
  'dist/ of %s has only what an entry point reaches',
  (name) => {
    const unlisted = [...programs, 'packages/core/src/*/index.ts'].map((path) => join(root, path));
    const reached = reachedFrom([...publicEntries().values(), ...globSync(unlisted)]);
    const files = compiled(name);
    expect(files).toContain(join(root, 'packages', name, 'src/index.ts'));
    expect(
      files.filter((file) => !reached.has(file)).map((file) => relative(root, file)),
      'name a test-support module testSomething.ts or something.fixture.ts',
    ).toEqual([]);
  },
);
