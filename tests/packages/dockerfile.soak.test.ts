// Podman builds the Dockerfile with the commands of docs/how-to/install.md. The base image is debootstrap's with this Node, so the
// test needs no container registry. The layers stay in .cache/dockerfile.

import { cpSync, existsSync, globSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { cache, root } from '../../scripts/setup/paths.mjs';
import { createRootfs } from '../callers/callerSetup.ts';
import { openPage } from '../callers/docPage.ts';
import { preparePodman } from '../callers/podman.ts';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf, callCni } from '../support/cni.ts';
import { createLan, type Lan } from '../support/namespaces.ts';
import { createPrivateHost } from '../support/privateHost.ts';
import { requires } from '../support/requires.ts';
import { mustRun, type RunResult } from '../support/run.ts';
import { createHome } from '../support/testNode.ts';
import { createMachine } from './machine.ts';
import { bootstrappedDebian, createDebianRoot } from './roots.ts';

const page = openPage('how-to/install.md');
const needs = { root: true, netns: true, binaries: ['podman', 'crun', 'debootstrap', 'busybox'] };
/** A first build compiles and compresses everything, beside three other test files. */
const timeout = 3_600_000;
const store = join(cache, 'dockerfile');
const base = 'node:26-bookworm-slim';

/** The build steps use this machine's network, and need no control groups. */
const dockerAsPodman = `docker() {
  if [ "$1" = build ]; then
    shift
    set -- build --pull-never --isolation chroot --network host --volume "$STORE/apt.conf:/etc/apt/apt.conf:ro" "$@"
  fi
  podman --root "$STORE/root" --runroot /run/hedgerow-build --tmpdir "$STORE/tmp" --storage-driver overlay \\
    --cgroup-manager cgroupfs --events-backend none "$@"
}`;

/** Runs a script in the checkout. */
function type(script: string): Promise<RunResult> {
  return mustRun('env', ['-C', root, 'sh', '-ec', `${dockerAsPodman}\n${script}`], {
    env: { STORE: store },
    timeoutMs: timeout,
  });
}

/** Adds this machine's Node, and its certificate authorities and npm registry, which a company's own base image would have. */
async function importBase(folder: string): Promise<void> {
  await mustRun('cp', ['-a', await bootstrappedDebian(), folder]);
  const prefix = dirname(dirname(process.execPath));
  const nodeFiles = ['bin/node', 'bin/npm', 'lib/node_modules/npm'];
  await mustRun('env', [
    '-C',
    prefix,
    'cp',
    '-a',
    '--parents',
    ...nodeFiles,
    `${folder}/usr/local`,
  ]);
  const authorities = '/usr/local/share/ca-certificates';
  if (existsSync(authorities))
    cpSync(authorities, join(folder, authorities), { recursive: true, dereference: true });
  const registry = (await mustRun('npm', ['config', 'get', 'registry'])).stdout;
  for (const home of ['root', 'etc/skel'])
    writeFileSync(join(folder, home, '.npmrc'), `registry=${registry}`);
  await type(`tar -C ${folder} -c . | docker import - localhost/${base}`);
}

/** The build uses this machine's mirror, which may be a snapshot, so it judges the age of an index as this machine's apt does. */
async function shareAptSetting(): Promise<void> {
  const { stdout } = await mustRun('apt-config', ['dump', 'Acquire::Check-Valid-Until']);
  mkdirSync(store, { recursive: true });
  writeFileSync(join(store, 'apt.conf'), stdout);
}

describe.skipIf(requires(needs))('the Dockerfile', { timeout }, () => {
  const cleanup = createCleanup();
  let home: string;
  let lan: Lan;
  beforeAll(async () => {
    home = createHome(cleanup);
    lan = await createLan(cleanup);
    await shareAptSetting();
    const { stdout } = await type(`docker images --quiet --filter reference=${base}`);
    if (stdout === '') await importBase(join(home, 'base'));
  }, timeout);
  afterAll(() => cleanup.run());

  it('writes a Debian package that installs and allocates', async () => {
    const out = join(home, 'packages');
    await type(page.after('into `dist/packages`:').replace('dist/packages', out));
    await type(`cd ${out}; sha256sum --check SHA256SUMS`);
    const [debian = ''] = globSync(join(out, '*.deb'));
    expect((await mustRun('ar', ['t', debian])).stdout).toContain('data.tar.xz');

    const folder = join(home, 'alder');
    await createDebianRoot(folder, { debian });
    const alder = createMachine(cleanup, await lan.addHost('alder', '192.0.2.1'), folder, {});
    await alder.type('apt install ./hedgerow_*.deb');
    await alder.type('hedgerow init --pool default=10.244.0.0/16');
    await alder.startUnit('usr/lib/systemd/system/hedgerow.service');
    const added = await callCni({
      plugin: '/opt/cni/bin/hedgerow-ipam',
      verb: 'ADD',
      config: {
        cniVersion: '1.0.0',
        name: 'pods',
        ipam: { type: 'hedgerow-ipam', waitMs: 60_000 },
      },
      containerId: 'pod',
      prefix: alder.enter,
    });
    expect(addressOf(added)).toMatch(/^10\.244\./);
  });

  it('builds an image that starts an agent', async () => {
    await type(page.after("the agent's image:"));
    await type(`docker save --output ${home}/image.tar hedgerow`);

    mkdirSync(join(home, 'run'));
    const on = await lan.addHost('birch', '192.0.2.2');
    const birch = await createPrivateHost(cleanup, join(home, 'run'), { on });
    await preparePodman(birch, await createRootfs(birch));
    const run = 'podman run --pull never --network host --cap-drop all --cap-add NET_ADMIN';
    const volumes = '-v /var/lib/hedgerow:/var/lib/hedgerow -v /run/hedgerow:/run/hedgerow';
    const script = `podman load --input ${home}/image.tar
      mkdir -m 0700 /var/lib/hedgerow
      ${run} ${volumes} --rm hedgerow init --pool default=10.245.0.0/16
      ${run} ${volumes} --detach --name agent hedgerow
      podman exec agent hedgerow status --wait ready`;
    await birch.must('sh', ['-ec', script], { timeoutMs: timeout });
    const status = await birch.must('podman', ['exec', 'agent', 'hedgerow', 'status', '--json']);
    expect(JSON.parse(status.stdout)).toMatchObject({ state: 'ready' });
  });

  it('builds a checkout in which the demo runs without root', async () => {
    await type('docker build --target checkout -t hedgerow-checkout .');
    // The demo downloads its dependencies, and only build steps have this machine's network.
    const folder = join(home, 'demo');
    mkdirSync(folder);
    writeFileSync(join(folder, 'Dockerfile'), 'FROM hedgerow-checkout\nRUN id && npm run demo\n');
    const { stdout } = await type(`docker build --layers=false -t demo ${folder}; docker rmi demo`);
    expect(stdout).toContain('(builder)');
  });
});
