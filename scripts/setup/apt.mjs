// Debian's packages by apt, from the mirror that this machine is configured for, without touching the machine's own
// lists. Works for any user, and for packages of another suite or processor.

import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { Failure, quiet } from './progress.mjs';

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
  const mirror = findMirror();
  const keyring = KEYRINGS.find((path) => existsSync(path));
  if (mirror === undefined || keyring === undefined)
    throw new Failure(
      'this machine has no Debian mirror configured, or lacks debian-archive-keyring',
    );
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
  const apt = (...args) => quiet('apt-get', [...options, ...args], { cwd: folder });
  await apt('update');
  return apt;
}

function aptOptions(options) {
  return Object.entries(options).flatMap(([key, value]) => ['-o', `${key}=${value}`]);
}

/** The mirror that Debian's own packages come from: deb822 or one-line format. */
export function findMirror() {
  const parts = '/etc/apt/sources.list.d';
  const names = existsSync(parts) ? readdirSync(parts).map((name) => join(parts, name)) : [];
  const files = ['/etc/apt/sources.list', ...names].filter((file) => existsSync(file));
  const uris = files.flatMap((file) => {
    const text = readFileSync(file, 'utf8').replace(/^\s*#.*$/gm, '');
    if (file.endsWith('.sources')) return stanzaUris(text);
    return file.endsWith('.list') ? lineUris(text) : [];
  });
  return uris.find((uri) => /^https?:.*\/debian\/?$/.test(uri));
}

function stanzaUris(text) {
  const stanzas = text.split(/\n\s*\n/).filter((stanza) => !/^Enabled:\s*no\b/im.test(stanza));
  return stanzas.flatMap((stanza) => (/^URIs:\s*(.*)$/im.exec(stanza)?.[1] ?? '').split(/\s+/));
}

function lineUris(text) {
  return [...text.matchAll(/^\s*deb(?:-src)?\s+(?:\[[^\]]*\]\s+)?(\S+)/gm)].map(
    (match) => match[1],
  );
}
