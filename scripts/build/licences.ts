// The third-party packages in a bundle, and their licences.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../setup/paths.mjs';
import { Failure } from '../setup/progress.mjs';
import { AGENT_PACKAGES, PLUGIN_PACKAGES } from './bundledPackages.mjs';

/** Third-party software that a package contains. */
export interface Component {
  readonly name: string;
  readonly version: string;
  /** As its authors name it: an expression of SPDX. Absent where only the texts say it. */
  readonly licence?: string;
  /** Package URL, by which scanners know it. */
  readonly purl: string;
  /** The source package of a binary that Debian built. */
  readonly source?: { readonly name: string; readonly version: string };
  /** Files with the texts of its licence. */
  readonly licences: readonly string[];
}

/** Packages of npm whose code is in the agent or the plugin, by name. */
export function bundledPackages(
  listFiles: readonly string[] = [AGENT_PACKAGES, PLUGIN_PACKAGES],
): readonly Component[] {
  const lists = listFiles.map((path): readonly string[] => JSON.parse(readFileSync(path, 'utf8')));
  const parts = new Map<string, Component>();
  for (const folder of lists.flat()) {
    const part = readComponent(join(root, folder));
    parts.set(part.purl, part);
  }
  return [...parts.values()].sort((a, b) => (a.purl < b.purl ? -1 : 1));
}

function readComponent(folder: string): Component {
  const { name, version, license } = JSON.parse(
    readFileSync(join(folder, 'package.json'), 'utf8'),
  ) as { name: string; version: string; license?: string };
  if (license === undefined) throw new Failure(`${name} does not declare a licence`);
  const texts = readdirSync(folder).filter((file) => /^(licen[cs]e|copying|notice)/i.test(file));
  return {
    name,
    version,
    licence: license,
    purl: `pkg:npm/${name.replace('@', '%40')}@${version}`,
    licences: texts.sort().map((file) => join(folder, file)),
  };
}

/** One text with the licences of all, each under the name of the work. */
export function licenceTexts(parts: readonly Component[]): string {
  const separator = '='.repeat(78);
  return parts
    .map(({ name, version, licence, licences }) => {
      const texts = licences.map((path) => readFileSync(path, 'utf8').trim());
      const licenceName = licence ?? 'see below';
      if (texts.length === 0) texts.push(missingTextNotice(licenceName));
      return `${separator}\n${name} ${version}\nLicence: ${licenceName}\n${separator}\n\n${texts.join('\n\n')}\n`;
    })
    .join('\n');
}

/** Some packages name their licence and bring no text. Ours is under one of the usual two. */
function missingTextNotice(licence: string): string {
  const apacheNotice = 'It has no licence text, and is distributed under Apache-2.0: see LICENSE.';
  return licence.includes('Apache-2.0') ? apacheNotice : 'It has no licence text.';
}
