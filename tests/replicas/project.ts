// An npm project outside the checkout, with the packed library and the program that uses it.

import { cpSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { packLibraries } from '../../scripts/package/formats/npmPackages.ts';
import { installInProject } from '../packages/user.ts';
import type { Cleanup } from '../support/cleanup.ts';

/** The program's path inside a project. */
export const programFile = 'src/replicas/program.ts';

/** Packs and installs the build. Returns the project's folder. */
export async function createProject(home: string): Promise<string> {
  const project = join(home, 'project');
  await installInProject(project, await packLibraries(home));
  for (const file of ['replicas/program.ts', 'replicas/leaseService.ts', 'support/remote.ts'])
    cpSync(join(import.meta.dirname, '..', file), join(project, 'src', file));
  writeFileSync(join(project, 'src/package.json'), '{ "type": "module" }');
  return project;
}

/** Here `NameLog.call` queues a command for the leader. The bundler may number the variables and break the line. */
const quorumRead = /(replica\d*)\s*\.\s*queue\s*\.\s*set\(\s*(call\d*),\s*(command\d*)\s*\)/;
/** Confirms a read at once, so that the replica answers from its own copy. */
const localRead =
  '($3.type === "read" ? $1.answers.push({ call: $2, outcome: { ok: true, value: [] } }) : $&)';

/** Makes the installed library read without a quorum, until the cleanup runs. */
export function removeQuorumRead(cleanup: Cleanup, project: string): void {
  patch(cleanup, project, quorumRead, localRead);
}

/** Makes the installed library report a write of the name log before its sync has ended, until the cleanup runs. */
export function skipSyncWait(cleanup: Cleanup, project: string): void {
  patch(cleanup, project, /await\s+(this\s*\.\s*#files\s*\.\s*log\s*\.\s*sync\()/, 'void $1');
}

function patch(cleanup: Cleanup, project: string, search: RegExp, replacement: string): void {
  const folder = join(project, 'node_modules/@hedgerow/node-agent/dist/bundle/esm');
  const bundles = globSync(join(folder, '*.js'));
  const files = bundles.filter((file) => search.test(readFileSync(file, 'utf8')));
  if (files.length === 0) throw new Error(`The library lacks ${search}: update the patch.`);
  for (const file of files) {
    const original = readFileSync(file, 'utf8');
    cleanup.add(file, () => writeFileSync(file, original));
    writeFileSync(file, original.replace(search, replacement));
  }
}
