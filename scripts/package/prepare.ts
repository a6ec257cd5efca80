// The last step of npm's `prepare`: lays out dist/npm for this machine. Unlike `npm run package` it needs neither Debian's tools
// nor a static plugin.

import { join } from 'node:path';
import { findQuickJs } from '../plugin/quickjs.mjs';
import { dist, root } from '../setup/paths.mjs';
import { fetchNode, isMusl } from '../setup/tools.mjs';
import { writeNpmLibrary } from './contents/npmLibrary.ts';
import { isScript, writeNpmPayload } from './contents/npmPayload.ts';
import { bundledPackages, nodeComponent, pluginComponents } from './contents/parts.ts';

const programOf = (name: string): string => join(dist, 'bin', name);
const node =
  process.platform === 'linux' && !isMusl()
    ? await fetchNode('linux', process.arch, 'Check the network with `npm ping`.')
    : undefined;
// Only a QuickJS that was built here comes with licence texts.
const hasEngine =
  !isScript(programOf('hedgerow-ipam')) && (await findQuickJs()).parts !== undefined;
const parts = [
  ...(node === undefined ? [] : [nodeComponent(node)]),
  ...(hasEngine ? await pluginComponents() : []),
  ...bundledPackages(),
];
writeNpmPayload(root, { node, programOf, parts });
await writeNpmLibrary(root);
