// Finds the plugin's static executable. The agent runs it to use netlink sockets, which Node lacks.
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** This module's URL. It is undefined in a program that is bundled as CommonJS, which has no plugin beside it. */
const moduleUrl: string | undefined = import.meta.url;

/** The path of the plugin that came with this program. The candidates cover a build, a package and the source tree. */
export const bundledPluginPath: string | undefined = [
  '../bin/hedgerow-ipam',
  '../cni/hedgerow-ipam',
  '../../../../dist/bin/hedgerow-ipam',
]
  .flatMap((path) => (moduleUrl ? fileURLToPath(new URL(path, moduleUrl)) : []))
  .find((path) => existsSync(path));
