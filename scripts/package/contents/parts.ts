// What of others is in a package: read from the bundles, not from what was meant to be in them.

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Component } from '../../build/licences.ts';
import { findQuickJs } from '../../plugin/quickjs.mjs';
import { Failure } from '../../setup/progress.mjs';

export { bundledPackages, type Component, licenceTexts } from '../../build/licences.ts';

/** The engine and the C library that the plugin is linked with. */
export async function pluginComponents(): Promise<readonly Component[]> {
  const { parts } = await findQuickJs();
  if (parts === undefined) {
    throw new Failure(
      "The plugin was built with a locally installed QuickJS, and is linked with this machine's C " +
        'library, whose licence terms the package cannot meet. Remove qjsc from PATH and build again.',
    );
  }
  return parts.map(({ name, version, licence }) => ({
    name,
    version,
    licence: 'MIT',
    purl: `pkg:deb/debian/${name}@${encodeURIComponent(version)}?arch=source`,
    licences: [licence],
  }));
}

/** Node, out of the folder of its package. */
export function nodeComponent(folder: string): Component {
  const { version } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const licence = join(folder, 'LICENSE');
  if (!existsSync(licence)) throw new Failure(`${licence} is missing: remove ${folder}`);
  return {
    name: 'node',
    version,
    licence: 'MIT',
    purl: `pkg:generic/node@${version}`,
    licences: [licence],
  };
}
