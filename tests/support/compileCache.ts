// Node's compile cache. With it, a program that runs from the sources starts with half the CPU time.

import { join } from 'node:path';
import { root } from '../../scripts/setup/paths.mjs';

/** The variable that turns the cache on. Not for agents in sandboxes, which must not write to the checkout. */
export const compileCache: Readonly<Record<string, string>> = {
  NODE_COMPILE_CACHE: join(root, 'node_modules/.cache/compiled'),
};
