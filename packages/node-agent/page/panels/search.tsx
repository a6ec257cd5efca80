/** The search field, a WAI-ARIA combobox. The `/` key focuses it. */
import { useRef, useState } from 'preact/hooks';
import type { Snapshot } from '../../src/api/map/snapshot.ts';
import { formatList } from '../../src/support/text.ts';
import { useMatches } from '../feed/useMatches.ts';
import { type Found, find } from '../words/find.ts';
import { useKeys } from './useKeys.ts';

interface Props {
  readonly snapshot: Snapshot;
  readonly onGo: (found: Found) => void;
}

export function Search({ snapshot, onGo }: Props) {
  const [text, setText] = useState('');
  const [at, setAt] = useState(0);
  const { held, problems, searched } = useMatches(text.trim());
  const field = useRef<HTMLInputElement>(null);
  useKeys((key) => {
    if (key === '/') field.current?.focus();
    return key === '/';
  });
  const found = find(
    text,
    { ...snapshot, pools: { ...snapshot.pools, ...snapshot.durablePools } },
    held,
  );
  const chosen = Math.min(at, found.length - 1);

  function go(target: Found | undefined): void {
    if (target === undefined) return;
    onGo(target);
    close();
  }

  function note(): string {
    if (text.trim() === '') return '';
    if (searched !== text.trim()) return 'Searching all hosts…';
    if (problems.length > 0) return `Incomplete: ${formatList(problems)}.`;
    return found.length === 0 ? 'No matches.' : '';
  }

  function close(): void {
    setText('');
    field.current?.blur();
  }

  function onKey(event: KeyboardEvent): void {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step !== undefined) setAt(Math.max(0, Math.min(chosen + step, found.length - 1)));
    else if (event.key === 'Enter') go(found[chosen]);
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
        aria-expanded={found.length > 0}
        aria-controls="found"
        aria-activedescendant={found.length > 0 ? `found-${chosen}` : undefined}
        placeholder="Search for an address, container or host"
        value={text}
        onInput={({ currentTarget }) => {
          setText(currentTarget.value);
          setAt(0);
        }}
        onKeyDown={onKey}
      />
      <kbd>/</kbd>
      <Hits found={found} chosen={chosen} note={note()} onGo={go} />
    </search>
  );
}

interface HitsProps {
  readonly found: readonly Found[];
  readonly chosen: number;
  readonly note: string;
  readonly onGo: (found: Found) => void;
}

function Hits({ found, chosen, note, onGo }: HitsProps) {
  return (
    <div id="found" class="found" role="listbox" hidden={found.length === 0 && note === ''}>
      {found.map((each, at) => (
        <button
          key={`${each.title} ${each.about}`}
          type="button"
          role="option"
          id={`found-${at}`}
          aria-selected={at === chosen}
          tabIndex={-1}
          // Prevent the default action, which would blur the search field and hide this list before the click.
          onPointerDown={(event) => event.preventDefault()}
          onClick={() => onGo(each)}
        >
          <b>{each.title}</b> {each.about}
        </button>
      ))}
      {note !== '' && <p>{note}</p>}
    </div>
  );
}
