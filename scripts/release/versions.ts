// Where the tree states its version, and how a release changes those files.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../setup/paths.mjs';
import { Failure } from '../setup/progress.mjs';

const manifest = /(?<=^ {2}"version": "|"@hedgerow\/[\w-]+": ")\d[^"]*/gm;
const constant = /(?<=^export const version = ')[^']+/gm;
const imageTag = /(?<=newTag: )\S+/g;

/** Files that state the version, each with a pattern that matches the version alone. */
export const versionPatterns: Readonly<Record<string, RegExp>> = {
  'package.json': manifest,
  'packages/cni/package.json': manifest,
  'packages/core/package.json': manifest,
  'packages/node-agent/package.json': manifest,
  'package-lock.json': /(?<="name": "hedgerow",\n +"version": ")[^"]+/g,
  'pnpm-lock.yaml': /(?<='@hedgerow\/[\w-]+':\n +specifier: )\d\S*/g,
  'packages/cni/src/contract/versions.ts': constant,
  'packages/node-agent/src/support/version.ts': constant,
  'deploy/helm/Chart.yaml': /(?<=^(?:version|appVersion): )\S+/gm,
  'deploy/kubernetes/kustomization.yaml': imageTag,
  'deploy/kubernetes/controller/kustomization.yaml': imageTag,
  'deploy/kubernetes/removal/kustomization.yaml': imageTag,
};

/** Returns the version that `bump` (`major`, `minor`, `patch` or `1.2.3`) names. Throws a Failure unless it is above `current`. */
export function nextVersion(current: string, bump: string): string {
  const [major = 0, minor = 0, patch = 0] = current.split('.').map(Number);
  if (bump === 'major') return `${major + 1}.0.0`;
  if (bump === 'minor') return `${major}.${minor + 1}.0`;
  if (bump === 'patch') return `${major}.${minor}.${patch + 1}`;
  if (!/^(0|[1-9]\d*)(\.(0|[1-9]\d*)){2}$/.test(bump))
    throw new Failure(`"${bump}" is not a version. Use major, minor, patch or one like 1.2.3.`);
  if (bump.localeCompare(current, 'en', { numeric: true }) <= 0)
    throw new Failure(`${bump} is not above the current version, ${current}.`);
  return bump;
}

/** Returns the new text of every file that a release changes, by its path. Writes nothing. */
export function releasedFiles(version: string, day: string): ReadonlyMap<string, string> {
  const read = (path: string): string => readFileSync(join(root, path), 'utf8');
  const files = new Map([['CHANGELOG.md', releasedChangelog(read('CHANGELOG.md'), version, day)]]);
  for (const [path, pattern] of Object.entries(versionPatterns))
    files.set(path, read(path).replace(pattern, version));
  return files;
}

/** Moves the entries under "Unreleased" into a section for `version`. Throws a Failure if there are none. */
export function releasedChangelog(changelog: string, version: string, day: string): string {
  const [, entries = ''] = /^## Unreleased\n(.*?)(?=^## |(?!.))/ms.exec(changelog) ?? [];
  if (!/^[^#\s]/m.test(entries))
    throw new Failure(
      'CHANGELOG.md has no entry under "## Unreleased". Describe the changes there.',
    );
  return changelog.replace(/^## Unreleased\n/m, `## Unreleased\n\n## ${version} (${day})\n`);
}
