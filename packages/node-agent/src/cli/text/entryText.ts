/** One line for people: when, how bad, what. */
import type { JournalEntry } from '../../contract/journal.ts';

/** `12:00:01  warn   birch is not heard`, in the time zone of whoever reads it. */
export function entryText({
  time,
  level,
  message,
}: Pick<JournalEntry, 'time' | 'message'> & {
  readonly level: string;
}): string {
  const at = new Date(time);
  const clock = [at.getHours(), at.getMinutes(), at.getSeconds()]
    .map((part) => `${part}`.padStart(2, '0'))
    .join(':');
  return `${clock}  ${level.padEnd(5)}  ${message}`;
}
