/** The search field, a WAI-ARIA combobox. The `/` key focuses it. */
import { useEffect, useRef, useState } from 'preact/hooks';
import type { Snapshot } from '../../src/map/snapshot.ts';
import { formatList } from '../../src/support/text.ts';
import { type Listing, listingOf } from '../feed/listing.ts';
import { type SearchRequest, useMatches } from '../feed/useMatches.ts';
import { find, maxResults, queryOf, type SearchResult } from '../text/find.ts';
import { useKeys } from './useKeys.ts';

interface Props {
  readonly snapshot: Snapshot;
  /** What the cards show. */
  readonly listing: Listing;
  readonly onNavigate: (found: SearchResult) => void;
}

/** The note that explains why results are missing, or an empty string. */
function statusText(
  query: string,
  { problems, isFinished }: ReturnType<typeof useMatches>,
  resultCount: number,
): string {
  if (query === '') return '';
  if (!isFinished) return 'Searching all hosts…';
  if (problems.length > 0) return `Incomplete: ${formatList(problems)}.`;
  if (resultCount > maxResults)
    return `Only the best ${maxResults} matches are shown. Type more of the name.`;
  return resultCount === 0 ? 'No matches.' : '';
}

/** The state of the search: its text, its results and the selected one. */
function useSearch({ snapshot, listing }: Props, navigate: (found: SearchResult) => void) {
  const [request, setRequest] = useState<SearchRequest>({ text: '' });
  const [chosenIndex, setChosenIndex] = useState<number>();
  const [isEnterPending, setEnterPending] = useState(false);
  const { text } = request;
  const matches = useMatches(request);
  const pools = { ...snapshot.pools, ...snapshot.durablePools };
  const allResults = find(text, { ...snapshot, pools }, listingOf(matches.pages, listing));
  const results = allResults.slice(0, maxResults);
  const selectedIndex = Math.min(chosenIndex ?? 0, results.length - 1);
  const selected = results[selectedIndex];
  // Enter waits for the hosts while their replies could still replace the selected result.
  const isSettled = matches.isFinished || chosenIndex !== undefined || selected?.isExact === true;
  useEffect(() => {
    if (isEnterPending && isSettled) submit();
  });

  function submit(): void {
    setEnterPending(!isSettled);
    if (isSettled && selected !== undefined) navigate(selected);
  }

  function search(nextText: string): void {
    setRequest({ text: nextText });
    setChosenIndex(undefined);
    setEnterPending(false);
  }

  function moveSelection(step: number): void {
    if (results.length === 0) return;
    setChosenIndex(Math.max(0, Math.min(selectedIndex + step, results.length - 1)));
    setEnterPending(false);
  }

  const note = statusText(queryOf(text), matches, allResults.length);
  const cancelSubmit = (): void => setEnterPending(false);
  return { text, results, selectedIndex, note, search, moveSelection, submit, cancelSubmit };
}

export function Search(props: Props) {
  const { text, results, selectedIndex, note, search, moveSelection, submit, cancelSubmit } =
    useSearch(props, navigate);
  const field = useRef<HTMLInputElement>(null);
  useKeys((key) => {
    if (key === '/') field.current?.focus();
    return key === '/';
  });

  function navigate(target: SearchResult): void {
    props.onNavigate(target);
    close();
  }

  function close(): void {
    search('');
    field.current?.blur();
  }

  function onKey(event: KeyboardEvent): void {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step !== undefined) moveSelection(step);
    else if (event.key === 'Enter') submit();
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
        onInput={({ currentTarget }) => search(currentTarget.value)}
        onFocus={() => search(text)}
        onBlur={cancelSubmit}
        onKeyDown={onKey}
      />
      <kbd>/</kbd>
      <Hits {...{ results, selectedIndex, note }} onNavigate={navigate} />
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
