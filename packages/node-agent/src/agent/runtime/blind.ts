/** Safety checks that could not run. `status` and `doctor` show each until it has run again. */
import { type WaitingArguments, waiting } from '@hedgerow/core/internal/diagnostics';
import type { Parts } from './parts.ts';

/** Records why a check failed, or with undefined that it ran. The log gets a line when that changes. */
export function noteBlind(
  { blind, log }: Pick<Parts, 'blind' | 'log'>,
  check: keyof WaitingArguments['blind'],
  detail: string | undefined,
): void {
  if (detail === undefined) {
    if (blind.delete(check)) log.info({ check }, 'the safety check runs again');
    return;
  }
  const entry = waiting('blind', check, { detail });
  if (!blind.has(check)) log.warn({ check }, entry.message);
  blind.set(check, entry);
}
