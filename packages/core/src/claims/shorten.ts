/** Shortens a reason. It cuts between sentences where it can, so that no command loses its condition or its risk. */

const seeStatus = 'Run `hedgerow status` on the node for more';

/** At most `max` characters: the cause, which comes first, and a command to run next. `max` must be 100 or more. */
export function shorten(text: string, max: number): string {
  if (text.length <= max) return text;
  const room = max - seeStatus.length - 2;
  const end = text.lastIndexOf('. ', room);
  if (end > 0) return `${text.slice(0, end)}. ${seeStatus}`;
  // The first sentence is a long list, such as the answers of donors.
  const firstEnd = text.indexOf('. ');
  const rest = firstEnd < 0 ? '' : text.slice(firstEnd + 2);
  const next = rest.includes('`') && rest.length <= max / 2 ? rest : seeStatus;
  const listRoom = max - next.length - 4;
  const clause = text.lastIndexOf('; ', listRoom - 2);
  const list = clause > 0 ? `${text.slice(0, clause)}; ` : text.slice(0, listRoom);
  return `${list}... ${next}`;
}
