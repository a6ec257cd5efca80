/** Lists the modules that an entry point loads, so that tests can rule out unwanted dependencies. */
import { fileURLToPath } from 'node:url';
import { build, stop } from 'esbuild';

/** Returns the paths of `entry` and of all modules that it imports, directly or indirectly. */
export async function listImportedModules(entry: URL): Promise<readonly string[]> {
  const { metafile } = await build({
    entryPoints: [fileURLToPath(entry)],
    bundle: true,
    write: false,
    metafile: true,
    format: 'esm',
    platform: 'node',
    conditions: ['hedgerow-source'],
  });
  await stop();
  return Object.keys(metafile.inputs);
}
