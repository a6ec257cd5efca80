/** Checks the calls of an agent's methods. A program that embeds the agent may have no type checker, or may have stopped the agent. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { checkOptions, checkStrictOptions, type OptionSchemas } from '../../support/options.ts';
import type { Parts } from '../runtime/parts.ts';

/** The names and schemas of a method's arguments, in order. */
export type ArgumentSchemas = OptionSchemas<Readonly<Record<string, unknown>>>;

/** What the modules in this folder need to turn their operations into methods of `Agent`. */
export interface MethodContext {
  readonly parts: Parts;
  /** Aborted when the agent stops. */
  readonly stopSignal: AbortSignal;
  /**
   * Makes a method that refuses with `stopped` or `bad-option` before it calls the operation. It passes on only the arguments that
   * `schemas` names. Methods without a guard also answer after the agent has stopped.
   */
  guard<Args extends readonly unknown[], Answer>(
    operation: (parts: Parts, ...args: Args) => Answer,
    schemas: ArgumentSchemas,
  ): (...args: Args) => Answer;
}

/** Creates the context that all methods of one agent share. */
export function createMethodContext(parts: Parts, stopSignal: AbortSignal): MethodContext {
  const guard =
    (operation: (parts: Parts, ...args: readonly unknown[]) => unknown, schemas: ArgumentSchemas) =>
    (...args: readonly unknown[]): unknown => {
      if (stopSignal.aborted) return refuseStopped();
      const namedArgs = Object.fromEntries(
        Object.keys(schemas).map((name, at) => [name, args[at]]),
      );
      const checked = checkOptions(namedArgs, schemas);
      return checked.ok ? operation(parts, ...Object.values(namedArgs)) : checked;
    };
  return { parts, stopSignal, guard: guard as MethodContext['guard'] };
}

/** A method's flags, given as one object or in the order of `schemas`. */
export function parseFlags<T extends object>(
  args: readonly unknown[],
  schemas: OptionSchemas<T>,
): Result<T> {
  const [first, ...rest] = args;
  if (typeof first !== 'object' || first === null)
    return ok(Object.fromEntries(Object.keys(schemas).map((key, at) => [key, args[at]])) as T);
  if (rest.every((each) => each === undefined)) return checkStrictOptions(first as T, schemas);
  return refuse('bad-option', 'The options object must be the last argument.');
}

/** The refusal of an agent that was stopped. */
export function refuseStopped(): ReturnType<typeof refuse<'stopped'>> {
  return refuse(
    'stopped',
    'This agent was stopped. Containers keep their addresses. To continue, create a new agent with the same state directory.',
  );
}
