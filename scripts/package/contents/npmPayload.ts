// The files of the npm package `hedgerow`: the programs and their own Node. They need no dependency and no install script, and
// refer to each other by relative paths only.

import { chmodSync, copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FIND_SCRIPT_DIR, launcherText, PROGRAM_FILES } from '../../build/launcher.mjs';
import { dist } from '../../setup/paths.mjs';
import { installDocs } from './docs.ts';
import { type Component, licenceTexts } from './parts.ts';

/** What goes into the package besides the agent's bundles. */
export interface NpmContents {
  /** The folder of npm's Node package. Undefined: the programs use the `node` in PATH. */
  readonly node: string | undefined;
  /** Returns the path of `hedgerow-ipam` or `hedgerow-netavark`. */
  readonly programOf: (name: string) => string;
  readonly parts: readonly Component[];
}

/** Replaces `dist/npm` below `packageRoot`, the folder that the root package.json names in `files` and `bin`. */
export function writeNpmPayload(
  packageRoot: string,
  { node, programOf, parts }: NpmContents,
): void {
  const folder = join(packageRoot, 'dist', 'npm');
  rmSync(folder, { recursive: true, force: true });
  for (const name of ['bin', 'lib']) mkdirSync(join(folder, name), { recursive: true });
  const copy = (from: string, to: string, mode: number): void => {
    copyFileSync(from, join(folder, to));
    chmodSync(join(folder, to), mode);
  };
  const copyBundle = (name: string): void => copy(join(dist, 'lib', name), `lib/${name}`, 0o644);
  const writeScript = (name: string, text: string): void =>
    writeFileSync(join(folder, 'bin', name), text, { mode: 0o755 });
  if (node !== undefined) copy(join(node, 'bin', 'node'), 'lib/node', 0o755);
  writeScript('hedgerow', launcherText(bundledNode));
  for (const name of PROGRAM_FILES) copyBundle(name);
  for (const name of ['hedgerow-ipam', 'hedgerow-netavark']) {
    if (isScript(programOf(name))) {
      copyBundle(`${name}.mjs`);
      writeScript(name, nodeWrapperScript(name));
    } else copy(programOf(name), `bin/${name}`, 0o755);
  }
  writeFileSync(join(folder, 'third-party-licences'), licenceTexts(parts));
  installDocs(folder);
}

/** True for what the build leaves when it cannot make a static executable. */
export function isScript(path: string): boolean {
  return readFileSync(path).toString('latin1', 0, 2) === '#!';
}

const bundledNode = '"$here"/../lib/node';

/** Replaces the build's own script, which names the build directory. */
function nodeWrapperScript(name: string): string {
  return `#!/bin/sh
# Runs the program on Node. Written by the build.
${FIND_SCRIPT_DIR}node=${bundledNode}
[ -x "$node" ] || node=node
unset NODE_OPTIONS NODE_PATH
exec "$node" "$here/../lib/${name}.mjs" "$@"
`;
}
