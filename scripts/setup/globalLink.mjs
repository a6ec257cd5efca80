// Works around a fault of `npm install -g GIT_URL`. To prepare its temporary clone, npm runs a second `npm install` there, which
// inherits `-g` and so replaces the destination with a link to the clone. npm then unpacks the package through that link and
// deletes the clone, which leaves a dangling link and reports success.

import { existsSync, lstatSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { root } from './paths.mjs';

/** Puts an empty directory back in place of that link. Leaves links that the user asked for (`npm link`) alone. */
export function undoGlobalLink() {
  const prefix = process.env.npm_config_global_prefix;
  if (prefix === undefined || !basename(root).startsWith('git-clone')) return;
  const destination = join(prefix, 'lib', 'node_modules', 'hedgerow');
  if (!existsSync(destination) || !lstatSync(destination).isSymbolicLink()) return;
  if (realpathSync(destination) !== realpathSync(root)) return;
  unlinkSync(destination);
  mkdirSync(destination);
}
