// A copy of the built agent with changes that no option can make.

import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { writeLauncher } from '../../scripts/build/launcher.mjs';

/** Writes the build below `home` with these replacements in its bundle, and returns the path of its program. */
export function writePatchedBuild(
  home: string,
  changes: readonly (readonly [RegExp, string])[],
): string {
  const lib = fileURLToPath(new URL('../../dist/lib', import.meta.url));
  let text = readFileSync(join(lib, 'hedgerow.bundle.js'), 'utf8');
  for (const [pattern, replacement] of changes) {
    const changed = text.replace(pattern, replacement);
    if (changed === text) throw new Error(`the bundle has nothing like ${pattern} any more`);
    text = changed;
  }
  mkdirSync(join(home, 'lib'));
  writeFileSync(join(home, 'lib', 'hedgerow.bundle.js'), text);
  copyFileSync(join(lib, 'hedgerow.mjs'), join(home, 'lib', 'hedgerow.mjs'));
  const program = join(home, 'bin', 'hedgerow');
  writeLauncher(program, process.execPath);
  return program;
}
