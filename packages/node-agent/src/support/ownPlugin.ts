// Finds the static plugin, which the agent runs for netlink: Node has no such sockets.
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** The plugin that came with this program: beside its bundle in a checkout or a package, or from this file in a checkout. */
export const ownPlugin: string | undefined = [
  '../bin/hedgerow-ipam',
  '../cni/hedgerow-ipam',
  '../../../../dist/bin/hedgerow-ipam',
]
  .map((path) => fileURLToPath(new URL(path, import.meta.url)))
  .find((path) => existsSync(path));
