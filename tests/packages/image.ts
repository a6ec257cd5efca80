// Reads an image as a runtime does: from its index to its layer, each by its digest.

import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { mustRun } from '../support/run.ts';

interface Descriptor {
  readonly digest: string;
  readonly size: number;
}

/** Unpacks the archive into `folder`, and its one layer into `folder`/root. Throws where a digest is wrong. */
export async function unpackImage(archive: string, folder: string): Promise<string> {
  const root = join(folder, 'root');
  mkdirSync(root, { recursive: true });
  await mustRun('tar', ['-xf', archive, '-C', folder]);
  const read = ({ digest, size }: Descriptor): Uint8Array => {
    const bytes = readFileSync(join(folder, 'blobs', digest.replace(':', '/')));
    if (bytes.length !== size || digestOf(bytes) !== digest)
      throw new Error(`${digest} is not that`);
    return bytes;
  };
  const json = (bytes: Uint8Array) => JSON.parse(Buffer.from(bytes).toString());
  const index = json(readFileSync(join(folder, 'index.json')));
  const manifest = json(read(index.manifests[0]));
  const config = json(read(manifest.config));
  const layer: Descriptor = manifest.layers[0];
  const [diffId] = config.rootfs.diff_ids;
  if (digestOf(gunzipSync(read(layer))) !== diffId) throw new Error('the layer is another one');
  const path = join(folder, 'blobs', layer.digest.replace(':', '/'));
  await mustRun('tar', ['-xzf', path, '-C', root]);
  return root;
}

function digestOf(bytes: Uint8Array): string {
  return `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
}
