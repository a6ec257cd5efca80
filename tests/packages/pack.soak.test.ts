// The tarball that `npm pack` makes of each package works outside this repository.

import { execFileSync, spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it, test } from 'vitest';
import { buildMetadata } from '../../scripts/build/buildVersion.mjs';
import { packLibraries } from '../../scripts/package/formats/npmPackages.ts';
import { expectInstallAllocates, runAsUser, tryAsUser } from './user.ts';

const top = fileURLToPath(new URL('../../', import.meta.url));
const tree = join(top, 'packages');
const packages = ['core', 'cni', 'node-agent'] as const;
const folder = mkdtempSync(join(tmpdir(), 'hedgerow-pack-'));
const installed = join(folder, 'node_modules');

interface Manifest {
  readonly version: string;
  readonly description?: string;
  readonly license?: string;
  readonly keywords?: readonly string[];
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
  readonly bin?: Readonly<Record<string, string>>;
}

function manifestOf(path: string): Manifest {
  return JSON.parse(readFileSync(join(path, 'package.json'), 'utf8'));
}

/** Packs and unpacks each package, and links its third-party dependencies, so that nothing is downloaded. */
beforeAll(async () => {
  const archives = await packLibraries(folder);
  for (const name of packages) {
    const archive = archives.find((path) => path.includes(`/hedgerow-${name}-`)) ?? name;
    const place = join(installed, '@hedgerow', name);
    mkdirSync(place, { recursive: true });
    const unpack = ['-xf', archive, '-C', place, '--strip-components=1'];
    execFileSync('tar', unpack);
    const { dependencies, peerDependencies } = manifestOf(place);
    for (const dependency of Object.keys({ ...dependencies, ...peerDependencies })) {
      if (dependency.startsWith('@hedgerow/')) continue;
      const link = join(place, 'node_modules', dependency);
      mkdirSync(dirname(link), { recursive: true });
      symlinkSync(join(tree, name, 'node_modules', dependency), link);
    }
    // As npm does it.
    mkdirSync(join(installed, '.bin'), { recursive: true });
    for (const [program, path] of Object.entries(manifestOf(place).bin ?? {}))
      symlinkSync(join(place, path), join(installed, '.bin', program));
  }
});
afterAll(() => rmSync(folder, { recursive: true }));

test.each([
  ['@hedgerow/core', 'ok'],
  ['@hedgerow/core/internal/claims', 'attach'],
  ['@hedgerow/core/testing', 'check'],
  ['@hedgerow/core/testing/arbitraries', 'script'],
  ['@hedgerow/cni', 'main'],
  ['@hedgerow/node-agent', 'createAgent'],
  ['@hedgerow/node-agent/testing', 'mainMix'],
  ['@hedgerow/node-agent/allocator', 'openAllocator'],
])('%s can be imported', (name, expected) => {
  const script = `console.log(JSON.stringify(Object.keys(await import('${name}'))))`;
  const args = ['--input-type=module', '-e', script];
  const names = JSON.parse(execFileSync(process.execPath, args, { cwd: folder, encoding: 'utf8' }));
  if (expected === '') expect(names.length).toBeGreaterThan(0);
  else expect(names).toContain(expected);
});

test('the agent shares its error class and Yjs with core, and has the licences of what it bundles', () => {
  const script = `import { RefusalError } from '@hedgerow/core'; import '@hedgerow/core/internal/replica';
    import * as agent from '@hedgerow/node-agent'; console.log(agent.RefusalError === RefusalError)`;
  const args = ['--input-type=module', '-e', script];
  const ran = spawnSync(process.execPath, args, { cwd: folder, encoding: 'utf8' });
  expect(ran).toMatchObject({ stdout: 'true\n', stderr: '' });
  const licences = join(installed, '@hedgerow/node-agent/dist/bundle/esm/third-party-licences');
  expect(readFileSync(licences, 'utf8')).toMatch(/^libp2p \d/m);
});

test.each(packages)('the package %s pins its dependencies, and contains no tests', (name) => {
  const place = join(installed, '@hedgerow', name);
  const versions = Object.values(manifestOf(place).dependencies ?? {});
  expect(versions.filter((version) => !/^\d/.test(version))).toEqual([]);
  const files = readdirSync(place, { recursive: true, encoding: 'utf8' });
  expect(
    files.filter((file) => !file.startsWith('node_modules') && /\.test\.|tsbuildinfo/.test(file)),
  ).toEqual([]);
  expect(files).toContain('dist/index.d.ts');
});

test.each(packages)('the links in the README of %s work from node_modules', (name) => {
  const place = join(installed, '@hedgerow', name);
  const readme = readFileSync(join(place, 'README.md'), 'utf8');
  const links = [...readme.matchAll(/\]\(([^)#:]+)[)#]/g)].map(([, link = '']) => link);
  expect(links).toContain('LICENSE');
  expect(links.filter((link) => !existsSync(join(place, link)))).toEqual([]);
  const pages = readme.match(/docs\/[\w/-]+\.md/g) ?? [];
  expect(pages.filter((page) => !existsSync(join(top, page)))).toEqual([]);
});

/** The programs in the README of a package, in their order. */
function programsOf(name: (typeof packages)[number]): readonly string[] {
  const readme = readFileSync(join(tree, name, 'README.md'), 'utf8');
  return [...readme.matchAll(/^```js\n(.*?)^```$/gms)].map(([, program = '']) => program);
}

/** What a program prints whose scratch directory is that one. */
function printed(program = '', scratch = folder): string {
  const env = { ...process.env, CNI_COMMAND: 'VERSION', TMPDIR: scratch };
  const options = { cwd: folder, env, input: '{"cniVersion":"1.0.0"}', encoding: 'utf8' } as const;
  return execFileSync(process.execPath, ['--input-type=module', '-e', program], options);
}

describe('the programs in the READMEs', () => {
  it('of core and cni run as printed', () => {
    const [simulation] = programsOf('core');
    expect(printed(simulation)).toMatch(/^\d+ steps; no address was live on two nodes$/m);
    const [plugin] = programsOf('cni');
    expect(printed(plugin)).toMatch(/"supportedVersions"/);
  });

  it('of node-agent allocate with an embedded agent, and from its run directory', () => {
    const scratch = mkdtempSync(join(folder, 'machine-'));
    const [, agent, allocator] = programsOf('node-agent');
    expect(printed(agent, scratch)).toMatch(
      /^pod-1 has 10\.244\.\d+\.\d+\/16, gateway 10\.244\.0\.1$/m,
    );
    // The second program uses the first one's run directory in place of that of the machine's agent.
    const runDir = join(scratch, readdirSync(scratch).join(), 'run');
    const beside = allocator?.replace(/(?<=network: '[\w-]+')/, `, runDir: '${runDir}'`);
    expect(printed(beside)).toMatch(/^box-1 has 10\.244\.\d+\.\d+\/16 of default$/m);
  });

  it('pass the type check in a new project', () => {
    const project = mkdtempSync(join(folder, 'typed-'));
    const tsc = (...args: readonly string[]) =>
      spawnSync(join(top, 'node_modules/.bin/tsc'), args, { cwd: project, encoding: 'utf8' });
    symlinkSync(join(top, 'node_modules/@types'), join(installed, '@types'));
    for (const name of packages)
      for (const [at, program] of programsOf(name).entries())
        writeFileSync(join(project, `${name}-${at}.mts`), program);
    expect(tsc('--init', '--types', 'node').status).toBe(0);
    expect(tsc('--noEmit', '--skipLibCheck', 'false')).toMatchObject({ status: 0, stdout: '' });
  });
});

test('`npx hedgerow` runs the CLI', () => {
  const run = (...words: readonly string[]) =>
    spawnSync('npx', ['--no', '--', 'hedgerow', ...words], { cwd: folder, encoding: 'utf8' });
  const { version } = manifestOf(join(tree, 'node-agent'));
  expect(run('--version')).toMatchObject({
    status: 0,
    stdout: `${version}${buildMetadata()}\n`,
    stderr: '',
  });
  const refused = run('agent', '--state', join(folder, 'none'), '--run', join(folder, 'run'));
  expect(refused).toMatchObject({ status: 1, stdout: '' });
  expect(refused.stderr).toMatch(/^hedgerow: There is no state directory .*hedgerow init/);
});

test('the packed agent and plugin allocate an address on a supported Node', () => {
  const variables = { PATH: `${dirname(process.execPath)}:/usr/bin:/bin` };
  return expectInstallAllocates(folder, join(installed, '.bin'), {
    isPluginCopied: false,
    variables,
  });
});

describe('on a Node that is too old', () => {
  const pretend = "Object.defineProperty(process.versions,'node',{value:'24.9.0'})";
  const variables = { NODE_OPTIONS: `--import=data:text/javascript,${pretend}` };
  const message = 'needs Node 26 or later, and this is 24.9.0.';
  const importing = (name: string) => ['node', '--input-type=module', '-e', `import '${name}'`];

  it('importing the agent says which Node it needs', async () => {
    const { code, stderr } = await tryAsUser(folder, importing('@hedgerow/node-agent'), variables);
    expect(stderr).toContain(`Error: Hedgerow ${message}`);
    expect(code).toBe(1);
  });

  it('the CLI says which Node it needs', async () => {
    const words = [join(installed, '.bin/hedgerow'), 'status'];
    const { code, stderr } = await tryAsUser(folder, words, variables);
    expect(stderr).toContain(`hedgerow: ${message}`);
    expect(code).toBe(1);
  });

  it('the allocator, which has no database, can still be imported', async () => {
    const words = importing('@hedgerow/node-agent/allocator');
    await expect(runAsUser(folder, words, variables)).resolves.toBe('');
  });
});

test.each(packages)('the package %s has a description, keywords and the licence', (name) => {
  const place = join(installed, '@hedgerow', name);
  const { description, license, keywords } = manifestOf(place);
  expect(description).toBeTruthy();
  expect(license).toBe('Apache-2.0');
  expect(keywords).toContain('ipam');
  expect(readFileSync(join(place, 'LICENSE'), 'utf8')).toBe(
    readFileSync(join(top, 'LICENSE'), 'utf8'),
  );
});
