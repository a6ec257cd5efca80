// An image for containers, made of local files only: what Hedgerow installs, and from Debian's packages a C library, a
// shell for the launcher, `ip` for routes, and the standard CNI plugins. One archive that holds a layout of OCI, with the list that `docker load` wants.

import { createHash } from 'node:crypto';
import { mkdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runQuietly } from '../../setup/progress.mjs';
import { installBaseSystem, installPlugins } from '../contents/baseSystem.ts';
import { docDir } from '../contents/payload.ts';
import { billOfMaterials } from '../contents/sbom.ts';
import { sourcesFile, sourcesNotice } from '../contents/sources.ts';
import { type Checksums, writeArchive } from './archive.ts';
import type { Build } from './build.ts';

/** Writes the archive. */
export async function writeImage(file: string, build: Build): Promise<void> {
  const root = join(build.work, 'image');
  mkdirSync(root);
  await runQuietly('cp', ['-al', build.tree, join(root, 'usr')]);
  const base = await installBaseSystem(root, build.target);
  const components = [...build.parts, ...base, ...(await installPlugins(root, build.target))];
  const replace = (name: string, text: string): void => {
    const path = join(root, 'usr', docDir, name);
    // The file is a hard link that other packages share, so it must not be written in place.
    rmSync(path);
    writeFileSync(path, text);
  };
  replace('sbom.cdx.json', billOfMaterials({ ...build, arch: build.target.arch }, components));
  replace(sourcesFile, sourcesNotice(components));
  const layout = join(build.work, 'layout');
  const blobs = join(layout, 'blobs', 'sha256');
  mkdirSync(blobs, { recursive: true });
  const { date, compression } = build;
  const layerPath = join(blobs, 'layer');
  const sums = await writeArchive(layerPath, { folder: root, name: '.', date, compression });
  renameSync(layerPath, join(blobs, sums.packed));
  writeLayout(layout, build, sums);
  await writeArchive(file, { folder: layout, name: '.', date });
}

/** Writes what stands around the layer: specs of OCI, image-layout, image manifest and configuration. */
function writeLayout(
  layout: string,
  { target, version, date }: Build,
  { plain, packed }: Checksums,
): void {
  const blobs = join(layout, 'blobs', 'sha256');
  const describe = (kind: string, digest: string) => ({
    mediaType: `application/vnd.oci.image.${kind}`,
    digest: `sha256:${digest}`,
    size: statSync(join(blobs, digest)).size,
  });
  const add = (kind: string, value: unknown) => {
    const text = JSON.stringify(value);
    const digest = createHash('sha256').update(text).digest('hex');
    writeFileSync(join(blobs, digest), text);
    return describe(kind, digest);
  };
  const config = add('config.v1+json', {
    created: new Date(date * 1000).toISOString(),
    architecture: target.debian,
    os: 'linux',
    config: {
      // `container` tells commands that the files they see are not the host's.
      Env: ['PATH=/usr/bin:/bin', 'container=oci'],
      Entrypoint: ['/usr/bin/hedgerow'],
      Cmd: ['agent'],
      Labels: {
        'org.opencontainers.image.title': 'hedgerow',
        'org.opencontainers.image.version': version,
        'org.opencontainers.image.licenses': 'Apache-2.0',
      },
    },
    rootfs: { type: 'layers', diff_ids: [`sha256:${plain}`] },
  });
  const manifest = add('manifest.v1+json', {
    schemaVersion: 2,
    mediaType: 'application/vnd.oci.image.manifest.v1+json',
    config,
    layers: [describe('layer.v1.tar+gzip', packed)],
  });
  const tag = `hedgerow:${version}`;
  const annotations = {
    'org.opencontainers.image.ref.name': version,
    'io.containerd.image.name': `localhost/${tag}`,
  };
  const write = (name: string, value: unknown) =>
    writeFileSync(join(layout, name), JSON.stringify(value));
  write('oci-layout', { imageLayoutVersion: '1.0.0' });
  write('index.json', { schemaVersion: 2, manifests: [{ ...manifest, annotations }] });
  const pathOf = (digest: string) => `blobs/${digest.replace(':', '/')}`;
  const layers = [`blobs/sha256/${packed}`];
  write('manifest.json', [{ Config: pathOf(config.digest), RepoTags: [tag], Layers: layers }]);
}
