/**
 * Sweeps the run directory and looks for leaks: when the agent starts, once a minute, and on request. The work runs in
 * slices.
 */
import {
  type Files,
  type RunPlace,
  restoreHiddenSteps,
  type Swept,
  sweepSteps,
} from '@hedgerow/core/internal/claims';
import type { GcReport } from '../../contract/addresses.ts';
import { detach } from '../../support/bugs.ts';
import { runInTurns, type Steps } from '../../support/turns.ts';
import {
  type ClaimLister,
  createClaimLister,
  createCollector,
  type Namespaces,
} from '../leaks/index.ts';

/** What `createUpkeep` needs. */
export interface UpkeepContext {
  readonly files: Files;
  readonly place: RunPlace;
  readonly namespaces: Namespaces;
  readonly wallMs: () => number;
  /** Reads a monotonic clock. */
  readonly nowMs: () => number;
  /** If false, only `collect` looks for leaks. */
  readonly collectsLeaks: boolean;
  /** A callback that each leak scan awaits before it releases anything. */
  readonly onScan?: (() => Promise<void>) | undefined;
}

/**
 * The budget for sweeps, which take two steps per allocated address and rarely find anything. After a sweep of more
 * steps than this, the next one waits for a proportional number of minutes, up to `maxSweepMinutes`.
 */
const sweepStepsPerMinute = 2_500;
const maxSweepMinutes = 10;

const nothingSwept: Swept = { entries: 0, leftovers: 0 };

/** The periodic cleanup of the run directory. */
export interface Upkeep {
  /** The leak collector's list of claims. Other readers use it too, to share its cache. */
  readonly claims: ClaimLister;
  /** The cleanup to run each minute. Does nothing while the previous one is running. */
  runPeriodic(): Promise<void>;
  /** Removes the files that interrupted plugin calls left, without looking for leaks. */
  sweep(): void;
  /** Collects leaks and garbage now, for `addr gc`. With `isDryRun`, it only reports the leaks. */
  collect(isDryRun: boolean): Promise<GcReport>;
  /** Stops the background cleanup. A running call of `collect` continues. */
  stop(): void;
}

/**
 * Starts the cleanup, which first repairs what a killed agent left and then sweeps. In a small run directory, both
 * finish before this function returns.
 */
export function createUpkeep(context: UpkeepContext): Upkeep {
  const { files, place, wallMs, collectsLeaks } = context;
  const claims = createClaimLister(files, place);
  const leakCollector = createCollector({ ...context, claims });
  let [isStopped, isRunning, minutesToSweep] = [false, false, 1];
  const sweepAll = (): Steps<Swept> =>
    sweepSteps(files, place, { wallMs: wallMs(), readWallMs: wallMs });
  /** Runs the steps until they end or the cleanup is stopped, and returns how many ran. */
  function* runUntilStopped(steps: Steps<unknown>): Steps<number> {
    let count = 0;
    for (; !isStopped && !steps.next().done; count += 1) yield;
    return count;
  }
  function* sweep(): Steps<void> {
    const count = yield* runUntilStopped(sweepAll());
    minutesToSweep = Math.min(Math.ceil(count / sweepStepsPerMinute), maxSweepMinutes);
  }
  function* repair(): Steps<void> {
    yield* runUntilStopped(restoreHiddenSteps(files, place));
    yield* sweep();
  }
  // Leak collection waits for the repair. An interrupted sweep may have moved an address's entry aside, and the
  // collector would then conclude that the claim has no address.
  const repairDone = runInTurns(repair());
  return {
    claims,
    async runPeriodic() {
      if (isRunning) return;
      isRunning = true;
      await repairDone;
      await context.onScan?.();
      if (collectsLeaks && !isStopped) await leakCollector.release();
      minutesToSweep -= 1;
      if (minutesToSweep <= 0) await runInTurns(sweep());
      isRunning = false;
    },
    sweep: () => detach(runInTurns(sweep())),
    async collect(dryRun) {
      await repairDone;
      await context.onScan?.();
      const found = await leakCollector.check(dryRun);
      return { dryRun, leaks: found, swept: dryRun ? nothingSwept : await runInTurns(sweepAll()) };
    },
    stop() {
      isStopped = true;
    },
  };
}
