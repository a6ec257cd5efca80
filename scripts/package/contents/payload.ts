// Everything that is installed, as one tree that may lie below /usr or /usr/local: all kinds of packages hold the same.

import { chmodSync, copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import {
  LAUNCHER_ENVIRONMENT,
  LAUNCHER_START,
  NODE_FLAGS,
  PROGRAM_FILES,
} from '../../build/launcher.mjs';
import { dist, root } from '../../setup/paths.mjs';
import { Failure } from '../../setup/progress.mjs';
import { fetchNode } from '../../setup/tools.mjs';
import { bashCompletion } from '../commands/completion.ts';
import { exampleConfiguration } from '../commands/configuration.ts';
import { manualPages } from '../commands/manual.ts';
import { readCommands } from '../commands/tree.ts';
import type { Target } from '../targets.ts';
import { commonLicences, debianFiles } from './debianFiles.ts';
import { installDocs } from './docs.ts';
import {
  bundledPackages,
  type Component,
  licenceTexts,
  nodeComponent,
  pluginComponents,
} from './parts.ts';
import { billOfMaterials, type SbomSubject } from './sbom.ts';
import { sourcesFile, sourcesNotice } from './sources.ts';

/** Which build is packed. */
export type ReleaseInfo = Omit<SbomSubject, 'arch'>;

/** Where the description of what is installed lies in the tree. */
export const docDir = 'share/doc/hedgerow';

/** Lays the tree below `destDir`, which is made, and gives what of others is in it. */
export async function writePayload(
  destDir: string,
  target: Target,
  release: ReleaseInfo,
): Promise<readonly Component[]> {
  const node = await fetchNode('linux', target.arch, 'Check the network with `npm ping`.');
  const debian = await debianFiles(target, 'runtime');
  const gpl = join(await commonLicences(target), 'GPL-3');
  const runtime = debian.parts.map((part) => ({ ...part, licences: [...part.licences, gpl] }));
  const parts = [
    nodeComponent(node),
    ...(await pluginComponents()),
    ...runtime,
    ...bundledPackages(),
  ];
  const write = (path: string, text: string | Uint8Array, mode = 0o644): void => {
    mkdirSync(dirname(join(destDir, path)), { recursive: true });
    writeFileSync(join(destDir, path), text);
    chmodSync(join(destDir, path), mode);
  };
  const copy = (from: string, path: string, mode = 0o644): void => {
    mkdirSync(dirname(join(destDir, path)), { recursive: true });
    copyFileSync(from, join(destDir, path));
    chmodSync(join(destDir, path), mode);
  };
  write('bin/hedgerow', launcherText(target), 0o755);
  copy(join(node, 'bin/node'), 'lib/hedgerow/node', 0o755);
  for (const name of PROGRAM_FILES) copy(join(dist, 'lib', name), `lib/hedgerow/${name}`);
  const debianLibrary = (prefix: string, name: string): string =>
    join(debian.root, prefix, target.triplet, name);
  copy(debianLibrary('lib', 'libgcc_s.so.1'), `${libraries}/libgcc_s.so.1`);
  copy(debianLibrary('usr/lib', 'libstdc++.so.6'), `${libraries}/libstdc++.so.6`);
  for (const folder of [libraries, `${libraries}/atomic`])
    copy(debianLibrary('usr/lib', 'libatomic.so.1'), `${folder}/libatomic.so.1`);
  copy(builtProgram('hedgerow-ipam', target), 'lib/cni/hedgerow-ipam', 0o755);
  // Where Podman looks for drivers of networks, by the name that they are asked for.
  copy(builtProgram('hedgerow-netavark', target), 'lib/netavark/hedgerow', 0o755);
  for (const unit of units) copy(assetPath(unit), `lib/systemd/system/${unit}`);
  copy(assetPath('libpod-scope.conf'), 'lib/systemd/system/libpod-.scope.d/hedgerow.conf');
  copy(
    assetPath('podman-restart.conf'),
    'lib/systemd/system/podman-restart.service.d/hedgerow.conf',
  );
  copy(
    assetPath('systemd-resolved.conf'),
    'lib/systemd/system/systemd-resolved.service.d/hedgerow.conf',
  );
  // Where Docker looks for drivers.
  copy(assetPath('hedgerow.spec'), 'lib/docker/plugins/hedgerow.spec');
  writeDocuments(write, release);
  installDocs(join(destDir, docDir));
  write(`${docDir}/sbom.cdx.json`, billOfMaterials({ ...release, arch: target.arch }, parts));
  write(`${docDir}/third-party-licences.gz`, gzip(licenceTexts(parts)));
  write(`${docDir}/${sourcesFile}`, sourcesNotice(parts));
  return parts;
}

/** For systemd. */
const units = [
  'hedgerow.service',
  'hedgerow-docker.service',
  'hedgerow-docker.socket',
  'hedgerow-dns.service',
  'hedgerow-resolved.service',
  'hedgerow-podman.service',
  'hedgerow-podman-shutdown.service',
];

/** Of Debian's compiler. */
const libraries = 'lib/hedgerow/libraries';

/** A file that is packed as it lies beside this program. */
export function assetPath(name: string): string {
  return fileURLToPath(new URL(`../files/${name}`, import.meta.url));
}

function writeDocuments(
  write: (path: string, text: string | Uint8Array) => void,
  release: ReleaseInfo,
) {
  const program = readCommands();
  const date = new Date(release.date * 1000).toISOString().slice(0, 10);
  for (const [name, text] of manualPages(program, { version: release.version, date }))
    write(`share/man/man${name.at(-1)}/${name}.gz`, gzip(text));
  write('share/bash-completion/completions/hedgerow', bashCompletion(program));
  write(`${docDir}/config.yaml`, exampleConfiguration());
  write(`${docDir}/LICENSE`, readFileSync(join(root, 'LICENSE')));
  write(`${docDir}/changelog.gz`, gzip(readFileSync(join(root, 'CHANGELOG.md'), 'utf8')));
}

function gzip(text: string): Uint8Array {
  return gzipSync(text, { level: 9 });
}

/**
 * Node needs libraries that small systems lack. Those of the system come first, because the copy of libstdc++ needs a newer
 * C library than Node does. Many systems lack only libatomic, so that one also has a folder of its own.
 */
function launcherText({ triplet, loader }: Target): string {
  return `${LAUNCHER_START}own=$here/../lib/hedgerow
if [ ! -x "$own/node" ]; then
  echo "hedgerow: $here/hedgerow only starts $own/node, which is not there: it was copied without the rest. Unpack the whole archive, or link to what it brought (ln -s)." >&2
  exit 1
fi
if [ ! -e ${loader} ]; then
  echo "hedgerow: this system has no ${loader}: it needs the GNU C library, 2.28 or later. On others run the image of Hedgerow." >&2
  exit 1
fi
use_copy_if_missing() {
  for folder in /lib/${triplet} /usr/lib/${triplet} /lib64 /usr/lib64 /usr/lib; do
    [ ! -e "$folder/$1" ] || return 0
  done
  export LD_LIBRARY_PATH="$own/$2\${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"
}
use_copy_if_missing libstdc++.so.6 libraries
use_copy_if_missing libatomic.so.1 libraries/atomic
cache=/var/cache/hedgerow
${LAUNCHER_ENVIRONMENT}exec "$own/node" ${NODE_FLAGS} $heap "$own/$program.mjs" "$@"
`;
}

/** An executable for that processor. A script that needs Node is refused: a package is for any machine. */
export function builtProgram(name: string, { arch, machine }: Target): string {
  const path = join(dist, 'bin', arch === process.arch ? name : `${name}-${arch}`);
  const head = readFileSync(path).subarray(0, 20);
  if (head.toString('latin1', 1, 4) === 'ELF' && head.readUInt16LE(18) === machine) return path;
  throw new Failure(
    `${path} is not an executable for ${arch}: it runs on this machine only. Install the tools that the build reported missing, and build again.`,
  );
}
