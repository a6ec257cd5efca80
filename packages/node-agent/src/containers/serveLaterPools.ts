/**
 * Lets a running replica of `openIpam` that has a `runDir` serve the pools for containers that its cluster gains. The
 * replica becomes a host without a restart, which would end its calls under way and cost the names a vote.
 */
import { ok, type Result } from '@hedgerow/core';
import type { Parts } from '../member/runtime/parts.ts';
import { rangePools } from '../member/runtime/poolKinds.ts';
import type { Task } from '../member/runtime/tasks.ts';
import { detach } from '../support/bugs.ts';
import { chooseBootId } from './bootId.ts';

/** Creates the task. If it fails, the status reports the unserved pool, and the next start tries again. */
export function serveLaterPools(parts: Parts): Task {
  const { library, options, events, shell, log } = parts;
  if (parts.host || library !== 'replica' || options.runDir === undefined) return {};
  let hostTasks: readonly Task[] = [];

  async function becomeHost(): Promise<Result<void>> {
    const { createHost } = await import('./createHost.ts');
    const bootId = shell.isStopped ? ok(undefined) : chooseBootId(parts, true);
    if (!bootId.ok) return bootId;
    if (bootId.value === undefined) return ok(undefined);
    const created = await createHost(parts, bootId.value, parts.tasks);
    if (!created.ok) return created;
    const host = created.value;
    if (shell.isStopped) return ok(host.runDirectory.stop());
    Object.defineProperties(parts, Object.getOwnPropertyDescriptors(host));
    // Each block opens only after a scan for addresses that are live without a claim.
    host.tasks.kernel.start?.();
    const { beforeReducer, afterReducer } = host.tasks.order();
    hostTasks = [...beforeReducer, ...afterReducer];
    for (const task of hostTasks) task.start?.();
    host.poolFiles.write();
    host.tasks.effects.openBlocks();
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
