/** The search field, a WAI-ARIA combobox. The `/` key focuses it. */
import { useRef, useState } from 'preact/hooks';
import type { Snapshot } from '../../src/map/snapshot.ts';
import { formatList } from '../../src/support/text.ts';
import { useMatches } from '../feed/useMatches.ts';
import { find, maxResults, queryOf, type SearchResult } from '../text/find.ts';
import { useKeys } from './useKeys.ts';

interface Props {
  readonly snapshot: Snapshot;
  readonly onNavigate: (found: SearchResult) => void;
}

/** The note that explains why results are missing, or an empty string. */
function statusText(
  query: string,
  { problems, completedQuery }: ReturnType<typeof useMatches>,
  resultCount: number,
): string {
  if (query === '') return '';
  if (completedQuery !== query) return 'Searching all hosts…';
  if (problems.length > 0) return `Incomplete: ${formatList(problems)}.`;
  if (resultCount > maxResults)
    return `Only the best ${maxResults} matches are shown. Type more of the name.`;
  return resultCount === 0 ? 'No matches.' : '';
}

export function Search({ snapshot, onNavigate }: Props) {
  const [text, setText] = useState('');
  const [activeIndex, setActiveIndex] = useState(0);
  const matches = useMatches(queryOf(text));
  const field = useRef<HTMLInputElement>(null);
  useKeys((key) => {
    if (key === '/') field.current?.focus();
    return key === '/';
  });
  const pools = { ...snapshot.pools, ...snapshot.durablePools };
  const allResults = find(text, { ...snapshot, pools }, matches.allocations);
  const results = allResults.slice(0, maxResults);
  const selectedIndex = Math.min(activeIndex, results.length - 1);

  function navigate(target: SearchResult | undefined): void {
    if (target === undefined) return;
    onNavigate(target);
    close();
  }

  function close(): void {
    setText('');
    field.current?.blur();
  }

  function onKey(event: KeyboardEvent): void {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step !== undefined)
      setActiveIndex(Math.max(0, Math.min(selectedIndex + step, results.length - 1)));
    else if (event.key === 'Enter') navigate(results[selectedIndex]);
    else if (event.key === 'Escape') close();
    else return;
    event.preventDefault();
  }

  return (
    <search>
      <input
        ref={field}
        type="text"
        role="combobox"
        aria-label="Search"
        aria-expanded={results.length > 0}
        aria-controls="found"
        aria-activedescendant={results.length > 0 ? `found-${selectedIndex}` : undefined}
        placeholder="Search for an address, container or host"
        value={text}
        onInput={({ currentTarget }) => {
          setText(currentTarget.value);
          setActiveIndex(0);
        }}
        onKeyDown={onKey}
      />
      <kbd>/</kbd>
      <Hits
        results={results}
        selectedIndex={selectedIndex}
        note={statusText(queryOf(text), matches, allResults.length)}
        onNavigate={navigate}
      />
    </search>
  );
}

interface HitsProps {
  readonly results: readonly SearchResult[];
  readonly selectedIndex: number;
  readonly note: string;
  readonly onNavigate: (found: SearchResult) => void;
}

function Hits({ results, selectedIndex, note, onNavigate }: HitsProps) {
  return (
    <div id="found" class="found" role="listbox" hidden={results.length === 0 && note === ''}>
      {results.map((each, at) => (
        <button
          key={`${each.title} ${each.description}`}
          type="button"
          role="option"
          id={`found-${at}`}
          aria-selected={at === selectedIndex}
          tabIndex={-1}
          // Prevent the default action, which would blur the search field and hide this list before the click.
          onPointerDown={(event) => event.preventDefault()}
          onClick={() => onNavigate(each)}
        >
          <b>{each.title}</b> {each.description}
        </button>
      ))}
      {note !== '' && <p>{note}</p>}
    </div>
  );
}
