/** Creates and formats actions with named arguments. */
import type { Action, Argument, EventName, FaultEvent } from '../contract/index.ts';
import { allFaultEvents } from './all.ts';
import { durableEvents } from './durable.ts';
import { encodeNodeMask, formatNodeMask } from './pick.ts';
import { type RangeEventName, rangeEvents } from './ranges.ts';

/**
 * Creates a script action: this event at this virtual time, in milliseconds. `args` has its arguments by name; `true` means 1, and a
 * list names nodes. An omitted argument takes its minimum. For an event of your own, pass the event itself.
 * The two events for durable addresses need the preset `mainMix`, and those for ranges need the option `ranges`.
 *
 * Throws on an unknown name, and lists the valid ones.
 */
export function action(
  atMs: number,
  event: EventName | RangeEventName | 'durableNames' | 'removeDurableHolder' | FaultEvent,
  args: Readonly<Record<string, number | boolean | readonly number[]>> = {},
): Action {
  const { name, args: declaredArgs = [] } =
    typeof event === 'string' ? findBuiltInEvent(event) : event;
  const names = declaredArgs.map((each) => each.name).filter((each) => each !== '');
  const unknownName = Object.keys(args).find((each) => !names.includes(each));
  if (unknownName !== undefined) {
    throw new Error(`${name} has no argument ${unknownName}: it has ${names.join(', ') || 'none'}`);
  }
  return {
    atMs,
    name,
    args: declaredArgs.map((each) => encodeArgument(args[each.name], each, name)),
  };
}

function findBuiltInEvent(name: string): Pick<FaultEvent, 'name' | 'args'> {
  const all = [...allFaultEvents, ...Object.values(durableEvents), ...rangeEvents];
  const event = all.find((each) => each.name === name);
  if (event !== undefined) return event;
  const names = all.map((each) => each.name).join(', ');
  throw new Error(`no event is named ${name}: ${names}`);
}

function encodeArgument(
  value: number | boolean | readonly number[] | undefined,
  { name, least }: Argument,
  event: string,
): number {
  if (value === undefined) return least;
  const number = typeof value === 'object' ? encodeNodeMask(value) : Number(value);
  if (Number.isSafeInteger(number) && number >= 0) return number;
  throw new Error(`${name} of ${event} is ${number}, not a whole number of at least 0`);
}

/** Formats an action as one line: `12.000s crash node=1 downMs=10`. Its event is looked up in `events`. */
export function actionText(
  { atMs, name, args }: Action,
  events: readonly FaultEvent[] = allFaultEvents,
): string {
  const declaredArgs = events.find((each) => each.name === name)?.args;
  const argTexts = args.flatMap((value, at) => {
    const argument = declaredArgs?.[at];
    if (declaredArgs !== undefined && !argument?.name) return [];
    if (name === 'partition' && argument?.name === 'apart')
      return [`apart=${formatNodeMask(value)}`];
    return [argument === undefined ? `${value}` : `${argument.name}=${value}`];
  });
  return [`${(atMs / 1_000).toFixed(3)}s`, name, ...argTexts].join(' ');
}
