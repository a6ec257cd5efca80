/** Adds the parts of a host: its findings, the run directory and the pool files. */

import { ok, type Result } from '@hedgerow/core';
import { defaultRunDir } from '@hedgerow/core/internal/claims';
import type { Input } from '@hedgerow/core/internal/cluster';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { Log } from '../contract/log.ts';
import { effectiveCooldownMs } from '../member/addresses/cooldown.ts';
import type { Parts } from '../member/runtime/parts.ts';
import { rangePools } from '../member/runtime/poolKinds.ts';
import type { Shell } from '../member/runtime/shell.ts';
import { reportBug } from '../support/bugs.ts';
import { openFindings } from './findings.ts';
import { createPoolFiles, publicationsOf } from './poolFiles.ts';
import {
  createRunDirectory,
  type DurableAddresses,
  nodeFiles,
  type RunDirectory,
} from './rundir/index.ts';
import type { WatchedHost, Watchers } from './watchers.ts';

type HostScanner = Watchers['kernel']['check'];

/** Builds a host. `createWatchers` must not read `host.watchers`. */
export async function assembleHost(
  base: Parts,
  bootId: string,
  durable: DurableAddresses,
  createWatchers: (host: WatchedHost) => Watchers,
): Promise<Result<WatchedHost>> {
  const { state, log } = base;
  const pools = (): readonly Pool[] => rangePools(base);
  // Inspect the host before plugins can allocate, or a pool on the LAN could allocate this host's own address.
  const findings = await openFindings(state, log, bootId);
  const files = publicationsOf({ ...base, pools: pools(), findings }).map(({ file }) => file);
  const runDirectory = openRunDirectory({ ...base, durable }, bootId, files, (reuse) =>
    watchers.kernel.check(reuse),
  );
  if (!runDirectory.ok) return runDirectory;
  const parts: WatchedHost = {
    ...base,
    get blocks() {
      return base.blocks;
    },
    bootId,
    runDirectory: runDirectory.value,
    durable,
    findings,
    poolFiles: createPoolFiles(() => parts),
    probeExempt: new Map(),
    get pools() {
      return pools();
    },
    get watchers() {
      return watchers;
    },
  };
  const watchers = createWatchers(parts);
  return ok(parts);
}

function openRunDirectory(
  { options, log, name, state, shell, durable }: Parts & Pick<WatchedHost, 'durable'>,
  bootId: string,
  pools: readonly Pool[],
  scanHost: HostScanner,
): Result<RunDirectory> {
  return createRunDirectory({
    runDir: options.runDir ?? defaultRunDir,
    files: nodeFiles,
    notes: state.store,
    durable,
    prepare: (block, directory) => durable.prepare(block, directory),
    restore: (block) => durable.restore(block),
    member: state.key.member,
    name,
    cluster: state.store.identity.network,
    pools,
    restMs: effectiveCooldownMs(options),
    forgetRestMs: shell.state.tuning.forgetRestMs,
    bootId,
    collectsLeaks: options.leakCollection !== 'off',
    onScan: scanHost,
    onEvent: orderedDispatcher(shell, scanHost),
    onSuspended: () => {
      log.warn(
        {},
        'this agent was suspended for a long time: allocation is paused until its guardians confirm that it still owns its blocks',
      );
      shell.dispatch({ type: 'stoodStill' });
    },
    onWriteProblem: (problem) => logRunDirProblem(log, problem),
  });
}

/**
 * Returns a function that passes run directory events to the shell in order. A `withdrawn` event first waits for a scan
 * of this host's containers, because it returns the block to the reserve.
 */
function orderedDispatcher(shell: Shell, scanHost: HostScanner): (event: Input) => void {
  let lastDispatch: Promise<unknown> = Promise.resolve();
  return (event) => {
    const scanDone = event.type === 'withdrawn' ? scanHost(true) : undefined;
    lastDispatch = Promise.all([lastDispatch, scanDone])
      .then(() => shell.dispatch(event))
      .catch(reportBug);
  };
}

/** Logs when a problem with the run directory begins or ends. Runtimes see it only as errors of the plugin. */
function logRunDirProblem(log: Log, problem: string): void {
  if (problem === '') log.info({}, 'the run directory is writable again');
  else log.error({}, problem);
}
