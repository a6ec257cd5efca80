/** Logs each allocation and release on this node within about two seconds. */

import type { Task } from '../../member/runtime/tasks.ts';
import { intervalTask, skipIfRunning } from '../../member/tasks/schedule.ts';
import { detach } from '../../support/bugs.ts';
import { runAllSteps, runInTurns, type Steps } from '../../support/turns.ts';
import type { Host } from '../host.ts';
import { runLocation } from '../locations.ts';
import { AllocationLog, auditAllocationLog } from '../rundir/index.ts';

/**
 * The interval between audits, which compare the allocation log with the run directory. It is shorter than the default
 * cooldown, because an audit reads the files that record cooldowns.
 */
const auditIntervalSeconds = 20;

/** Creates the task that logs allocations. It does nothing in an embedded agent without a logger. */
export function logAllocations(parts: Host): Task {
  if (parts.options.log === undefined) return {};
  const place = runLocation(parts);
  const log = new AllocationLog(place, parts.log);
  let [seconds, lastAuditMs, isFailing] = [0, Date.now(), false];
  let auditReportSteps: Steps<void> | undefined;
  let runningSteps: Steps<void> | undefined;
  function* tick(): Steps<void> {
    if (seconds === 0) yield* log.open();
    const secondOfCycle = seconds++ % auditIntervalSeconds;
    yield* log.drain();
    if (secondOfCycle === 1) {
      const sinceMs = lastAuditMs;
      lastAuditMs = Date.now();
      auditReportSteps = yield* auditAllocationLog(place, log, sinceMs);
    }
    if (secondOfCycle === 4 && auditReportSteps) yield* auditReportSteps;
  }
  function* catchErrors(steps: Steps<void>): Steps<void> {
    try {
      yield* steps;
      isFailing = false;
    } catch {
      if (!isFailing) log.reportGap('lost');
      isFailing = true;
    }
  }
  const run = skipIfRunning(() => {
    runningSteps = catchErrors(tick());
    return runInTurns(runningSteps);
  });
  const timer = intervalTask(1000, run);
  return {
    start() {
      detach(run());
      timer.start();
    },
    stop() {
      timer.stop();
      // Log all queued changes before stopping, because a reboot would discard the queue.
      for (const steps of [runningSteps, log.drain(), log.drain()])
        if (steps) runAllSteps(catchErrors(steps));
    },
  };
}
