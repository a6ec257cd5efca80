// Decides from the callers' observations alone whether one name behaved like a single variable. It searches for an order of
// the calls, after Wing and Gong (1993), and remembers the states that it has tried.

/** The name has no address. */
export const noAddress = '';
/** The name has an address that no caller has seen yet. */
const unknownAddress = '?';

/** One call. Without `end`, it may take effect after `start`, or never. */
export interface Operation {
  readonly type: 'allocate' | 'release' | 'read';
  readonly start: number;
  readonly end?: number;
  /** When the caller stopped waiting. The call cannot take effect after an answered change that started later. */
  readonly abandoned?: number;
  /** The address that was returned. It is `noAddress` if the name had none, and got none. */
  readonly address?: string;
}

type Answered = Required<Omit<Operation, 'abandoned'>>;

/** True if some order of the calls respects real time and explains every answer. The name starts without an address. */
export function isLinearizable(history: readonly Operation[]): boolean {
  const sorted = history.toSorted((a, b) => a.start - b.start);
  const unanswered = sorted
    .filter(({ type, end }) => end === undefined && type !== 'read')
    .sort((a, b) => abandonedAt(a) - abandonedAt(b));
  const answered = sorted.filter((each): each is Answered => each.end !== undefined);
  const tried = new Set<string>();

  function search(
    remaining: readonly Answered[],
    value: string,
    open: readonly Operation[],
  ): boolean {
    if (remaining.length === 0) return true;
    const deadline = Math.min(...remaining.map(({ end }) => end));
    const ready = remaining.filter(({ start }) => start < deadline);
    const key = `${ready.map(({ start }) => start)} ${value} ${open.map(({ start }) => start)}`;
    if (tried.has(key)) return false;
    tried.add(key);
    for (const operation of ready) {
      const next = valueAfter(operation, value);
      if (next === undefined) continue;
      const rest = remaining.filter((each) => each !== operation);
      if (search(rest, next, pendingAfter(operation, open))) return true;
    }
    // Unanswered calls of one type have the same effect, so the search tries only the one that expires first.
    const wanted = value === noAddress ? 'allocate' : 'release';
    const candidate = open.find(({ type, start }) => type === wanted && start < deadline);
    if (candidate === undefined) return false;
    const others = open.filter((each) => each !== candidate);
    return search(remaining, value === noAddress ? unknownAddress : noAddress, others);
  }
  return search(answered, noAddress, unanswered);
}

function abandonedAt({ abandoned }: Operation): number {
  return abandoned ?? Number.MAX_SAFE_INTEGER;
}

/** The unanswered calls that may still take effect after this one. */
function pendingAfter({ type, start }: Answered, open: readonly Operation[]): readonly Operation[] {
  return type === 'read' ? open : open.filter((each) => abandonedAt(each) > start);
}

function valueAfter({ type, address }: Answered, value: string): string | undefined {
  if (type === 'allocate' && value === noAddress) return address;
  const matches = value === unknownAddress ? address !== noAddress : address === value;
  if (!matches) return undefined;
  return type === 'release' ? noAddress : address;
}
