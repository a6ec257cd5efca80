/** The list of events, newest first. */
import { prefixOf } from '@hedgerow/core/address';
import { riskOf } from '@hedgerow/core/internal/diagnostics';
import type { JournalEntry } from '../../src/contract/journal.ts';
import type { Snapshot } from '../../src/map/snapshot.ts';
import type { SearchResult } from '../text/find.ts';
import { clockText } from '../text/names.ts';

interface Props {
  readonly entries: readonly JournalEntry[];
  /** Show only the events up to this time. Undefined shows all. */
  readonly untilMs: number | undefined;
  readonly snapshot: Snapshot;
  readonly onNavigate: (target: SearchResult) => void;
}

/** The most events that the list shows. */
const maxEvents = 100;

const levelSymbols: Readonly<Record<JournalEntry['level'], string>> = {
  info: '',
  warn: '▲',
  error: '■',
};

export function Events({
  entries,
  untilMs = Number.POSITIVE_INFINITY,
  snapshot,
  onNavigate,
}: Props) {
  const shown = entries
    .filter(({ time }) => Date.parse(time) <= untilMs)
    .slice(-maxEvents)
    .reverse();
  return (
    <section class="events">
      <h2>Events</h2>
      <ol>
        {shown.map((entry) => (
          <li key={entry.number} class={entry.isOver === true ? 'over' : entry.level}>
            <time dateTime={entry.time}>{clockText(entry.time, true)}</time>
            <span aria-hidden="true">
              {entry.isOver === true ? '✓' : levelSymbols[entry.level]}
            </span>
            <EventMessage entry={entry} snapshot={snapshot} onNavigate={onNavigate} />
          </li>
        ))}
      </ol>
      {shown.length === 0 && <p>No events yet.</p>}
    </section>
  );
}

/** The message of an alarm or a waiting entry can name a destructive command. */
function withRisk({ code, diagnostic = '', cause = '', message }: JournalEntry): string {
  if (code !== 'alarm' && code !== 'waiting') return message;
  const risk = message.includes('`hedgerow ') && riskOf(code, { code: diagnostic, cause });
  return risk ? `${message}. Risk: ${risk}` : message;
}

/** An event's message. If it concerns a prefix, a click shows that prefix on the map. */
function EventMessage({
  entry,
  snapshot,
  onNavigate,
}: Pick<Props, 'snapshot' | 'onNavigate'> & { readonly entry: JournalEntry }) {
  const { pool = '', prefix } = entry;
  const message = withRisk(entry);
  if (prefix === undefined || snapshot.pools[pool] === undefined) return <span>{message}</span>;
  const target = { title: message, description: '', place: { pool, prefix: prefixOf(prefix) } };
  return (
    <button type="button" onClick={() => onNavigate(target)}>
      {message}
    </button>
  );
}
