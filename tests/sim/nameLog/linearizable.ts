// Decides from the callers' observations alone whether one name behaved like a single variable. It searches for an order of
// the calls, after Wing and Gong (1993), and remembers the states that it has tried.

/** The name has no address. */
export const none = '';
/** The name has an address that no caller has seen yet. */
const unseen = '?';

/** One call. Without `end`, it may take effect at any time after `start`, or never. */
export interface Operation {
  readonly type: 'allocate' | 'release' | 'read';
  readonly start: number;
  readonly end?: number;
  /** The address that was returned. It is `none` if the name had none, and got none. */
  readonly address?: string;
}

type Answered = Required<Operation>;

/** True if some order of the calls respects real time and explains every answer. The name starts without an address. */
export function isLinearizable(history: readonly Operation[]): boolean {
  const sorted = history.toSorted((a, b) => a.start - b.start);
  const unanswered = sorted.filter(({ end }) => end === undefined);
  const allocations = unanswered.filter(({ type }) => type === 'allocate');
  const releases = unanswered.filter(({ type }) => type === 'release');
  const answered = sorted.filter((each): each is Answered => each.end !== undefined);
  const tried = new Set<string>();

  // Unanswered calls of one type are interchangeable, so the search only counts how many it has used.
  function search(
    left: readonly Answered[],
    value: string,
    allocated: number,
    released: number,
  ): boolean {
    if (left.length === 0) return true;
    const deadline = Math.min(...left.map(({ end }) => end));
    const ready = left.filter(({ start }) => start < deadline);
    const key = `${ready.map(({ start }) => start)} ${value} ${allocated} ${released}`;
    if (tried.has(key)) return false;
    tried.add(key);
    for (const operation of ready) {
      const next = valueAfter(operation, value);
      if (next === undefined) continue;
      const rest = left.filter((each) => each !== operation);
      if (search(rest, next, allocated, released)) return true;
    }
    const spare = value === none ? allocations[allocated] : releases[released];
    if (spare === undefined || spare.start > deadline) return false;
    if (value === none) return search(left, unseen, allocated + 1, released);
    return search(left, none, allocated, released + 1);
  }
  return search(answered, none, 0, 0);
}

function valueAfter({ type, address }: Answered, value: string): string | undefined {
  if (type === 'allocate' && value === none) return address;
  const matches = value === unseen ? address !== none : address === value;
  if (!matches) return undefined;
  return type === 'release' ? none : address;
}
