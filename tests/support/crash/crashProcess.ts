// Two nodes for one run of the crash tests, and the process in which one of them dies.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { must } from '@hedgerow/core';
import { parsePoolSpec } from '@hedgerow/core/internal/pool';
import { initCluster } from '@hedgerow/node-agent';
import { build, stop } from 'esbuild';
import {
  createInvitation,
  makeToken,
} from '../../../packages/node-agent/src/member/operations/tokens.ts';
import { openState } from '../../../packages/node-agent/src/member/store/index.ts';
import type { Cleanup } from '../cleanup.ts';
import { quickOptions } from '../embedded.ts';
import { freePort } from '../freePort.ts';
import { type CrashNode, crashPool, crashTuning } from './scenario.ts';

/** Bundles the crashing program into `home`, where it starts several times faster than from its sources. */
export async function bundleCrashProgram(home: string): Promise<void> {
  await build({
    entryPoints: [fileURLToPath(new URL('./crashProgram.ts', import.meta.url))],
    outfile: join(home, 'doomed.mjs'),
    bundle: true,
    platform: 'node',
    format: 'esm',
    conditions: ['hedgerow-source'],
    banner: { js: "import{createRequire as r}from'node:module';const require=r(import.meta.url);" },
    logLevel: 'error',
  });
  await stop();
}

/** Creates two nodes below `home`: the donor has a cluster, and the requester a token for it. Neither runs. */
export async function createPair(
  home: string,
  name: string,
): Promise<{ readonly donor: CrashNode; readonly asker: CrashNode }> {
  const directory = join(home, name);
  const address = `/ip4/127.0.0.1/tcp/${await freePort()}`;
  const donorOverrides = { tuning: crashTuning, listen: [address], advertise: [address] };
  const donor = { ...quickOptions(directory, 'donor'), ...donorOverrides };
  const { stateDir } = donor;
  must(initCluster({ stateDir, cluster: 'crash', pools: [must(parsePoolSpec(crashPool))] }));
  const state = must(openState(stateDir));
  const token = must(makeToken(state, [address], createInvitation(state, {}, Date.now())));
  state.store.close();
  const requester = { ...quickOptions(directory, 'asker'), tuning: crashTuning };
  return {
    donor: { role: 'donor', options: donor, token },
    asker: { role: 'asker', options: requester, token },
  };
}

/** The process that shall die. */
export interface CrashProcess {
  readonly child: ChildProcess;
  /** The number of commits if the process exited normally, or undefined if it was killed. */
  readonly ended: Promise<number | undefined>;
}

/** Starts a node that kills itself at a step; see `killSwitch.ts`. */
export function startCrashProcess(
  home: string,
  node: CrashNode,
  killAt: string,
  cleanup: Cleanup,
): CrashProcess {
  const child = spawn(process.execPath, [join(home, 'doomed.mjs'), JSON.stringify(node)], {
    env: { ...process.env, KILL_AT: killAt, NODE_COMPILE_CACHE: join(home, 'cache') },
    stdio: ['pipe', 'pipe', 'pipe'],
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      output += text;
    });
  }
  const ended = once(child, 'close').then(([code, signal]) => {
    if (signal === 'SIGKILL') return undefined;
    if (code === 0) return Number(/commits (\d+)/.exec(output)?.[1]);
    throw new Error(`the ${node.role} failed by itself (${code ?? signal}): ${output}`);
  });
  cleanup.add(`process ${child.pid}`, async () => {
    child.kill('SIGKILL');
    await ended;
  });
  return { child, ended };
}
