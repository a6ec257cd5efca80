// The packages on machines that have a C library, a shell, `rm` and nothing else: there the lines of docs/how-to/install.md and
// docs/how-to/upgrade.md are typed. With WHOLE_DEBIAN=1 the first of them is a Debian 12 as debootstrap makes it, with its apt.

import { existsSync, globSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Kind, makePackages } from '../../scripts/package/makePackages.ts';
import { targets } from '../../scripts/package/targets.ts';
import { createCleanup } from '../support/cleanup.ts';
import { createLan } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { mustRun } from '../support/run.ts';
import { createHome } from '../support/testNode.ts';
import { unpackImage } from './image.ts';
import { install, upgradeAndRemove } from './installSteps.ts';
import { createMachine } from './machine.ts';
import { createBareRoot, createDebianRoot } from './roots.ts';
import { commandTimeoutMs, expectInstallAllocates, installInProject } from './user.ts';

const isWhole = process.env['WHOLE_DEBIAN'] === '1';
const binaries = ['dpkg-deb', 'readelf', 'gcc', 'ip', ...(isWhole ? ['debootstrap'] : [])];

describe.skipIf(requires({ root: true, netns: true, binaries }))('packages', () => {
  const cleanup = createCleanup();
  afterAll(() => cleanup.run());
  const [target] = targets.filter(({ arch }) => arch === process.arch);
  if (target === undefined) throw new Error(`there are no packages for ${process.arch}`);
  let home = '';
  let [archive = '', debian = '', image = '', tarball = '']: readonly string[] = [];
  beforeAll(async () => {
    home = createHome(cleanup);
    const out = join(home, 'packages');
    const only: Kind[] = ['tar', 'deb', 'oci', 'npm'];
    [archive = '', debian = '', image = '', tarball = ''] = await makePackages({
      only,
      targets: [target],
      compression: 0,
      out,
    });
  }, commandTimeoutMs);

  it('install and form a cluster on minimal machines, and can be upgraded and removed', {
    timeout: commandTimeoutMs,
  }, async () => {
    const lan = await createLan(cleanup);
    const made = { archive, debian };
    const [first, second] = [join(home, 'a'), join(home, 'b')];
    const tools = await (isWhole
      ? createDebianRoot(first, made)
      : createBareRoot(first, target, made));
    const a = createMachine(cleanup, await lan.addHost('a', '192.0.2.1'), first, tools);
    const others = await createBareRoot(second, target, made);
    const b = createMachine(cleanup, await lan.addHost('b', '192.0.2.2'), second, others);
    await install(a, b);
    await upgradeAndRemove(a);
  });

  it('include an npm tarball whose programs and library work without install scripts', {
    timeout: commandTimeoutMs,
  }, async () => {
    const specs = ['--ignore-scripts', '--offline', tarball];
    await expectInstallAllocates(home, await installInProject(join(home, 'project'), specs));
    const load = [process.execPath, '-p', "typeof require('hedgerow').openIpam"];
    const loaded = await mustRun('env', ['-C', join(home, 'project'), ...load]);
    expect(loaded.stdout).toContain('function');
  });

  it('include a container image that runs, with its bill of materials and licences', {
    timeout: commandTimeoutMs,
  }, async () => {
    const root = await unpackImage(image, join(home, 'image'));
    const { stdout } = await mustRun('chroot', [root, '/usr/bin/hedgerow', '--version']);
    expect(stdout).toMatch(/^\d+\.\d+\.\d+(\+dev\.\w+)?\n$/);
    expect(existsSync(join(root, 'var/cache/hedgerow/other.v8'))).toBe(true);
    // As deploy/kubernetes has them run.
    mkdirSync(join(root, 'host'));
    const install = ['install', '--standard', '--bin-dir', '/host'];
    const installed = await mustRun('chroot', [root, '/usr/bin/hedgerow', ...install]);
    expect(installed.stdout).toContain('installed /host/portmap');
    const libraries = 'LD_LIBRARY_PATH=/usr/lib/hedgerow/libraries';
    await mustRun('env', [libraries, 'chroot', root, '/usr/lib/hedgerow/node', '-e', '0']);
    const documents = join(root, 'usr/share/doc/hedgerow');
    expect(readFileSync(join(documents, 'docs/runbooks/clone.md'), 'utf8')).toContain('`clone`');
    const bill = JSON.parse(readFileSync(join(documents, 'sbom.cdx.json'), 'utf8'));
    const names = bill.components.map(({ name }: { name: string }) => name);
    expect(names).toEqual(
      expect.arrayContaining(['node', 'libp2p', 'quickjs', 'libatomic1', 'libstdc++6', 'libc6']),
    );
    const licences = gunzipSync(
      readFileSync(join(documents, 'third-party-licences.gz')),
    ).toString();
    expect(licences).toMatch(/^libp2p \d/m);
    expect(licences).toMatch(/GNU GENERAL PUBLIC LICENSE\s+Version 3/);
    expectDebianLicences(root);
  });
});

/** The image names the source of each Debian package, and has every GNU licence to which a copyright file refers. */
function expectDebianLicences(root: string): void {
  const read = (path: string): string => readFileSync(join(root, 'usr/share', path), 'utf8');
  const sources = read('doc/hedgerow/third-party-sources');
  expect(sources).toMatch(/^libc6 +glibc +2\.\S+$/m);
  expect(sources).toMatch(/^libstdc\+\+6 +gcc-12 +12\.\S+$/m);
  const notices = globSync('doc/*/copyright', { cwd: join(root, 'usr/share') });
  for (const notice of notices) expect(sources).toContain(`\n${notice.split('/')[1]} `);
  const texts = notices.flatMap(
    (notice) => read(notice).match(/common-licenses\/L?GPL(-\d(\.\d)?)?/g) ?? [],
  );
  expect(texts).toContain('common-licenses/GPL-2');
  for (const text of texts) expect(read(text)).toContain('GENERAL PUBLIC LICENSE');
}
