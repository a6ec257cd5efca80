// Finds the static plugin, which the agent runs for netlink: Node has no such sockets.
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** The path of the plugin that came with this program. The candidates cover a build, a package and the source tree. */
export const ownPlugin: string | undefined = [
  '../bin/hedgerow-ipam',
  '../cni/hedgerow-ipam',
  '../../../../dist/bin/hedgerow-ipam',
]
  .map((path) => fileURLToPath(new URL(path, import.meta.url)))
  .find((path) => existsSync(path));
