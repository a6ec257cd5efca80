/** Minimizes the arguments and times in a shrunk script. Those that stay large are the ones that matter. */
import type { Action, FaultEvent, Script } from '../contract/index.ts';

/** The binary search stops within one sixteenth of the smallest failing value. */
const searchPrecisionDivisor = 16;

/** Returns the script with its numbers reduced as far as it still fails. */
export function shrinkNumbers(
  script: ExplicitScript,
  faultEvents: readonly FaultEvent[],
  fails: FailurePredicate,
): ExplicitScript {
  const argsByEvent = new Map(faultEvents.map(({ name, args }) => [name, args] as const));
  let best = script;
  const keepIfFailing = (next: ExplicitScript): boolean => {
    if (!fails(next)) return false;
    best = next;
    return true;
  };
  for (const at of script.events.actions.keys()) {
    const { name, args } = script.events.actions[at] as Action;
    for (const [argIndex, value] of args.entries()) {
      const min = argsByEvent.get(name)?.[argIndex]?.least ?? 0;
      // Most arguments select a node modulo the node count, so try that remainder early.
      const guess = value % script.nodes;
      findSmallest({ value, min, guess }, (to) =>
        keepIfFailing(
          withAction(best, at, (each) => ({ ...each, args: each.args.with(argIndex, to) })),
        ),
      );
    }
    const previousActionMs = best.events.actions[at - 1]?.atMs ?? 0;
    findSmallest(
      { value: (best.events.actions[at] as Action).atMs, min: previousActionMs },
      (atMs) => keepIfFailing(withAction(best, at, (each) => ({ ...each, atMs }))),
    );
  }
  for (const [at, fault] of script.events.net.entries()) {
    findSmallest({ value: fault.byMs, min: 0 }, (byMs) => {
      const netFaults = best.events.net.with(at, { ...fault, byMs });
      return keepIfFailing({ ...best, events: { ...best.events, net: netFaults } });
    });
  }
  return best;
}

function withAction(
  script: ExplicitScript,
  at: number,
  change: (action: Action) => Action,
): ExplicitScript {
  const { actions } = script.events;
  const changed = actions.with(at, change(actions[at] as Action));
  return { ...script, events: { ...script.events, actions: changed } };
}

/** Finds a small value that satisfies `stillFails`: tries `min`, then `guess`, then a binary search. */
function findSmallest(
  { value, min, guess }: { readonly value: number; readonly min: number; readonly guess?: number },
  stillFails: (value: number) => boolean,
): void {
  if (value <= min || stillFails(min)) return;
  if (guess !== undefined && guess > min && guess < value && stillFails(guess)) return;
  let [low, high] = [min, value];
  while (high - low > Math.max(1, high / searchPrecisionDivisor)) {
    const middle = Math.floor((low + high) / 2);
    if (stillFails(middle)) high = middle;
    else low = middle;
  }
}

/** A script with an explicit list of events, instead of rates for random ones. */
export interface ExplicitScript extends Omit<Script, 'events'> {
  readonly events: Exclude<Script['events'], { readonly faults: object }>;
}

/** True if the script lists its events, instead of giving rates for random ones. */
export function isExplicitScript(script: Script): script is ExplicitScript {
  return !('faults' in script.events);
}

/** True if the script still violates the same invariant as the original. */
export type FailurePredicate = (script: ExplicitScript) => boolean;
