/** Checks the calls of an agent's methods. A program that embeds the agent may have no type checker, or may have stopped the agent. */
import { checkOptions, type OptionKinds, refuse } from '@hedgerow/core';
import type { Parts } from '../runtime/parts.ts';

/** The names and kinds of a method's arguments, in order. */
export type Kinds = OptionKinds<Readonly<Record<string, unknown>>>;

/** What an area needs to make methods of its operations. */
export interface Binding {
  readonly parts: Parts;
  /** Aborted when the agent stops. */
  readonly ending: AbortSignal;
  /**
   * Makes a method that refuses with `stopped` or `bad-option` before it calls the operation. It passes on only the arguments that
   * `kinds` names. Methods without a guard also answer after the agent has stopped.
   */
  guard<Args extends readonly unknown[], Answer>(
    operation: (parts: Parts, ...args: Args) => Answer,
    kinds: Kinds,
  ): (...args: Args) => Answer;
}

/** The binding for one agent. */
export function createBinding(parts: Parts, ending: AbortSignal): Binding {
  const guard =
    (operation: (parts: Parts, ...args: readonly unknown[]) => unknown, kinds: Kinds) =>
    (...args: readonly unknown[]): unknown => {
      if (ending.aborted) return stopped();
      const named = Object.fromEntries(Object.keys(kinds).map((name, at) => [name, args[at]]));
      const checked = checkOptions(named, kinds);
      return checked.ok ? operation(parts, ...Object.values(named)) : checked;
    };
  return { parts, ending, guard: guard as Binding['guard'] };
}

/** The refusal of an agent that was stopped. */
export function stopped(): ReturnType<typeof refuse<'stopped'>> {
  return refuse(
    'stopped',
    'This agent was stopped. Containers keep their addresses. To continue, create a new agent with the same state directory.',
  );
}
