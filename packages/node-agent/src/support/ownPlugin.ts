// Finds the static plugin, which the agent runs for netlink: Node has no such sockets.
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** A program that is bundled as CommonJS has no module URL, and no plugin beside it. */
const moduleUrl: string | undefined = import.meta.url;

/** The path of the plugin that came with this program. The candidates cover a build, a package and the source tree. */
export const ownPlugin: string | undefined = [
  '../bin/hedgerow-ipam',
  '../cni/hedgerow-ipam',
  '../../../../dist/bin/hedgerow-ipam',
]
  .flatMap((path) => (moduleUrl ? fileURLToPath(new URL(path, moduleUrl)) : []))
  .find((path) => existsSync(path));
