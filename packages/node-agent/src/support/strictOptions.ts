/** Refuses the options that a call does not know: a misspelled `dryRun` must not release anything. */
import {
  checkOptions,
  type OptionKinds,
  ok,
  type Refusal,
  type Result,
  refuse,
} from '@hedgerow/core';

type OptionRefusal = Refusal<'bad-option'>;

/** Like `checkOptions`, but also refuses unknown keys. Code: `bad-option`. */
export function checkStrictOptions<T extends object>(
  options: T,
  kinds: OptionKinds<T>,
): Result<T, OptionRefusal> {
  const checked = checkOptions(options, kinds);
  return checked.ok ? checkOptionNames(options, Object.keys(kinds)) : checked;
}

/** Refuses a key that is not in `known`. `parent` names the option that `options` is the value of. Code: `bad-option`. */
export function checkOptionNames<T extends object>(
  options: T,
  known: readonly string[],
  parent?: string,
): Result<T, OptionRefusal> {
  const unknownKey = Object.keys(options).find((key) => !known.includes(key));
  if (unknownKey === undefined) return ok(options);
  const subject = parent === undefined ? 'There is' : `\`${parent}\` has`;
  return refuse(
    'bad-option',
    `${subject} no option "${unknownKey}". Available options: ${known.join(', ') || 'none'}.`,
  );
}
