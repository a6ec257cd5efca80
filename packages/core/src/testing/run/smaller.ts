/** Minimizes the arguments and times in a shrunk script. Those that stay large are the ones that matter. */
import type { Action, FaultEvent, Script } from '../contract/index.ts';

/** The binary search stops within one sixteenth of the smallest failing value. */
const closeness = 16;

/** Returns the script with its numbers reduced as far as it still fails. */
export function withSmallNumbers(
  script: Listed,
  faultEvents: readonly FaultEvent[],
  fails: Fails,
): Listed {
  const argsByEvent = new Map(faultEvents.map(({ name, args }) => [name, args] as const));
  let best = script;
  const attempt = (next: Listed): boolean => {
    if (!fails(next)) return false;
    best = next;
    return true;
  };
  for (const at of script.events.actions.keys()) {
    const { name, args } = script.events.actions[at] as Action;
    for (const [place, value] of args.entries()) {
      const min = argsByEvent.get(name)?.[place]?.least ?? 0;
      // Most arguments select a node modulo the node count, so try that remainder early.
      const known = value % script.nodes;
      smallest({ value, min, known }, (to) =>
        attempt(withAction(best, at, (each) => ({ ...each, args: each.args.with(place, to) }))),
      );
    }
    const before = best.events.actions[at - 1]?.atMs ?? 0;
    smallest({ value: (best.events.actions[at] as Action).atMs, min: before }, (atMs) =>
      attempt(withAction(best, at, (each) => ({ ...each, atMs }))),
    );
  }
  for (const [at, fault] of script.events.net.entries()) {
    smallest({ value: fault.byMs, min: 0 }, (byMs) => {
      const net = best.events.net.with(at, { ...fault, byMs });
      return attempt({ ...best, events: { ...best.events, net } });
    });
  }
  return best;
}

function withAction(script: Listed, at: number, change: (action: Action) => Action): Listed {
  const { actions } = script.events;
  const changed = actions.with(at, change(actions[at] as Action));
  return { ...script, events: { ...script.events, actions: changed } };
}

/** Finds a small value that satisfies `isEnough`: tries `min`, then `known`, then a binary search. */
function smallest(
  { value, min, known }: { readonly value: number; readonly min: number; readonly known?: number },
  isEnough: (value: number) => boolean,
): void {
  if (value <= min || isEnough(min)) return;
  if (known !== undefined && known > min && known < value && isEnough(known)) return;
  let [low, high] = [min, value];
  while (high - low > Math.max(1, high / closeness)) {
    const middle = Math.floor((low + high) / 2);
    if (isEnough(middle)) high = middle;
    else low = middle;
  }
}

/** A script with an explicit list of events, instead of rates for random ones. */
export interface Listed extends Omit<Script, 'events'> {
  readonly events: Exclude<Script['events'], { readonly faults: object }>;
}

/** True if the script lists its events, instead of giving rates for random ones. */
export function isListed(script: Script): script is Listed {
  return !('faults' in script.events);
}

/** True if the script still violates the same invariant as the original. */
export type Fails = (script: Listed) => boolean;
