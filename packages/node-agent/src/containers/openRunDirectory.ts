/** Connects the run directory to the reducer. */

import type { Result } from '@hedgerow/core';
import { defaultRunDir } from '@hedgerow/core/internal/claims';
import type { Input } from '@hedgerow/core/internal/cluster';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { Log } from '../contract/log.ts';
import { effectiveCooldownMs } from '../member/addresses/cooldown.ts';
import type { Parts } from '../member/runtime/parts.ts';
import type { Shell } from '../member/runtime/shell.ts';
import { reportBug } from '../support/bugs.ts';
import { createRunDirectory, nodeFiles, type RunDirectory } from './rundir/index.ts';
import type { WatchedHost, Watchers } from './watchers.ts';

type HostScanner = Watchers['kernel']['check'];

/** Code: `run-directory`. */
export function openRunDirectory(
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
