// Installs an example of `openRanges` with the packed library, and runs it on hosts made of network namespaces.

import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { must, type Ranges } from '@hedgerow/node-agent';
import { packLibrary } from '../../scripts/package/formats/npmPackages.ts';
import { root } from '../../scripts/setup/paths.mjs';
import { installInProject } from '../packages/user.ts';
import type { Cleanup } from '../support/cleanup.ts';
import type { Host, Lan } from '../support/namespaces.ts';
import { type Remote, startRemote } from '../support/remote.ts';
import { createHome } from '../support/testNode.ts';

type Calls = Pick<Ranges, 'own' | 'list' | 'requestRange' | 'remove' | 'invite'> &
  Pick<Ranges['agent'], 'status'>;

/** A running example. It answers once it has begun to watch. */
export type Program = Remote<Calls>;

/** A host, and the folder in which it runs the example. */
export interface Place {
  readonly name: string;
  readonly host: Host;
  readonly folder: string;
}

/** Installs the example, with one more line through which a test calls its handle. Returns the project's folder. */
export async function installExample(cleanup: Cleanup, name: string): Promise<string> {
  const home = createHome(cleanup);
  const project = join(home, 'project');
  await installInProject(project, ['--offline', await packLibrary(home)]);
  copyFileSync(join(root, 'tests/support/remote.ts'), join(project, 'remote.mts'));
  const serve = "(await import('./remote.mts')).serve({ ...ranges, status: ranges.agent.status });";
  const example = readFileSync(join(root, 'examples', name, 'main.ts'), 'utf8');
  writeFileSync(join(project, 'main.mts'), example.replace('for await', `${serve}\n$&`));
  return project;
}

/** Adds the host `hNUMBER` at 192.0.2.NUMBER. */
export async function addPlace(lan: Lan, project: string, number: number): Promise<Place> {
  const name = `h${number}`;
  const folder = join(project, name);
  mkdirSync(folder);
  return { name, folder, host: await lan.addHost(name, `192.0.2.${number}`) };
}

/** Starts the example under the host's name. Its output goes to the file `log` in the host's folder. */
export function startExample(
  cleanup: Cleanup,
  { name, host, folder }: Place,
  variables: Readonly<Record<string, string>>,
  args: readonly string[] = [],
): Program {
  const named = ['unshare', '--uts', 'sh', '-c', 'hostname "$0" && exec "$@"', name];
  const env = ['env', '-C', folder, ...Object.entries(variables).map((pair) => pair.join('='))];
  const command = [...host.enter, ...named, ...env, process.execPath, '../main.mts', ...args];
  const program = startRemote<Calls>(command, join(folder, 'log'));
  cleanup.add(name, program.kill);
  return program;
}

/** The prefixes in an answer of `own`, `list` or `requestRange`. Throws if it is a refusal. */
export function cidrs(ranges: ReturnType<Ranges['own']>): string[] {
  return must(ranges).map(({ cidr }) => cidr);
}
