import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { gatherCni } from '../../runtimes/doctor/gatherCni.ts';
import { gatherServices } from '../../runtimes/doctor/services.ts';
import type { Host } from '../system/host.ts';
import { envIn, runCommand } from '../testCli.ts';
import type { Diagnosis } from './diagnose.ts';
import type { Facts } from './facts.ts';

let base = '';
beforeEach(() => {
  base = mkdtempSync(join(tmpdir(), 'hg-doctor-'));
  for (const name of ['bin', 'net.d']) mkdirSync(join(base, name));
  writeFileSync(join(base, 'config.yaml'), '');
});
afterEach(() => rmSync(base, { recursive: true, force: true }));

/** A plugin that says its version, and refuses every network. */
const plugin = `#!/bin/sh
[ -n "$CNI_COMMAND" ] || { echo "CNI hedgerow-ipam plugin v9.9.9" >&2; exit 0; }
grep -q '"cniVersion":"1.1.0"' && echo '{"msg":"no block","details":"start it"}'
exit 1
`;

function install(name: string, text: string): void {
  writeFileSync(join(base, 'bin', name), text);
  chmodSync(join(base, 'bin', name), 0o755);
}

function places() {
  return { binDirs: [join(base, 'bin'), join(base, 'none')], confDirs: [join(base, 'net.d')] };
}

test('doctor finds the CNI networks that use Hedgerow, and asks the plugin for their status', async () => {
  install('hedgerow-ipam', plugin);
  install('bridge', '');
  const write = (name: string, content: unknown): void =>
    writeFileSync(join(base, 'net.d', name), JSON.stringify(content));
  const ipam = { type: 'hedgerow-ipam', pools: ['lan'] };
  write('10-a.conflist', { name: 'a', plugins: [{ type: 'bridge', ipam }, { type: 'portmap' }] });
  write('20-b.conf', { name: 'b', type: 'bridge', bridge: 'br0', ipam: { type: 'host-local' } });
  write('30-c.conf', { name: 'c', type: 'bridge', bridge: 'br1', ipam: { type: 'hedgerow-ipam' } });
  write('40-d.conf', { type: 'bridge', ipam });
  const { plugins, networks } = await gatherCni(places());
  expect(plugins).toEqual([{ path: join(base, 'bin', 'hedgerow-ipam'), version: '9.9.9' }]);
  const refusal = 'no block: start it';
  const file = (name: string): string => join(base, 'net.d', name);
  expect(networks).toMatchObject([
    { file: file('10-a.conflist'), pools: ['lan'], missing: ['portmap'], bridge: 'cni0', refusal },
    { file: file('30-c.conf'), pools: ['default'], missing: [], bridge: 'br1', refusal },
    {
      file: file('40-d.conf'),
      pools: [],
      missing: [],
      problem: 'it is not a network configuration',
    },
  ]);
});

test('doctor reports a plugin that does not run', async () => {
  install('hedgerow-ipam', 'no program\n');
  const { plugins } = await gatherCni(places());
  expect(plugins).toMatchObject([{ problem: expect.any(String) }]);
});

test.each([
  [{ subnet: '10.1.0.0/16' }, ['lan']],
  [{ ranges: [[{ subnet: '10.1.0.0/16' }]] }, ['lan']],
  [{ ranges: 'wrong' }, []],
])(
  'doctor finds that a CNI network with the ipam keys %j uses the pools %j',
  async (keys, pools) => {
    const network = { name: 'a', type: 'bridge', ipam: { type: 'hedgerow-ipam', ...keys } };
    writeFileSync(join(base, 'net.d', 'a.conf'), JSON.stringify(network));
    const lan = { name: 'lan', prefix: '10.1.0.0/16', blockLength: 24, subnet: 'pool' } as const;
    expect((await gatherCni(places(), [lan])).networks).toMatchObject([{ pools }]);
  },
);

test('doctor runs on a host without an agent or a plugin, reports both, and exits with 1', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await new Promise((resolve) => server.once('listening', resolve));
  const { port } = server.address() as { port: number };
  const places = ['--bin-dir', join(base, 'bin'), '--conf-dir', join(base, 'none')];
  const env = { ...envIn(base), HEDGEROW_LISTEN: `/ip4/0.0.0.0/tcp/${port}` };
  const { code, out } = await runCommand(['--json', 'doctor', ...places], env);
  server.close();
  const { problems, findings } = JSON.parse(out) as Diagnosis;
  const bad = findings.filter(({ level }) => level === 'problem').map(({ check }) => check);
  expect(bad).toEqual(expect.arrayContaining(['agent', 'port', 'plugin']));
  expect({ code, problems }).toEqual({ code: 1, problems: bad.length });
});

test('doctor reports a configured listen address that this host lacks', async () => {
  const env = { ...envIn(base), HEDGEROW_LISTEN: '/ip4/203.0.113.99/tcp/4710' };
  const { findings } = JSON.parse((await runCommand(['--json', 'doctor'], env)).out) as Diagnosis;
  expect(findings.filter(({ check }) => check === 'port')).toMatchObject([
    { level: 'problem', cause: 'foreign' },
  ]);
});

test.each([
  [[], true],
  [['/usr/lib/docker/plugins/hedgerow.spec'], false],
  [['/etc/docker/plugins/hedgerow.spec'], false],
])(
  'with the files %j, Docker lacks the spec of the driver: %s',
  async (files: string[], lacksPluginSpec) => {
    const facts = { runtimes: [{ id: 'docker', wasConfigured: true, isUnreachable: true }] };
    const host = { exists: (path: string) => files.includes(path) };
    const services = await gatherServices(facts as unknown as Facts, host as Host);
    expect(services).toMatchObject({ lacksPluginSpec });
  },
);

test.each(['missing', 'empty'])(
  'doctor advises only "up" if the state directory is %s',
  async (kind) => {
    const state = join(base, kind);
    if (kind === 'empty') mkdirSync(state, { mode: 0o700 });
    const { out } = await runCommand(['doctor', '--state', state], {
      ...envIn(base),
      HEDGEROW_LISTEN: '127.0.0.1:0',
    });
    expect(out).toContain('run "hedgerow up"');
    expect(out).not.toMatch(/\binit\b/);
  },
);
