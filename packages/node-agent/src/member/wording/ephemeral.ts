/** Refuses the option `ephemeral` where it cannot apply. A member's mark is signed at its join, and never changes. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { type Terms, termsByKind } from '@hedgerow/core/internal/diagnostics';

/** Refuses an option that differs from the member's mark. An omitted option keeps the mark. Code: `bad-option`. */
export function checkEphemeralOption(
  option: boolean | undefined,
  isEphemeral: boolean,
  { kind, either }: Terms = termsByKind.host,
): Result<void> {
  if (option === undefined || option === isEphemeral) return ok(undefined);
  const rejoin = either(
    'run "hedgerow down" ("hedgerow leave" if "up" did not set it up), and join again',
    'open it without the option, call leave(), and join with an empty `stateDir`',
  );
  return refuse(
    'bad-option',
    `This ${kind} joined as ${isEphemeral ? 'an ephemeral' : 'a lasting'} member, which cannot change. Omit \`ephemeral\`. To make it ${option ? 'ephemeral' : 'lasting'}, ${rejoin}.`,
  );
}

/** The refusal of an ephemeral founder. `howToJoin` completes a sentence. Code: `bad-option`. */
export function refuseEphemeralFounder(howToJoin: string): Result<never> {
  return refuse(
    'bad-option',
    `A founder must be a lasting member. Omit \`ephemeral\` to found a cluster, or ${howToJoin} to join one. Nothing was changed.`,
  );
}
