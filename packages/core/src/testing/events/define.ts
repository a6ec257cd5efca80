/** Builds the built-in events. Each takes its arguments, and how they are drawn, from the table in `arguments.ts`. */
import type { EventName, FaultEvent, FaultName } from '../contract/index.ts';
import { argumentsOf, type DrawnArgument } from './arguments.ts';
import { rateOf } from './pick.ts';

/** A fault that is scheduled as an event. */
export type EventFault = EventName & FaultName;

/** An event that occurs at the rate which a run's `faults` set for it. */
export function fault(name: EventFault, play: FaultEvent['play']): FaultEvent {
  return { ...named(name), hourly: rateOf(name), play };
}

/** The name and the arguments of an event. */
export function named(
  name: EventName,
  args: readonly DrawnArgument[] = argumentsOf[name],
): Pick<FaultEvent, 'name' | 'args' | 'draw'> {
  return {
    name,
    args: args.map(({ draw: _, ...described }) => described),
    draw: (random) => args.flatMap(({ draw }) => draw?.(random) ?? []),
  };
}
