// A user outside the checkout: this machine's own Node and npm, a copy of the repository, and the main job.

import { cpSync, existsSync, globSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { cache, root } from '../../scripts/setup/paths.mjs';
import { startAgent } from '../support/agentProcess.ts';
import { addressOf, callCni } from '../support/cni.ts';
import { freePort } from '../support/freePort.ts';
import { mustRun, type RunResult, run } from '../support/run.ts';

/** Builds copy and compress hundreds of megabytes: a busy machine may take many minutes. */
export const commandTimeoutMs = 1_800_000;

/** PATH without what the set-up added. */
const userPath = (process.env['PATH'] ?? '')
  .split(':')
  .filter((folder) => !/\/node_modules\/|\/\.cache\//.test(folder))
  .join(':');

/** An install can hang in its audit if the registry is a mirror. */
const quietNpm = { npm_config_audit: 'false', npm_config_update_notifier: 'false' };

/** Words before a command that run it in `folder` with the user's PATH, and without the settings of the npm that runs the tests. */
function asUser(folder: string, variables: Record<string, string> = {}): string[] {
  const inherited = Object.keys(process.env).filter((name) =>
    /^(npm_(?!config_(registry|cafile))|VITEST|NODE_ENV|HEDGE_TOOL_CACHE)/.test(name),
  );
  const assignments = Object.entries({ PATH: userPath, ...quietNpm, ...variables }).map((pair) =>
    pair.join('='),
  );
  return ['env', '-C', folder, ...inherited.flatMap((name) => ['-u', name]), ...assignments];
}

/** Runs a command as the user, whatever its exit code. */
export function tryAsUser(
  folder: string,
  words: readonly string[],
  variables: Record<string, string> = {},
): Promise<RunResult> {
  const [command = '', ...args] = [...asUser(folder, variables), ...words];
  return run(command, args, { timeoutMs: commandTimeoutMs });
}

/** Runs a command as the user and returns its output. It must succeed. */
export async function runAsUser(...args: Parameters<typeof tryAsUser>): Promise<string> {
  const { code, stdout, stderr } = await tryAsUser(...args);
  if (code !== 0) throw new Error(`${args[1].join(' ')}: exit code ${code}\n${stdout}${stderr}`);
  return stdout;
}

/** Commits the working tree, uncommitted changes included, to a new repository in `folder`. Returns `folder`. */
export async function copyRepository(folder: string): Promise<string> {
  const list = ['-C', root, 'ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  const paths = (await mustRun('git', list)).stdout.split('\0');
  for (const path of paths.filter((path) => path !== '' && existsSync(join(root, path))))
    cpSync(join(root, path), join(folder, path), { verbatimSymlinks: true });
  const steps = [
    ['init', '--quiet'],
    ['config', 'user.name', 'Test'],
    ['config', 'user.email', 'test@hedgerow.invalid'],
    ['add', '--all'],
    ['commit', '--quiet', '--message', 'Copy'],
  ];
  for (const step of steps) await mustRun('git', ['-C', folder, ...step]);
  return folder;
}

/**
 * Runs `work` with a copy of the downloaded tools and the QuickJS build. The copy is removed afterwards, so a program that still
 * refers to it fails.
 */
export async function withCachedTools<T>(
  home: string,
  work: (variables: Record<string, string>) => Promise<T>,
): Promise<T> {
  const copy = mkdtempSync(join(home, 'cache-'));
  const cachedPaths = globSync(['tools/{node,pnpm}-*', 'quickjs', 'package/*'], { cwd: cache });
  // Another test may be filling the cache. An unfinished folder has a suffix after a dot, which it loses when it is complete.
  const complete = cachedPaths.filter((path) => !/\.\w+$/.test(path));
  await mustRun('env', ['-C', cache, 'cp', '-a', '--reflink=auto', '--parents', ...complete, copy]);
  try {
    return await work({ HEDGE_TOOL_CACHE: copy });
  } finally {
    rmSync(copy, { recursive: true });
  }
}

/** Creates an empty npm project in `folder`, installs into it, and returns the folder of its programs. */
export async function installInProject(
  folder: string,
  specs: readonly string[],
  variables: Record<string, string> = {},
): Promise<string> {
  mkdirSync(folder);
  await runAsUser(folder, ['npm', 'init', '--yes']);
  await runAsUser(folder, ['npm', 'install', '--prefer-offline', ...specs], variables);
  return join(folder, 'node_modules', '.bin');
}

/**
 * Creates a cluster with the programs in `bin`, starts its agent and allocates two addresses: one with `hedgerow-ipam`, and,
 * unless `isPluginCopied` is false, one with the copy that `hedgerow install` makes for a runtime.
 */
export async function expectInstallAllocates(
  home: string,
  bin: string,
  { isPluginCopied = true, variables = {} } = {},
): Promise<void> {
  const folder = mkdtempSync(join(home, 'job-'));
  const [stateDir, runDir] = [join(folder, 'state'), join(folder, 'run')];
  const program = join(bin, 'hedgerow');
  const hedgerow = (...args: string[]) => runAsUser(folder, [program, ...args], variables);
  const listen = ['--listen', `/ip4/127.0.0.1/tcp/${await freePort()}`];
  const directoryFlags = ['--state', stateDir, '--run', runDir];
  await hedgerow('init', '--pool', 'default=10.50.0.0/24', ...directoryFlags, ...listen);
  if (isPluginCopied) await hedgerow('install', '--bin-dir', folder);
  const prefix = asUser(folder, variables);
  const place = { name: 'alder', stateDir, runDir, logFile: join(folder, 'log'), prefix };
  const agent = startAgent(program, place, listen);
  try {
    await agent.untilReady();
    const ipam = { type: 'hedgerow-ipam', runDir, waitMs: 20_000 };
    const config = { cniVersion: '1.0.0', name: 'pods', ipam };
    for (const [at, from] of (isPluginCopied ? [bin, folder] : [bin]).entries()) {
      const plugin = join(from, 'hedgerow-ipam');
      const answer = await callCni({ plugin, verb: 'ADD', config, containerId: `c${at}`, prefix });
      expect(addressOf(answer)).toMatch(/^10\.50\.0\.\d+$/);
    }
  } finally {
    await agent.stop();
  }
}
