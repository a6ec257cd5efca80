// The library's tarball installs without a network, and works with no other package installed.
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { packLibrary } from '../../scripts/package/formats/npmPackages.ts';
import { root } from '../../scripts/setup/paths.mjs';
import { createCleanup } from '../support/cleanup.ts';
import { mustRun, run } from '../support/run.ts';
import { createHome } from '../support/testNode.ts';
import { installInProject } from './user.ts';

const cleanup = createCleanup();
afterAll(() => cleanup.run());
let project = '';

beforeAll(async () => {
  const home = createHome(cleanup);
  project = join(home, 'project');
  await installInProject(project, ['--offline', await packLibrary(home)]);
  symlinkSync(join(root, 'node_modules/@types'), join(project, 'node_modules/@types'));
}, 120_000);

const node = (...args: readonly string[]) =>
  mustRun('env', ['-C', project, process.execPath, ...args]);

function examplesOf(page: string): readonly string[] {
  const blocks = readFileSync(join(root, page), 'utf8').matchAll(/^```js\n(.*?)^```$/gms);
  return Array.from(blocks, ([, block = '']) => block);
}

const [example = '', ...laterExamples] = examplesOf('docs/how-to/library.md');
const [unitTest = ''] = examplesOf('docs/reference/library.md');

it('runs the first example of the guide, which founds only on request and keeps its address', async () => {
  expect(example.trim().split('\n').length).toBeLessThanOrEqual(10);
  expect(examplesOf('README.md')).toEqual([example]);
  // Other tests may use the default port.
  const program = example.replace('openIpam({', "$& listen: ['/ip4/127.0.0.1/tcp/0'],");
  writeFileSync(join(project, 'app.mjs'), program);
  await expect(node('app.mjs')).rejects.toThrow('state-missing');
  const printed = { stdout: `${/\/\/ (10\.[\d.]+)/.exec(example)?.[1]}\n`, stderr: '' };
  expect(await node('app.mjs', '--create')).toMatchObject(printed);
  expect(await node('app.mjs')).toMatchObject(printed);
});

it.each([
  ['library', laterExamples],
  ['invitations', examplesOf('docs/how-to/invitations.md')],
])('runs the replicas of the %s guide, which print what the comments say', async (name, blocks) => {
  const [folder, program] = [join(project, name), blocks.join('')];
  mkdirSync(folder);
  const words = ['-C', folder, process.execPath, '--input-type=module', '-e', program];
  const { stdout, stderr } = await mustRun('env', words, { env: { IPAM_SECRET: 's'.repeat(32) } });
  expect(stdout.trim().split('\n')).toEqual(program.match(/(?<=; \/\/ ).*/g));
  expect(stderr).toBe('');
});

it("passes the manual's unit test beside the fake timers of Node", async () => {
  writeFileSync(join(project, 'unit.mjs'), unitTest);
  expect((await node('--test', 'unit.mjs')).stdout).toContain('pass 1');
});

it("passes the manual's unit test beside the fake timers of Vitest", async () => {
  const program = unitTest
    .replace("import { test } from 'node:test';", '')
    .replace('t.mock.timers.enable', 'vi.useFakeTimers')
    // This throws if the library has a repeating timer on the fake clock.
    .replace(/t\.mock\.timers\.tick.*/, 'vi.runAllTimers();')
    .replace('t.after', 't.onTestFinished');
  writeFileSync(join(project, 'unit.test.mjs'), program);
  const vitest = join(root, 'node_modules/vitest/vitest.mjs');
  expect((await node(vitest, 'run', '--globals', '--testTimeout=50000')).stdout).toContain(
    '1 passed',
  );
});

it("runs with its servers from esbuild's default bundle, which is CommonJS", async () => {
  const contents = `import { must, openIpam } from 'hedgerow';
    const servers = { listen: ['/ip4/127.0.0.1/tcp/0'], api: true, runDir: 'run', http: '127.0.0.1:0' };
    openIpam({ stateDir: 'bundled', pools: ['vpn=10.8.0.0/24'], create: true, ...servers }).then(must).then(async (ipam) => {
      console.log(must(await ipam.allocate('laptop'))[0].cidr);
      await ipam.close();
    });`;
  const stdin = { contents, resolveDir: project };
  const outfile = join(project, 'bundle.cjs');
  const { warnings } = await build({ stdin, outfile, bundle: true, platform: 'node' });
  expect(warnings).toEqual([]);
  expect((await node(outfile)).stdout).toMatch(/^10\.8\.0\.\d+\/24\n$/);
});

it('turns an exception in its background work into a warning, and keeps serving', async () => {
  const program = `import { once } from 'node:events';
    import { must, openIpam } from 'hedgerow';
    const ipam = must(await openIpam({ stateDir: 'throws', pools: ['vpn=10.8.0.0/24'], create: true, listen: [] }));
    ipam.agent.on('pools', () => { throw new Error('broken on purpose'); });
    const [[warning]] = await Promise.all([once(process, 'warning'), ipam.setPool('more=10.9.0.0/24')]);
    console.log(warning.code, must(await ipam.allocate('laptop')).length);
    await ipam.close();`;
  expect((await node('--input-type=module', '-e', program)).stdout).toBe('HEDGEROW_INTERNAL 2\n');
});

it('runs no install script, and has the licences of what it bundles', () => {
  const read = (path: string) => readFileSync(join(project, 'node_modules/hedgerow', path), 'utf8');
  expect(JSON.parse(read('package.json'))).not.toHaveProperty('scripts');
  const licences = read('dist/npm/library/third-party-licences');
  for (const name of ['libp2p', 'yjs']) expect(licences).toContain(`\n${name} `);
});

it("loads silently beside a program's own Yjs", async () => {
  const yjs = join(root, 'packages/core/node_modules/yjs/dist/yjs.mjs');
  const program = `import '${yjs}'; import 'hedgerow';`;
  expect((await node('--input-type=module', '-e', program)).stderr).toBe('');
});

it('has types with which the example compiles, and a misspelt code or option does not', async () => {
  const program = `${example}
    const result = await ipam.allocate('phone');
    if (!result.ok && result.error.code === 'no-space') console.log('full');
    if (!result.ok && result.error.code === 'no-spcae') console.log('full');
    await ipam.list({ alowStale: true });`;
  writeFileSync(join(project, 'app.mts'), program);
  const flags = '--noEmit --strict --noUncheckedIndexedAccess --module nodenext --types node';
  const tsc = [join(root, 'node_modules/.bin/tsc'), ...flags.split(' '), 'app.mts'];
  const { stdout } = await run('env', ['-C', project, ...tsc]);
  expect(stdout.trim().split('\n')).toEqual([
    expect.stringContaining('no-spcae'),
    expect.stringContaining('alowStale'),
  ]);
});
