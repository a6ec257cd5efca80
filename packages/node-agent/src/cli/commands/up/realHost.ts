/** The `Host` that this process runs on. */
import { existsSync, lstatSync, readlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import { scanAddresses } from '../../../containers/leaks/index.ts';
import { bundledProgramPath } from '../../../runtimes/commands/install.ts';
import { wouldStartDocker } from '../../../runtimes/docker/connection.ts';
import { defaultEngineSocket } from '../../../runtimes/docker/defaults.ts';
import { callEngine } from '../../../runtimes/docker/engine.ts';
import { mkdirDurably, removeDurably, symlinkDurably } from '../../../support/disk.ts';
import { listDirectory, textOrEmpty } from '../../../support/files.ts';
import { readInputText } from '../../../support/inputFile.ts';
import { runProgram } from '../../../support/programs.ts';
import { isSocketListening } from '../../../support/sockets.ts';
import { readFileConfig } from '../../config/load.ts';
import { installFile } from '../../installFile.ts';
import { type FileContent, type Host, searchPath } from '../../system/host.ts';
import type { CallerContext } from '../types.ts';
import { watchAgent } from './agentWatch.ts';
import { realNode } from './realNode.ts';

/**
 * Returns the `Host` for this machine. `timeout`, such as `2m`, limits each wait for the agent. `programTimeoutMs` limits the
 * run time of each program.
 */
export function realHost(caller: CallerContext, timeout: string, programTimeoutMs = 120_000): Host {
  const host: Host = {
    node: realNode(caller, timeout, () => watchAgent(host)),
    notify: caller.io.err,
    exec: (program, ...args) => exec(program, args, programTimeoutMs),
    callDocker: (path, body) => callEngine(defaultEngineSocket, path, body),
    wouldStartDocker,
    isInstalled: (program) =>
      searchPath.split(':').some((directory) => existsSync(join(directory, program))),
    programPath: bundledProgramPath,
    isListening: isSocketListening,
    containerAddresses: async () => (await scanAddresses()).addresses.map(({ address }) => address),
    exists: existsSync,
    list: listDirectory,
    read: textOrEmpty,
    contentAt,
    readConfig: (path) => readFileConfig(path, false),
    readNetworkFile: (path) => readInputText(path, 'network file'),
    write,
    remove: (path) => removeDurably(path),
  };
  return host;
}

/** Returns the host for a diagnosis. It does not wait for the agent, and gives up on a runtime that hangs for 30 s. */
export function hostToDiagnose(caller: CallerContext): Host {
  return realHost(caller, '0s', 30_000);
}

/** Runs a program, without any environment variable that could point it at the container runtime of another host. */
async function exec(
  program: string,
  args: readonly string[],
  timeout: number,
): Promise<Result<string>> {
  const env = { PATH: searchPath, HOME: process.env['HOME'], DOCKER_CONTEXT: 'default' };
  const { error, stdout, stderr } = await runProgram(program, args, { env, timeout });
  if (error === null) return ok(stdout.trim());
  const why = stderr.trim() || error.message;
  return refuse('install', `"${program} ${args.join(' ')}" failed: ${why}`);
}

function contentAt(path: string): FileContent | undefined {
  const stat = lstatSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return undefined;
  return stat.isSymbolicLink() ? { link: readlinkSync(path) } : textOrEmpty(path);
}

function write(path: string, content: FileContent): Result<void> {
  mkdirDurably(dirname(path), 0o755);
  if (typeof content === 'string') return installFile(path, Buffer.from(content), 0o644);
  symlinkDurably(content.link, path);
  return ok(undefined);
}
