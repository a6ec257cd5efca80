// The library that `import ... from 'hedgerow'` loads. That package has no dependencies, so the code and the types include
// everything that they import.

import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { writePackages } from '../../build/bundledPackages.mjs';
import { bundledPackages, licenceTexts } from '../../build/licences.ts';
import { root } from '../../setup/paths.mjs';
import { billOfMaterials } from './sbom.ts';

const packages = join(root, 'packages');
const agentBundle = join(packages, 'node-agent/dist/bundle/esm');

/** Yjs reports an error if it finds another copy's global marker. This copy shares no objects, so it gets its own marker. */
const privateYjs: Plugin = {
  name: 'private Yjs',
  setup({ onLoad }) {
    onLoad({ filter: /\/yjs\.mjs$/ }, ({ path }) => ({
      contents: readFileSync(path, 'utf8').replace('__ $YJS$ __', '__ Yjs of Hedgerow __'),
    }));
  },
};

/** Writes `dist/npm/library` below `packageRoot`, from the built `@hedgerow/node-agent`. */
export async function writeNpmLibrary(packageRoot: string): Promise<void> {
  const outdir = join(packageRoot, 'dist', 'npm', 'library');
  const { metafile } = await build({
    absWorkingDir: root,
    entryPoints: [join(agentBundle, 'index.js')],
    outdir,
    bundle: true,
    splitting: true,
    platform: 'node',
    format: 'esm',
    minifyWhitespace: true,
    lineLimit: 160,
    logLevel: 'error',
    metafile: true,
    plugins: [privateYjs],
  });
  const list = join(outdir, 'packages.json');
  writePackages(metafile, list);
  const licences = [
    readFileSync(join(agentBundle, 'third-party-licences'), 'utf8'),
    licenceTexts(bundledPackages([list])),
  ];
  writeFileSync(join(outdir, 'third-party-licences'), licences.join('\n'));
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const parts = bundledPackages([join(agentBundle, 'packages.json'), list]);
  writeFileSync(join(outdir, 'sbom.cdx.json'), billOfMaterials({ version }, parts));
  rmSync(list);
  copyDeclarations(join(packages, 'node-agent/dist/index.d.ts'), join(outdir, 'types'));
}

/** Copies a declaration file and all that it imports, and makes every import relative. */
function copyDeclarations(entry: string, folder: string): void {
  // npm may leave a folder named node_modules out of a package.
  const targetPath = (file: string): string =>
    join(folder, relative(packages, file).replace(/^[^/]+\/node_modules\//, ''));
  const specifiers = /(?<=(?:from |import[ (])['"])[^'"\n]+/g;
  const files = new Set([entry]);
  for (const file of files) {
    const dir = dirname(targetPath(file));
    const text = readFileSync(file, 'utf8').replace(specifiers, (specifier) => {
      const imported = declarationOf(specifier, file);
      if (imported === undefined) return specifier;
      files.add(imported);
      return `./${relative(dir, targetPath(imported)).replace(/\.d\.(c?)ts$/, '.$1js')}`;
    });
    mkdirSync(dir, { recursive: true });
    writeFileSync(targetPath(file), text.replace(/^\/\/# sourceMappingURL=.*/m, ''));
  }
}

/** Finds the declarations of a relative path, of core, or of a package's dependency. Returns undefined for Node's own modules. */
function declarationOf(specifier: string, importer: string): string | undefined {
  if (specifier.startsWith('.')) {
    const path = join(dirname(importer), specifier);
    return [path.replace(/\.(c?)[jt]s$/, '.d.$1ts'), `${path}.d.ts`].find(existsSync);
  }
  const [, name = '', subpath] = /^((?:@[^/]+\/)?[^/]+)(.*)$/.exec(specifier) ?? [];
  const candidates =
    name === '@hedgerow/core'
      ? ['core']
      : [`core/node_modules/${name}`, `node-agent/node_modules/${name}`];
  const packageDir = candidates.map((dir) => join(packages, dir)).find(existsSync);
  if (packageDir === undefined) return undefined;
  const { exports, types } = JSON.parse(readFileSync(join(packageDir, 'package.json'), 'utf8'));
  const folder = /^\/internal\/(.+)/.exec(subpath ?? '')?.[1];
  if (folder) return join(packageDir, exports['./internal/*'].types.replace('*', folder));
  return join(packageDir, exports ? exports[`.${subpath}`].types : types);
}
