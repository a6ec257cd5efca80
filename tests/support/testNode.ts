// Nodes of a test that are made with the built programs: each has its directories, a port of loopback, the
// command line, an agent and the CNI plugin. Everything goes with the test.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  type AgentPaths,
  type AgentProcess,
  type CommandPrefix,
  callLocalApi,
  startAgent,
} from './agentProcess.ts';
import type { Cleanup } from './cleanup.ts';
import { type CniAnswer, callCni } from './cni.ts';
import { freePort } from './freePort.ts';
import { lastRelease } from './releases.ts';
import { mustRun, type RunResult, run } from './run.ts';

const binaries = fileURLToPath(new URL('../../dist/bin', import.meta.url));
/** The agent and command line, as built. */
export const hedgerow: string = join(binaries, 'hedgerow');
/** The plugin, as built. */
export const hedgerowIpam: string = join(binaries, 'hedgerow-ipam');

/** The programs that a node runs. */
export interface Programs {
  readonly hedgerow: string;
  readonly hedgerowIpam: string;
}

/** Those of this tree. */
export const thisBuild: Programs = { hedgerow, hedgerowIpam };

/** How long an ADD waits for space unless a test says otherwise: longer than a busy machine needs for a grant. */
const defaultAddWaitMs = 20_000;

/** A directory for one test, removed by `cleanup`. */
export function createHome(cleanup: Cleanup): string {
  const home = mkdtempSync(join(tmpdir(), 'hedgerow-test-'));
  cleanup.add(home, () => rmSync(home, { recursive: true, force: true }));
  return home;
}

/** What an ADD, DEL or CHECK may say beside its container. */
export interface CniOptions {
  readonly pool?: string;
  readonly waitMs?: number;
  readonly prevResult?: unknown;
}

/** A node of a test. */
export interface TestNode {
  readonly place: AgentPaths;
  /** Where it listens, a multiaddr. */
  readonly address: string;
  /** Replaces the programs for all later calls, as a package manager does: a running agent stays what it is. */
  install(programs: Partial<Programs>): void;
  /** Runs `hedgerow` with these arguments and the node's directories, and resolves whatever its exit code. */
  cli(...args: readonly string[]): Promise<RunResult>;
  /** Like `cli` with `--json`; rejects when it fails. */
  json<T>(...args: readonly string[]): Promise<T>;
  /** A GET of the running agent's local API. Poll with this: it starts no program. */
  ask<T>(path: string): Promise<T>;
  /** Founds a cluster, and resolves to the join token. `args` are pools, and options as `--name=value`. */
  init(...args: readonly string[]): Promise<string>;
  join(token: string): Promise<void>;
  start(...args: readonly string[]): AgentProcess;
  cni(verb: 'ADD' | 'DEL' | 'CHECK', container: string, options?: CniOptions): Promise<CniAnswer>;
}

/**
 * Creates a node below `home` with empty directories. Its networked commands run behind `prefix`. It listens at
 * `listenAddress`: by default a free port of loopback, and with '' the agent's default address.
 */
export async function createNode(
  cleanup: Cleanup,
  home: string,
  name: string,
  prefix: CommandPrefix = [],
  listenAddress?: string,
): Promise<TestNode> {
  const stateDir = join(home, name, 'state');
  const runDir = join(home, name, 'run');
  const place: AgentPaths = { name, stateDir, runDir, logFile: join(home, `${name}.log`), prefix };
  const address = listenAddress ?? `/ip4/127.0.0.1/tcp/${await freePort()}`;
  const directoryFlags = ['--state', stateDir, '--run', runDir];
  const addressFlags = address === '' ? [] : ['--listen', address, '--advertise', address];
  let { hedgerow, hedgerowIpam } = thisBuild;
  const cli = (...args: readonly string[]): Promise<RunResult> =>
    run(hedgerow, [...args, ...directoryFlags]);
  return {
    place,
    address,
    install(programs) {
      hedgerow = programs.hedgerow ?? hedgerow;
      hedgerowIpam = programs.hedgerowIpam ?? hedgerowIpam;
    },
    cli,
    async json(...args) {
      return JSON.parse((await mustRun(hedgerow, [...args, ...directoryFlags, '--json'])).stdout);
    },
    ask: (path) => callLocalApi(place, path, undefined),
    async init(...args) {
      const flags = args.flatMap((word) => (word.startsWith('--') ? [word] : ['--pool', word]));
      // Test hosts look like containers to each other, and tests of `import` begin with containers in the pool.
      const hasOption = hedgerow === thisBuild.hedgerow || hedgerow.includes(`/${lastRelease}/`);
      if (hasOption) flags.push('--ignore-live-addresses');
      const [command = hedgerow, ...rest] = [...prefix, hedgerow, 'init'];
      const result = await mustRun(command, [
        ...rest,
        ...flags,
        ...directoryFlags,
        ...addressFlags,
      ]);
      return result.stdout.trim().split('\n').at(-1) ?? '';
    },
    async join(token) {
      const [command = hedgerow, ...rest] = [...prefix, hedgerow, 'join', token, ...directoryFlags];
      // A machine that is busy may not answer a first try.
      await mustRun(command, [...rest, '--wait', '50s']);
    },
    start(...args) {
      // Probes go only into namespaces of the test: its pool may overlap a network of this machine.
      const mayProbe =
        prefix.includes('netns') ||
        args.includes('--hold-down-probe') ||
        hedgerow !== thisBuild.hedgerow;
      const probeFlags = mayProbe ? [] : ['--hold-down-probe', 'off'];
      const agent = startAgent(hedgerow, place, [...addressFlags, ...probeFlags, ...args]);
      cleanup.add(`agent ${name}`, () => agent.kill());
      return agent;
    },
    cni(verb, containerId, options = {}) {
      const config = networkConfig(runDir, { waitMs: defaultAddWaitMs, ...options });
      return callCni({ plugin: hedgerowIpam, verb, containerId, config });
    },
  };
}

/** A network configuration as runtimes hand it to an IPAM plugin. */
export function networkConfig(
  runDir: string,
  { pool = 'default', waitMs, prevResult }: CniOptions = {},
): Readonly<Record<string, unknown>> {
  const wait = waitMs === undefined ? {} : { waitMs };
  const ipam = { type: 'hedgerow-ipam', pools: [pool], runDir, ...wait };
  const previous = prevResult === undefined ? {} : { prevResult };
  return { cniVersion: '1.0.0', name: 'pods', ipam, ...previous };
}
