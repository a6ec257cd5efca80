import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { installStandardPlugins } from './cniPlugins.ts';

/** Installs a `ptp` that needs glibc 2.34 and a static `loopback` on a host with these files. `-> TARGET` is a link. */
function install(hostFiles: Readonly<Record<string, string>>, neededPlugins: readonly string[]) {
  const home = mkdtempSync(join(tmpdir(), 'hedgerow-standard-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const bundled = { 'image/ptp': '\0GLIBC_2.34\0GLIBC_2.2.5\0', 'image/loopback': 'static' };
  for (const [path, text] of Object.entries({ ...bundled, ...hostFiles })) {
    mkdirSync(dirname(join(home, path)), { recursive: true });
    if (text.startsWith('-> ')) symlinkSync(text.slice(3), join(home, path));
    else writeFileSync(join(home, path), text);
  }
  const binDir = join(home, 'bin');
  mkdirSync(binDir, { recursive: true });
  const result = installStandardPlugins(join(home, 'image/hedgerow-ipam'), {
    binDir,
    root: home,
    neededPlugins,
  });
  const said = result.ok ? result.value.warnings.join() : result.error.message;
  const files = readdirSync(binDir, { withFileTypes: true }).filter((each) => each.isFile());
  return { ok: result.ok, said, files: files.map(({ name }) => name) };
}

const glibc = (minor: number) => ({ 'usr/lib64/libc.so.6': `\0GLIBC_2.9\0GLIBC_2.${minor}\0` });

it('install copies the CNI plugins to a host whose glibc is new enough', () => {
  expect(install(glibc(34), ['ptp'])).toEqual({ ok: true, said: '', files: ['loopback', 'ptp'] });
});

it.each([
  [glibc(28), 'has 2.28'],
  [{ 'lib/ld-musl-x86_64.so.1': '' }, 'has no glibc'],
  // In a container, these links would lead to its own glibc.
  [{ 'usr/lib/ld-musl-x86_64.so.1': '', lib: '-> /usr/lib', lib64: '-> /usr/lib' }, 'has no glibc'],
])(
  'install fails and changes nothing if the network needs a plugin that cannot run on the host',
  (host, has) => {
    const said = expect.stringContaining(`ptp need glibc 2.34, and this host ${has}`);
    expect(install(host, ['ptp'])).toEqual({ ok: false, said, files: [] });
  },
);

it('install skips a plugin that cannot run on the host if the network does not need it', () => {
  const said = expect.stringContaining('not installed');
  expect(install(glibc(28), [])).toEqual({ ok: true, said, files: ['loopback'] });
});

it("install succeeds on a host with an old glibc that already has the network's plugins", () => {
  expect(install({ ...glibc(17), 'bin/ptp': '' }, ['ptp'])).toMatchObject({ ok: true, said: '' });
});

it.each(['/data/current/cni', '../not-mounted/cni'])(
  'install keeps a plugin that is a symbolic link to %s',
  (target) => {
    const k3s = { 'data/1/cni': '', 'data/current': '-> /data/1', 'bin/ptp': `-> ${target}` };
    expect(install({ ...glibc(34), ...k3s }, ['ptp'])).toEqual({
      ok: true,
      said: '',
      files: ['loopback'],
    });
  },
);

it('install keeps a plugin that is a dangling link on the host, and warns', () => {
  const said = expect.stringContaining('links to /gone/cni, which was not found');
  expect(install({ ...glibc(34), 'bin/ptp': '-> /gone/cni' }, ['ptp'])).toEqual({
    ok: true,
    said,
    files: ['loopback'],
  });
});

it("install warns if it cannot read the host's root file system", () => {
  const said = expect.stringContaining('--host-root');
  expect(install({}, ['ptp'])).toEqual({ ok: true, said, files: ['loopback', 'ptp'] });
});
