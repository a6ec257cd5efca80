// The modules that other programs may import, as the `exports` of the packages list them.
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The top of this checkout. */
export const root: string = fileURLToPath(new URL('../../', import.meta.url));

interface Manifest {
  readonly name: string;
  readonly exports: Readonly<Record<string, { readonly 'hedgerow-source': string }>>;
}

/** Source file by import specifier. `@hedgerow/core/internal/*` is not public and is left out. */
export function publicEntries(): ReadonlyMap<string, string> {
  const manifests = globSync(join(root, 'packages/*/package.json')).sort();
  return new Map(
    manifests.flatMap((path) => {
      const { name, exports }: Manifest = JSON.parse(readFileSync(path, 'utf8'));
      return Object.entries(exports)
        .filter(([subpath]) => subpath !== './internal/*')
        .map(([subpath, target]): [string, string] => [
          name + subpath.slice(1),
          join(dirname(path), target['hedgerow-source']),
        ]);
    }),
  );
}
