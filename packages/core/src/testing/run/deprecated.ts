/** The names that the simulator had in release 0.1.0, where a fault event was called a deed. */
import type { Random } from '../chance/index.ts';
import type { Action, FaultEvent, NetFault, RunOptions, Script } from '../contract/index.ts';
import { allFaultEvents, survivableFaultEvents } from '../events/index.ts';
import { eventsForPeers } from '../events/internal.ts';
import type { Cluster } from '../world/index.ts';

/** @deprecated Use `FaultEvent`. */
export interface Deed extends FaultEvent {
  /** Draws the arguments of one action. */
  draw(random: Random): readonly number[];
  /** Performs the action and describes it, or returns undefined if it had no target. */
  play(cluster: Cluster, args: readonly number[]): string | undefined;
}

/** @deprecated Use `allFaultEvents`. */
export const allDeeds: readonly Deed[] = allFaultEvents;

/** @deprecated Use `survivableFaultEvents`. */
export const survivableDeeds: readonly Deed[] = survivableFaultEvents;

/** @deprecated Use `Script`, whose actions have a `name`. */
export interface DeedScript extends Omit<Script, 'events'> {
  /** Exactly what happens in the run. */
  readonly events: {
    /** The scheduled events, in order of time. */
    readonly actions: readonly (Omit<Action, 'name' | 'deed'> & {
      /** The name of the fault event. */
      readonly deed: string;
    })[];
    /** Faults of single messages. */
    readonly net: readonly NetFault[];
    /** Share of writes that fail, from 0 to 1. */
    readonly writeErrors: number;
  };
}

/** The script with a `name` in each action that has a `deed`. */
export function withActionNames(script: Script | DeedScript): Script {
  const inputActions: readonly (Action | DeedScript['events']['actions'][number])[] =
    script.events.actions ?? [];
  if (inputActions.every((action) => 'name' in action)) return script as Script;
  const actions = inputActions.map((action) =>
    'name' in action ? action : { atMs: action.atMs, name: action.deed, args: action.args },
  );
  return { ...script, events: { ...script.events, actions } };
}

/**
 * Copies each action's `name` to the deprecated field `deed`. That field is not enumerable, so stored scripts do not
 * repeat the name.
 */
export function withDeedNames(script: Script): Script {
  const actions = (script.events.actions ?? []).map((action) =>
    Object.defineProperty({ ...action }, 'deed', { value: action.name, enumerable: false }),
  );
  return { ...script, events: { ...script.events, actions } };
}

/** The fault events of a run, under either name of the option. Throws if both are given. */
export function faultEventsOf({ faultEvents, deeds, ranges }: RunOptions): readonly FaultEvent[] {
  if (faultEvents !== undefined && deeds !== undefined)
    throw new Error('deeds is the deprecated name of faultEvents: pass only faultEvents');
  const events = faultEvents ?? deeds ?? allFaultEvents;
  return ranges ? eventsForPeers(events) : events;
}
