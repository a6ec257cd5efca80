/** Finds the copies of the plugin that container runtimes would use, and the CNI networks that allocate with it. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Pool } from '@hedgerow/core/internal/pool';
import * as z from 'zod';
import type { CniFacts, NetworkFacts, PluginFacts } from '../../cli/doctor/facts.ts';
import { listDirectory } from '../../support/files.ts';
import { readInputBytes } from '../../support/inputFile.ts';
import { runProgram } from '../../support/programs.ts';
import { networkSchema, type Plugin, pluginName, poolNamesOf } from '../setup/cniNetwork.ts';

/** The directories to search. */
export type CniDirectories = Pick<CniFacts, 'binDirs' | 'confDirs'>;

/** Runs each copy of the plugin, and then calls STATUS for each network with the first copy that works. */
export async function gatherCni(
  { binDirs, confDirs }: CniDirectories,
  pools: readonly Pool[] = [],
): Promise<CniFacts> {
  const paths = binDirs
    .map((directory) => join(directory, pluginName))
    .filter((path) => existsSync(path));
  const plugins = await Promise.all(paths.map(inspectPlugin));
  const workingPlugin = plugins.find(({ problem }) => problem === undefined)?.path;
  const files = confDirs.flatMap(networkFiles);
  const networks = await Promise.all(
    files.map((file) => inspectNetwork(file, binDirs, workingPlugin, pools)),
  );
  return { binDirs, confDirs, plugins, networks: networks.flatMap((each) => each ?? []) };
}

/** Runs a copy of the plugin without a CNI command, which makes it print its version. */
async function inspectPlugin(path: string): Promise<PluginFacts> {
  const { stderr, problem } = await runPlugin(path, {}, '');
  const version = / v(\S+)/.exec(stderr)?.[1];
  if (problem !== undefined) return { path, problem };
  return version === undefined
    ? { path, problem: 'it does not report its version' }
    : { path, version };
}

function networkFiles(directory: string): readonly string[] {
  const names = listDirectory(directory).filter((name) => /\.(conflist|conf|json)$/.test(name));
  return names.map((name) => join(directory, name));
}

/** Inspects one CNI network file. Returns undefined if the network does not use hedgerow-ipam. */
async function inspectNetwork(
  file: string,
  binDirs: readonly string[],
  program: string | undefined,
  pools: readonly Pool[],
): Promise<NetworkFacts | undefined> {
  const emptyFacts = { file, pools: [], missing: [] };
  try {
    const text = readInputBytes(file, 'network file').toString();
    if (!text.includes(pluginName)) return undefined;
    const json = JSON.parse(text);
    const { name, plugins } = networkSchema.parse(json);
    const main = plugins.find(({ ipam }) => ipam?.type === pluginName);
    if (main === undefined) return undefined;
    const types = plugins.flatMap(({ type, ipam }) => [type, ...(ipam?.type ? [ipam.type] : [])]);
    const isInstalled = (type: string): boolean =>
      binDirs.some((directory) => existsSync(join(directory, type)));
    const { runDir } = main.ipam ?? {};
    const refusal = program === undefined ? undefined : await cniStatusError(program, name, main);
    return {
      file,
      pools: poolNamesOf(main, pools),
      plugin: { ...main, cniVersion: json.cniVersion },
      missing: [...new Set(types)].filter((type) => !isInstalled(type)),
      ...(runDir === undefined ? {} : { runDir }),
      ...(main.type === 'bridge' ? { bridge: main.bridge ?? 'cni0' } : {}),
      ...(refusal === undefined ? {} : { refusal }),
    };
  } catch (error) {
    const isSchemaError = error instanceof z.ZodError;
    const problem = isSchemaError ? 'it is not a network configuration' : (error as Error).message;
    return { ...emptyFacts, problem };
  }
}

/** Calls STATUS, which validates the network's keys, the run directory and the pools. STATUS needs CNI 1.1.0. */
async function cniStatusError(
  path: string,
  name: string,
  main: Plugin,
): Promise<string | undefined> {
  const input = JSON.stringify({ ...main, name, cniVersion: '1.1.0' });
  const { stdout, problem } = await runPlugin(path, { CNI_COMMAND: 'STATUS' }, input);
  if (problem !== undefined || stdout.trim() === '') return problem;
  const { msg = '', details = '' } = JSON.parse(stdout) as Readonly<Record<string, string>>;
  return details === '' ? msg : `${msg}: ${details}`;
}

/**
 * Runs the plugin. `problem` says why it did not start, or did not end within 5 s. A failing exit status does not set
 * it.
 */
async function runPlugin(
  path: string,
  env: NodeJS.ProcessEnv,
  input: string,
): Promise<{ stdout: string; stderr: string; problem?: string }> {
  const { error, ...output } = await runProgram(path, [], { env, input, timeout: 30_000 });
  const hasRun = error === null || typeof error.code === 'number';
  return hasRun ? output : { ...output, problem: `${error.code ?? error.message}` };
}
