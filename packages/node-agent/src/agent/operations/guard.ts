/** Checks the calls of an agent's methods. A program that embeds the agent may have no type checker, or may have stopped the agent. */
import { checkOptions, type OptionKinds, ok, type Result, refuse } from '@hedgerow/core';
import { checkStrictOptions } from '../../support/strictOptions.ts';
import type { Parts } from '../runtime/parts.ts';

/** The names and kinds of a method's arguments, in order. */
export type ArgumentKinds = OptionKinds<Readonly<Record<string, unknown>>>;

/** What the modules in this folder need to turn their operations into methods of `Agent`. */
export interface MethodContext {
  readonly parts: Parts;
  /** Aborted when the agent stops. */
  readonly stopSignal: AbortSignal;
  /**
   * Makes a method that refuses with `stopped` or `bad-option` before it calls the operation. It passes on only the arguments that
   * `kinds` names. Methods without a guard also answer after the agent has stopped.
   */
  guard<Args extends readonly unknown[], Answer>(
    operation: (parts: Parts, ...args: Args) => Answer,
    kinds: ArgumentKinds,
  ): (...args: Args) => Answer;
}

/** Creates the context that all methods of one agent share. */
export function createMethodContext(parts: Parts, stopSignal: AbortSignal): MethodContext {
  const guard =
    (operation: (parts: Parts, ...args: readonly unknown[]) => unknown, kinds: ArgumentKinds) =>
    (...args: readonly unknown[]): unknown => {
      if (stopSignal.aborted) return refuseStopped();
      const namedArgs = Object.fromEntries(Object.keys(kinds).map((name, at) => [name, args[at]]));
      const checked = checkOptions(namedArgs, kinds);
      return checked.ok ? operation(parts, ...Object.values(namedArgs)) : checked;
    };
  return { parts, stopSignal, guard: guard as MethodContext['guard'] };
}

/** A method's flags, given as one object or in the order of `kinds`. */
export function parseFlags<T extends object>(
  args: readonly unknown[],
  kinds: OptionKinds<T>,
): Result<T> {
  const [first, ...rest] = args;
  if (typeof first !== 'object' || first === null)
    return ok(Object.fromEntries(Object.keys(kinds).map((key, at) => [key, args[at]])) as T);
  if (rest.every((each) => each === undefined)) return checkStrictOptions(first as T, kinds);
  return refuse('bad-option', 'The options object must be the last argument.');
}

/** The refusal of an agent that was stopped. */
export function refuseStopped(): ReturnType<typeof refuse<'stopped'>> {
  return refuse(
    'stopped',
    'This agent was stopped. Containers keep their addresses. To continue, create a new agent with the same state directory.',
  );
}
