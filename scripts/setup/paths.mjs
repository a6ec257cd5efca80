// Where things are in the tree.

import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The top of the tree. */
export const root = dirname(dirname(dirname(fileURLToPath(import.meta.url))));

/** Downloaded tools and the QuickJS build; git ignores it. Checkouts and git installs can share one through `HEDGE_TOOL_CACHE`. */
export const cache = resolve(root, process.env.HEDGE_TOOL_CACHE || '.cache');

/** What a build leaves. */
export const dist = join(root, 'dist');
