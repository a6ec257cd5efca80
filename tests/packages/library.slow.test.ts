// The library's tarball installs without a network, and works with no other package installed.
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { packLibrary } from '../../scripts/package/formats/npmPackages.ts';
import { root } from '../../scripts/setup/paths.mjs';
import { createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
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

const [
  rangesExample = '',
  moreRanges = '',
  _controller,
  _vitestExample,
  example = '',
  ...laterExamples
] = examplesOf('docs/how-to/library.md');
const [unitTest = ''] = examplesOf('docs/reference/library.md');

it("the README's three peers get a range each, and have the same ranges when the program runs again", async () => {
  expect(examplesOf('README.md')).toEqual([rangesExample]);
  const start = async (program: string, secret: string) => {
    const words = ['-C', project, process.execPath, '--input-type=module', '-e', program];
    const { stdout } = await mustRun('env', words, { env: { IPAM_SECRET: secret.repeat(32) } });
    return stdout.trim().split('\n');
  };
  const first = await start(rangesExample.replace(/^await Promise/m, `${moreRanges}$&`), 'a');
  expect(first.at(-1)).toMatch(/^10\.244\.\d+\.2\/24 256n$/);
  const ranges = await start(rangesExample, 'b');
  expect(ranges).toEqual([...new Set(first.slice(0, 3))]);
});

/** Opens each kind of member, and prints `ok` or the reason for the refusal. */
const openEachKind = `const { createAgent, initCluster, openIpam, openRanges } = await import('hedgerow');
  const home = (await import('node:fs')).mkdtempSync(process.cwd() + '/kinds-');
  const [pools, listen] = [['pods=10.244.0.0/16'], ['/ip4/0.0.0.0/tcp/0']];
  for (const open of [openRanges, openIpam]) {
    const opened = await open({ stateDir: home + '/' + open.name, pools, listen, create: true });
    const used = opened.ok ? await opened.value.allocate('web') : opened;
    opened.value?.agent.status();
    console.log(used.error?.message ?? 'ok');
    await opened.value?.close();
  }
  initCluster({ stateDir: home + '/agent', cluster: 'test', pools });
  console.log((await createAgent({ stateDir: home + '/agent', runDir: home + '/run', listen })).error.message);`;

it.skipIf(requires({ root: true }))(
  'without /proc, openIpam and openRanges work, and createAgent says to mount it',
  async () => {
    const hidden = [
      'unshare',
      '--mount',
      'sh',
      '-c',
      'mount -t tmpfs none /proc && exec "$@"',
      'sh',
    ];
    const words = [
      '-C',
      project,
      ...hidden,
      process.execPath,
      '--input-type=module',
      '-e',
      openEachKind,
    ];
    expect(await mustRun('env', words)).toMatchObject({
      stdout: expect.stringMatching(/^ok\nok\n.*Mount \/proc\.\n$/),
      stderr: '',
    });
  },
);

it.skipIf(requires({ binaries: ['strace'] }))(
  'the library names the cause if it may not open a netlink socket',
  async () => {
    const denied = [
      'strace',
      '-o',
      '/dev/null',
      '-e',
      'trace=socket',
      '-e',
      'inject=socket:error=EAFNOSUPPORT',
    ];
    const words = [
      '-C',
      project,
      ...denied,
      process.execPath,
      '--input-type=module',
      '-e',
      openEachKind,
    ];
    expect((await mustRun('env', words)).stdout).toMatch(/^(.*AF_NETLINK.*\n){3}$/);
  },
);

it("the guide's single replica founds a cluster only with --create, and keeps its address across runs", async () => {
  expect(example.trim().split('\n').length).toBeLessThanOrEqual(10);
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
])('the examples of the %s guide print what their comments say', async (name, blocks) => {
  const [folder, program] = [join(project, name), blocks.join('')];
  mkdirSync(folder);
  const words = ['-C', folder, process.execPath, '--input-type=module', '-e', program];
  const { stdout, stderr } = await mustRun('env', words, { env: { IPAM_SECRET: 's'.repeat(32) } });
  expect(stdout.trim().split('\n')).toEqual(program.match(/(?<=; \/\/ ).*/g));
  expect(stderr).toBe('');
});

it("the manual's example unit test passes with Node's fake timers", async () => {
  writeFileSync(join(project, 'unit.mjs'), unitTest);
  expect((await node('--test', 'unit.mjs')).stdout).toContain('pass 1');
});

it("the manual's example unit test passes with Vitest's fake timers", async () => {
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

it("the library and its servers run from esbuild's default bundle, which is CommonJS", async () => {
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

it('the library turns an exception in its background work into a warning, and keeps serving', async () => {
  const program = `import { once } from 'node:events';
    import { must, openIpam } from 'hedgerow';
    const ipam = must(await openIpam({ stateDir: 'throws', pools: ['vpn=10.8.0.0/24'], create: true, listen: [] }));
    ipam.agent.on('pools', () => { throw new Error('broken on purpose'); });
    const [[warning]] = await Promise.all([once(process, 'warning'), ipam.setPool('more=10.9.0.0/24')]);
    console.log(warning.code, must(await ipam.allocate('laptop')).length);
    await ipam.close();`;
  expect((await node('--input-type=module', '-e', program)).stdout).toBe('HEDGEROW_INTERNAL 1\n');
});

it('the library package has no install script, and has the licences of what it bundles', () => {
  const read = (path: string) => readFileSync(join(project, 'node_modules/hedgerow', path), 'utf8');
  expect(JSON.parse(read('package.json'))).not.toHaveProperty('scripts');
  const licences = read('dist/npm/library/third-party-licences');
  for (const name of ['libp2p', 'yjs', 'ip-num']) expect(licences).toContain(`\n${name} `);
});

it("the library package has a README with the guide's example, the guide, and a bill of materials", () => {
  const read = (path: string) => readFileSync(join(project, 'node_modules/hedgerow', path), 'utf8');
  expect(read('README.md')).toContain(example);
  const [, guide = ''] = /`(\S+\.md)`/.exec(read('README.md')) ?? [];
  expect(read(guide)).toContain(example);
  const { components } = JSON.parse(read('dist/npm/library/sbom.cdx.json'));
  for (const name of ['libp2p', '%40libp2p/noise', 'yjs'])
    expect(components).toContainEqual(
      expect.objectContaining({ purl: expect.stringContaining(`pkg:npm/${name}@`) }),
    );
});

it('replicas run in workers of node:cluster, even without the native cipher, as on Bun', async () => {
  const program = `import cluster from 'node:cluster';
    import crypto from 'node:crypto';
    import { once } from 'node:events';
    if (cluster.isPrimary) {
      const workers = [cluster.fork(), cluster.fork()];
      const answers = await Promise.all(workers.map((worker) => once(worker, 'message')));
      console.log(answers.map(([address]) => address).sort().join());
      for (const worker of workers) worker.process.kill();
    } else {
      if (cluster.worker.id === 1) Object.assign(crypto, { getCiphers: () => [], createCipheriv: undefined });
      const { must, openIpam } = await import('hedgerow');
      const stateDir = 'worker' + cluster.worker.id;
      const replicas = ['127.0.0.1:4741', '127.0.0.1:4742'];
      const ipam = must(await openIpam({ stateDir, replicas, pools: ['vpn=10.8.0.0/24'], secret: 's'.repeat(32) }));
      process.send(must(await ipam.allocate(stateDir))[0].address);
    }`;
  writeFileSync(join(project, 'cluster.mjs'), program);
  expect((await node('cluster.mjs')).stdout).toBe('10.8.0.2,10.8.0.3\n');
});

it('openIpam explains why it refuses a second open of a state directory, or to run on Windows', async () => {
  const program = `import { must, openIpam } from 'hedgerow';
    const open = () => openIpam({ stateDir: 'twice', pools: ['vpn=10.8.0.0/24'], create: true, listen: [] });
    const [first, second] = await Promise.all([open(), open()]);
    console.log(second.error.message);
    console.log((await open()).error.message);
    await must(first).close();
    await must(await open()).close();
    Object.defineProperty(process, 'platform', { value: 'win32' });
    console.log((await open()).error.message);`;
  expect((await node('--input-type=module', '-e', program)).stdout).toMatch(
    /^(This process has already opened.*\n){2}Hedgerow does not run on Windows/,
  );
});

it("the library loads without a warning beside a program's own Yjs", async () => {
  const yjs = join(root, 'packages/core/node_modules/yjs/dist/yjs.mjs');
  const program = `import '${yjs}'; import 'hedgerow';`;
  expect((await node('--input-type=module', '-e', program)).stderr).toBe('');
});

it("the library's types accept the example, and reject a misspelt error code or option", async () => {
  const program = `${example}
    const result = await ipam.allocate('phone');
    if (!result.ok && result.error.code === 'no-space') console.log('full');
    if (!result.ok && result.error.code === 'no-spcae') console.log('full');
    await ipam.list({ alowStale: true });
    import { type Ipam, isIpamError } from 'hedgerow';
    const typed = must(await openIpam<{ until: number }>({ stateDir: 'ipam', http: undefined }));
    const untyped: Ipam = typed;
    must(await typed.allocate('phone', { waitMs: undefined }))[0].value?.until.toFixed();
    await typed.update('phone', { value: { untill: 1 } });
    const rows = (error: unknown) => isIpamError(error, 'conflict') && error.conflicts?.[0]?.row;
    isIpamError(null, 'konflict');
    import type { AddressRange } from 'hedgerow';
    const size = (range: AddressRange): bigint => range.toIpNum().getSize() + range.toIpNum().getSise();`;
  writeFileSync(join(project, 'app.mts'), program);
  const flags =
    '--noEmit --strict --noUncheckedIndexedAccess --exactOptionalPropertyTypes --module nodenext --types node';
  const tsc = [join(root, 'node_modules/.bin/tsc'), ...flags.split(' '), 'app.mts'];
  const { stdout } = await run('env', ['-C', project, ...tsc]);
  expect(stdout.trim().split('\n')).toEqual([
    expect.stringContaining('no-spcae'),
    expect.stringContaining('alowStale'),
    expect.stringContaining('untill'),
    expect.stringContaining('konflict'),
    expect.stringContaining('getSise'),
    expect.stringContaining('getSise'),
  ]);
});
