// The build finds Debian's archive among the sources of a real apt, which has a configuration of its own here.

import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { findMirror } from '../../scripts/setup/mirror.mjs';
import { requires } from '../support/requires.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'hedgerow-apt-'));
  for (const path of ['etc/apt/sources.list.d', 'var/lib/apt/lists', 'var/cache/apt'])
    mkdirSync(join(folder, path), { recursive: true });
  writeFileSync(join(folder, 'apt.conf'), `Dir "${folder}";\nDir::State::status "/dev/null";\n`);
  vi.stubEnv('APT_CONFIG', join(folder, 'apt.conf'));
  vi.stubEnv('HEDGE_DEBIAN_MIRROR', '');
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

function addSource(name: string, uri: string, suites = 'bookworm'): void {
  const text = `Types: deb\nURIs: ${uri}\nSuites: ${suites}\nComponents: main\n`;
  writeFileSync(join(folder, `etc/apt/sources.list.d/${name}.sources`), text);
}

/** Adds a source with the files that `apt-get update` would leave. */
function addFetchedSource(host: string, label: string): void {
  addSource(host, `http://${host}/debian`);
  const arch = execFileSync('dpkg', ['--print-architecture'], { encoding: 'utf8' }).trim();
  const prefix = join(folder, `var/lib/apt/lists/${host}_debian_dists_bookworm`);
  const hashes = `SHA256:\n ${'0'.repeat(64)} 0 main/binary-${arch}/Packages\n`;
  writeFileSync(`${prefix}_Release`, `Label: ${label}\n${hashes}`);
  writeFileSync(`${prefix}_main_binary-${arch}_Packages`, '');
}

describe.skipIf(requires({ binaries: ['apt-get'] }))('the Debian mirror', () => {
  it("is the source that apt knows as Debian's", () => {
    addFetchedSource('a.test', 'Vendor');
    addFetchedSource('b.test', 'Debian-Security');
    expect(findMirror()).toBe(undefined);
    addFetchedSource('c.test', 'Debian');
    expect(findMirror()).toBe('http://c.test/debian/');
  });

  it.each([
    ['debian', 'mirror+file:/etc/apt/mirrors/debian.list', 'bookworm'],
    ['debian', 'http://company.test/apt', 'trixie'],
    ['own', 'http://company.test/apt', 'bookworm bookworm-updates'],
    ['own', 'http://name:word@company.test/debian', 'stable'],
  ])(
    "is told apart from a vendor's apt source before the first `apt-get update`: %s, %s",
    (name, uri, suites) => {
      addSource('a-vendor', 'http://vendor.test/stable/debian');
      addSource(name, uri, suites);
      expect(findMirror()).toBe(`${uri}/`);
    },
  );

  it('is not found on Ubuntu, unless HEDGE_DEBIAN_MIRROR names one', () => {
    addSource('ubuntu', 'http://mirror.test/ubuntu', 'noble noble-updates');
    addSource('vendor', 'http://vendor.test/deb', 'stable');
    expect(findMirror()).toBe(undefined);
    vi.stubEnv('HEDGE_DEBIAN_MIRROR', 'http://own.test/debian');
    expect(findMirror()).toBe('http://own.test/debian');
    vi.stubEnv('HEDGE_DEBIAN_MIRROR', 'own.test');
    expect(findMirror).toThrow('not a URI');
  });
});
