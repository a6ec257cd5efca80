/** Starts the servers of a running agent. Each module is loaded only if it is configured. */

import { existsSync } from 'node:fs';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { ok, type Result } from '@hedgerow/core';
import type { Agent, Log } from '../member/index.ts';
import { nextTurn } from '../support/turns.ts';
import type { Config } from './config/index.ts';
import type { Closable, OptionalServer } from './optionalServer.ts';

/** Starts the local API and, if configured, the servers for metrics and the live map. Refuses only if the API cannot start. */
export async function startAgentServers(
  config: Config,
  running: Agent,
  log: Log,
): Promise<Result<readonly Closable[]>> {
  await nextTurn();
  const { startApi } = await import('../api/server.ts');
  const { OptionalServer, withServerWarnings } = await import('./optionalServer.ts');
  const optionalServers: OptionalServer[] = [];
  const agent: Agent = {
    ...running,
    status: () => withServerWarnings(running.status(), optionalServers),
  };
  const { http, ui } = config;
  if (http !== undefined)
    optionalServers.push(new OptionalServer('http', () => serveMetrics(http, agent), log));
  if (ui !== undefined)
    optionalServers.push(
      new OptionalServer('ui', () => serveMap(ui, config.state, agent, log), log),
    );
  await nextTurn();
  const api = await startApi(config.run, agent);
  if (!api.ok) return api;
  for (const server of optionalServers) {
    await nextTurn();
    await server.start();
  }
  return ok([startIdleGc(), api.value, ...optionalServers]);
}

async function serveMetrics(endpoint: string, running: Agent): Promise<Result<Closable>> {
  const { startMonitoring } = await import('../api/monitoring.ts');
  return startMonitoring(endpoint, running);
}

async function serveMap(
  endpoint: string,
  stateDir: string,
  running: Agent,
  log: Log,
): Promise<Result<Closable>> {
  const { readPage, readToken, startUi } = await import('../map/index.ts');
  const page = readPage();
  if (!page.ok) return page;
  const token = readToken(stateDir);
  if (!token.ok) return token;
  const { authorityKeyPath } = await import('../member/index.ts');
  const isKeyStored = (): boolean => existsSync(authorityKeyPath(stateDir));
  const ui = await startUi(
    { endpoint, token: token.value, page: page.value, isKeyStored },
    running,
  );
  if (!ui.ok) return ui;
  const { url, isPrivate } = ui.value;
  log.info({}, `the live map is at ${url}`);
  if (!isPrivate) {
    const saferSetup = '--ui 127.0.0.1:4711, and on the other host: ssh -L 4711:127.0.0.1:4711';
    log.warn(
      {},
      `other hosts can reach the live map on ${endpoint}, and an eavesdropper can read its secret URL. Safer: ${saferSetup}`,
    );
  }
  return ui;
}

// The code below returns memory to the system after a busy period. V8 collects old objects only when it needs room,
// which an idle agent never does, so the garbage from many joins or messages would otherwise stay for hours.

/** The interval between checks of the heap. Milliseconds. */
const heapCheckIntervalMs = 20_000;
/** Collect only if the heap has grown by this factor since the last collection. */
const heapGrowthFactor = 1.2;
/**
 * Replaces `heapGrowthFactor` for ten minutes after a garbage collection, unless the agent gets busy. Otherwise an idle agent
 * would collect every minute or two.
 */
const idleGrowthFactor = 2;
/**
 * An agent counts as busy if it used more than this share of a CPU since the last check. It then postpones garbage
 * collection, after which V8 would only recompile code and grow the heap again.
 */
const busyCpuShare = 0.01;
/** An agent that stays busy may still collect garbage once in this many checks of the heap. */
const maxSkippedChecks = 30;

/** These options make V8's garbage collection also release empty memory pages, which it normally keeps. */
const fullGcOptions = { type: 'major', execution: 'sync', flavor: 'last-resort' } as const;

/** Checks the heap periodically, and collects garbage if due. `cpuMs` returns the process's CPU time so far. */
export function startIdleGc(
  cpuMs: () => number = usedCpuMs,
  usedBytes: () => number = usedHeapBytes,
): { close(): Promise<void> } {
  let collectGarbage: CollectGarbage | undefined;
  // Starts at 0, so that the first idle check collects the garbage from loading the replicated set.
  let bytesAfterGc = 0;
  let [lastCpuMs, busyChecks, idleChecksLeft] = [cpuMs(), 0, 0];
  const timer = setInterval(() => {
    const isBusy = cpuMs() - lastCpuMs > busyCpuShare * heapCheckIntervalMs;
    busyChecks = isBusy ? (busyChecks + 1) % maxSkippedChecks : 0;
    idleChecksLeft = busyChecks > 1 ? 0 : idleChecksLeft - 1;
    if (
      busyChecks === 0 &&
      usedBytes() >= (idleChecksLeft > 0 ? idleGrowthFactor : heapGrowthFactor) * bytesAfterGc
    ) {
      collectGarbage ??= exposeGc();
      collectGarbage(fullGcOptions);
      [bytesAfterGc, idleChecksLeft] = [usedBytes(), maxSkippedChecks];
    }
    lastCpuMs = cpuMs();
  }, heapCheckIntervalMs).unref();
  return { close: async () => clearInterval(timer) };
}

type CollectGarbage = (options: typeof fullGcOptions) => void;

function exposeGc(): CollectGarbage {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as CollectGarbage;
  // Restore the flag, because V8 accepts a code cache only under the flags with which it was written.
  setFlagsFromString('--no-expose-gc');
  return collectGarbage;
}

function usedHeapBytes(): number {
  return getHeapStatistics().used_heap_size;
}

function usedCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}
