// Debian's packages by apt, from the mirror that this machine is configured for, without touching the machine's own
// lists. Works for any user, and for packages of another suite or processor.

import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { findMirror } from './mirror.mjs';
import { Failure, runQuietly } from './progress.mjs';

const KEYRINGS = ['pgp', 'gpg'].map((end) => `/usr/share/keyrings/debian-archive-keyring.${end}`);

/**
 * Empties `folder` and reads the lists of one suite into it: `type` is `deb` or `deb-src`, `arch` a processor as Debian names
 * it, by default this one. Gives a function that runs apt-get there. Throws a Failure that says why not.
 */
export function openApt(folder, source) {
  rmSync(folder, { recursive: true, force: true });
  return reopenApt(folder, source);
}

/** Like `openApt`, but keeps the folder, so that lists which have not changed are not downloaded again. */
export async function reopenApt(folder, { type, suite, arch }) {
  const { mirror, keyring } = findArchive();
  for (const part of ['lists/partial', 'archives/partial'])
    mkdirSync(join(folder, part), { recursive: true });
  const list = join(folder, 'sources.sources');
  const stanza = {
    Types: type,
    URIs: mirror,
    Suites: suite,
    Components: 'main',
    'Signed-By': keyring,
  };
  const lines = Object.entries(stanza).map(([key, value]) => `${key}: ${value}\n`);
  writeFileSync(list, lines.join(''));
  const options = aptOptions({
    'Dir::Etc::SourceList': '/dev/null',
    'Dir::Etc::SourceParts': '/dev/null',
    'Dir::Etc::sourcelist': list,
    'Dir::State::Lists': join(folder, 'lists'),
    // Otherwise apt prefers an installed version that is newer than the suite's, and cannot download it.
    'Dir::State::status': '/dev/null',
    'Dir::Cache': join(folder, 'archives'),
    // Container images turn these off, and apt then parses the lists again for each command.
    'Dir::Cache::pkgcache': 'pkgcache.bin',
    'Dir::Cache::srcpkgcache': 'srcpkgcache.bin',
    'APT::Sandbox::User': userInfo().username,
    'Acquire::Languages': 'none',
    // Without this a mirror out of reach is a warning, and the next command blames the list of sources.
    'APT::Update::Error-Mode': 'any',
    ...(arch === undefined ? {} : { 'APT::Architecture': arch, 'APT::Architectures': arch }),
  });
  const apt = (...args) => runQuietly('apt-get', [...options, ...args], { cwd: folder });
  await apt('update');
  return apt;
}

function aptOptions(options) {
  return Object.entries(options).flatMap(([key, value]) => ['-o', `${key}=${value}`]);
}

/**
 * Where Debian's archive is, and the keys that sign it. Throws a Failure if this machine lacks either.
 * @returns {{ mirror: string, keyring: string }}
 */
export function findArchive() {
  const mirror = findMirror();
  if (mirror === undefined)
    throw new Failure('apt has no Debian mirror, and HEDGE_DEBIAN_MIRROR names none.');
  const keyring = KEYRINGS.find((path) => existsSync(path));
  if (keyring === undefined) throw new Failure('this machine lacks debian-archive-keyring.');
  return { mirror, keyring };
}
