/**
 * Lets a running replica of `openIpam` that has a `runDir` serve the pools for containers that its cluster gains. The
 * replica becomes a host without a restart, which would end its calls under way and cost the names a vote.
 */

import { ok, type Result } from '@hedgerow/core';
import type { Parts } from '../member/runtime/parts.ts';
import { rangePools } from '../member/runtime/poolKinds.ts';
import type { Task } from '../member/runtime/tasks.ts';
import { detach } from '../support/bugs.ts';
import type { ContainerBlocks } from './blocks.ts';
import type { WatchedHost } from './watchers.ts';

interface Containers {
  readonly isBesideAgent: boolean;
  readonly host: WatchedHost | undefined;
  readonly blocks: ContainerBlocks;
  openHost(hasRun: boolean): Promise<Result<void>>;
}

/** Creates the task. If it fails, the status reports the unserved pool, and the next start tries again. */
export function serveLaterPools(parts: Parts, containers: Containers): Task {
  const { options, events, log } = parts;
  if (!containers.isBesideAgent || options.runDir === undefined) return {};
  let hostTasks: readonly Task[] = [];

  async function becomeHost(): Promise<Result<void>> {
    const opened = await containers.openHost(true);
    const { host } = containers;
    if (host === undefined || parts.shell.isStopped) return opened;
    // Each block opens only after a scan for addresses that are live without a claim.
    host.watchers.kernel.start?.();
    const { beforeReducer, afterReducer } = host.watchers.order();
    hostTasks = [...beforeReducer, ...afterReducer];
    for (const task of hostTasks) task.start?.();
    host.poolFiles.write();
    containers.blocks.performUnanswered();
    return ok(undefined);
  }

  function onPools(): void {
    if (rangePools(parts).length === 0) return;
    events.off('pools', onPools);
    detach(
      becomeHost().then((outcome) => {
        if (!outcome.ok) log.warn({}, `cannot serve containers: ${outcome.error.message}`);
      }),
    );
  }

  return {
    start: () => void events.on('pools', onPools),
    stop() {
      events.off('pools', onPools);
      for (const task of hostTasks) task.stop?.();
    },
  };
}
