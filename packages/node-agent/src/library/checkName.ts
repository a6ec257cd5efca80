/** Checks the name that a program passes to a method of its handle. */
import type { Result } from '@hedgerow/core';
import { checkHolderName } from '../support/holderNames.ts';
import { checkOptions, required } from '../support/options.ts';

/** Refuses a missing name, which the agent would take to mean all names. */
export function checkName(name: string): Result<unknown> {
  const checked = checkOptions({ name }, { name: required.string });
  return checked.ok ? checkHolderName(name) : checked;
}
