/** Builds the built-in events. Each takes its arguments, and how they are drawn, from the table in `arguments.ts`. */
import type { EventName, FaultEvent, FaultName } from '../contract/index.ts';
import { argumentsByEvent, type DrawnArgument } from './arguments.ts';
import { rateOf } from './pick.ts';

/** A fault that is scheduled as an event. */
export type EventFault = EventName & FaultName;

/** An event that occurs at the rate which a run's `faults` set for it. */
export function defineFault(name: EventFault, play: FaultEvent['play']): FaultEvent {
  return { ...eventDeclaration(name), hourly: rateOf(name), play };
}

/** The name and the arguments of an event. */
export function eventDeclaration(
  name: EventName,
  args: readonly DrawnArgument[] = argumentsByEvent[name],
): Pick<FaultEvent, 'name' | 'args' | 'draw'> {
  return {
    name,
    args: args.map(({ draw: _, ...argument }) => argument),
    draw: (random) => args.flatMap(({ draw }) => draw?.(random) ?? []),
  };
}
