// The page of the live map as one text, which the agent has in its code: JSON of files, each compressed.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';
import { root } from '../setup/paths.mjs';

const folder = join(root, 'packages', 'node-agent', 'page');

/** Bundles it, and says what of. What browsers of the last three years know is left as it is. */
export async function bundlePage() {
  const { outputFiles, metafile } = await build({
    entryPoints: { page: join(folder, 'main.tsx'), styles: join(folder, 'page.css') },
    outdir: folder,
    write: false,
    bundle: true,
    minify: true,
    format: 'iife',
    target: ['chrome120', 'firefox121', 'safari17.2'],
    conditions: ['hedgerow-source'],
    tsconfig: join(folder, 'tsconfig.json'),
    legalComments: 'eof',
    metafile: true,
    logLevel: 'warning',
  });
  const outputContents = (extension) =>
    outputFiles.find(({ path }) => path.endsWith(extension)).contents;
  const files = [
    ['', 'text/html; charset=utf-8', readFileSync(join(folder, 'index.html'))],
    ['page.js', 'text/javascript; charset=utf-8', outputContents('.js')],
    ['page.css', 'text/css; charset=utf-8', outputContents('.css')],
  ];
  const packed = files.map(([path, type, body]) => ({
    path,
    type,
    body: gzipSync(body, { level: 9 }).toString('base64'),
  }));
  return { text: JSON.stringify(packed), metafile };
}
