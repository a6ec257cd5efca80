import { posix } from 'node:path';
import {
  imports,
  isTest,
  type ProjectFile,
  packageSources,
  problem,
  type Rule,
} from '../source.ts';
import { agentSource, frameOf } from './features.ts';

/** A folder whose modules form layers. Modules in the same layer do not import each other. */
export interface LayeredFolder {
  readonly folder: string;
  /** Lowest layer first. */
  readonly floors: readonly (readonly string[])[];
  /** Folders import each other's files directly, and need no index. */
  readonly isDirect?: boolean;
}

/** All layered folders. architecture.test.ts compares the lists in the docs with these. */
export const layeredFolders: readonly LayeredFolder[] = [
  {
    folder: 'packages/core/src/cluster',
    floors: [
      ['contract'],
      ['state'],
      ['writes'],
      ['members', 'pools', 'fences', 'blocks'],
      ['replication'],
      ['guarding'],
      ['proposing'],
      ['register'],
      ['exchange', 'peering'],
      ['supply', 'recovery'],
      ['census', 'leaving', 'commit', 'names', 'requests', 'handover', 'checkpoints'],
      ['reducer'],
    ],
  },
  {
    folder: 'packages/core/src/testing',
    floors: [
      ['contract'],
      ['chance', 'time', 'shelf'],
      ['machine', 'truth'],
      ['world'],
      ['events', 'checkers'],
      ['run', 'arbitraries'],
    ],
  },
  {
    folder: 'packages/core/src/claims',
    isDirect: true,
    floors: [['layout'], ['messages'], ['allocation'], ['agent']],
  },
  {
    folder: agentSource,
    isDirect: true,
    floors: [
      ['support'],
      ['contract'],
      ['member'],
      ['library'],
      ['ranges', 'ipam'],
      ['containers'],
      ['network', 'dns'],
      ['kubernetes', 'migration', 'runtimes'],
      ['api'],
      ['entries', 'map'],
      ['cli', 'testing'],
    ],
  },
  {
    folder: 'packages/node-agent/src/member',
    isDirect: true,
    floors: [
      ['machine', 'identity'],
      ['wording'],
      ['store', 'transport'],
      ['admission', 'journal', 'forgetting'],
      ['runtime'],
      ['status'],
      ['addresses'],
      ['operations', 'setup'],
      ['tasks'],
    ],
  },
];

/** A module imports only from lower layers. */
export const layerOrder: Rule = {
  says: 'a module imports only from lower layers, and only through their index.ts',
  check: (files) => layeredFolders.flatMap((layered) => checkLayers(layered, files)),
};

function checkLayers(
  { folder, floors, isDirect }: LayeredFolder,
  files: readonly ProjectFile[],
): readonly string[] {
  const layerByModule = new Map(
    floors.flatMap((modules, layer) => modules.map((moduleName) => [moduleName, layer])),
  );
  const moduleOf = (path: string): string | undefined => {
    const frame = folder === agentSource ? frameOf(path) : undefined;
    if (frame !== undefined) return frame;
    const name = path.startsWith(`${folder}/`)
      ? path.slice(folder.length + 1).split('/')[0]
      : undefined;
    return isDirect && name?.endsWith('.ts') ? undefined : name;
  };
  return packageSources(files).flatMap((file) => {
    const moduleName = moduleOf(file.path);
    if (moduleName === undefined || moduleName === 'index.ts' || isTest(file.path)) return [];
    const layer = layerByModule.get(moduleName);
    if (layer === undefined)
      return [`${file.path}:1: ${moduleName} is in no layer: add it to the list`];
    return imports(file).flatMap(({ from, node }) => {
      const target = posix.join(posix.dirname(file.path), from);
      const other = from.startsWith('.') ? moduleOf(target) : undefined;
      if (other === undefined || other === moduleName) return [];
      const isBelow = (layerByModule.get(other) ?? floors.length) < layer;
      if (!isBelow) return [problem(file, node.start, `${moduleName} must not import ${other}`)];
      if (isDirect || posix.basename(target) === 'index.ts') return [];
      return [problem(file, node.start, `import ${other} only through ${other}/index.ts`)];
    });
  });
}
