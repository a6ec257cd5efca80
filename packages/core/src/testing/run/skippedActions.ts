/** Fails a `check` whose scripted events did not happen, because a pass without them tests nothing. */
import type { Action, RunOptions, Script } from '../contract/index.ts';
import { actionText } from '../events/index.ts';
import { faultEventsOf } from './faultEvents.ts';

/** Counts the runs that skip each action which the caller has written. */
export class SkippedActions {
  readonly #written: ReadonlySet<Action>;
  readonly #counts = new Map<Action, number>();
  #options: RunOptions = {};

  constructor(written: readonly Action[]) {
    this.#written = new Set(written);
  }

  /** Notes a run. Throws at once if it had no random faults, which could have taken the action's target away. */
  add({ seed, events }: Script, skipped: readonly Action[], options: RunOptions): void {
    this.#options = options;
    const hasFaults = 'faults' in events && Object.values(events.faults).some((rate) => rate > 0);
    for (const action of skipped.filter((each) => this.#written.has(each))) {
      if (!hasFaults) throw this.#error(action, `with seed ${seed}`);
      this.#counts.set(action, (this.#counts.get(action) ?? 0) + 1);
    }
  }

  /** Throws if all runs have skipped the same action. */
  checkEachHappened(runs: number): void {
    for (const [action, count] of this.#counts)
      if (count >= runs) throw this.#error(action, 'in any run');
  }

  #error(action: Action, where: string): Error {
    return new Error(
      `the scripted event "${actionText(action, faultEventsOf(this.#options))}" did not happen ${where}: it found no target, or the cluster could not survive it. Change its time, its arguments or the number of nodes`,
    );
  }
}
