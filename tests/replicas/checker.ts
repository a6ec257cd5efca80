// Decides whether a history is linearizable: whether each call can be placed between its start and its end, so that the sequential
// model gives the same answers. Lists and shared addresses tie the names together, so the checker cannot split a history by name.
//
// The checker walks through time, and keeps every candidate that explains the history so far. When a call ends, each candidate must
// place it, possibly after other running calls.

import type { CompletedCall, History } from './history.ts';
import { keyOf, type Table } from './model.ts';
import { apply, type State, subsumes } from './unconfirmed.ts';

/** The first answer that no order of the calls explains. */
export interface Violation {
  readonly call: CompletedCall;
  /** What the allocator may have held when the checker had to place the call. */
  readonly possible: readonly Table[];
}

interface Candidate {
  readonly state: State;
  /** The running calls that this candidate has not placed yet, by their index in the history. */
  readonly unplaced: ReadonlyMap<number, CompletedCall>;
}

/** Returns undefined if the history is linearizable. The allocator starts empty. Calls that share an instant count as concurrent. */
export function findViolation({ completed, unconfirmed }: History): Violation | undefined {
  const events = [
    ...unconfirmed.map((change) => ({ type: 'unconfirmed' as const, time: change.start, change })),
    ...completed.map((call, id) => ({ type: 'start' as const, time: call.start, call, id })),
    ...completed.map((call, id) => ({ type: 'end' as const, time: call.end, call, id })),
  ].sort((a, b) => a.time - b.time);
  let candidates: readonly Candidate[] = [
    { state: { table: { rows: new Map(), revision: 0 }, spare: [] }, unplaced: new Map() },
  ];
  for (const event of events) {
    if (event.type === 'unconfirmed') {
      candidates = candidates.map(({ state, unplaced }) => ({
        state: { ...state, spare: [...state.spare, event.change] },
        unplaced,
      }));
    } else if (event.type === 'start') {
      candidates = candidates.map(({ state, unplaced }) => ({
        state,
        unplaced: new Map(unplaced).set(event.id, event.call),
      }));
    } else {
      const next = linearizeCall(candidates, event.id);
      if (next.length === 0) {
        const possible = candidates.map(({ state }) => state.table);
        return { call: event.call, possible };
      }
      candidates = next;
    }
  }
  return undefined;
}

/** Extends the candidates in every way that ends with the given call. */
function linearizeCall(
  candidates: readonly Candidate[],
  endingCallId: number,
): readonly Candidate[] {
  const seen = new Map<string, readonly Candidate[]>();
  const queue = candidates.map(linearizeReads);
  for (const candidate of queue) {
    const key = `${[...candidate.unplaced.keys()]} ${keyOf(candidate.state.table)}`;
    const equivalents = seen.get(key) ?? [];
    if (equivalents.some((other) => subsumes(other.state, candidate.state))) continue;
    seen.set(key, [
      ...equivalents.filter((other) => !subsumes(candidate.state, other.state)),
      candidate,
    ]);
    if (!candidate.unplaced.has(endingCallId)) continue;
    for (const [id, call] of candidate.unplaced) {
      const unplaced = new Map(candidate.unplaced);
      unplaced.delete(id);
      for (const state of apply(candidate.state, call))
        queue.push(linearizeReads({ state, unplaced }));
    }
  }
  return [...seen.values()].flat().filter(({ unplaced }) => !unplaced.has(endingCallId));
}

/** Places the reads that match the state as it is. They change nothing, so placing them later cannot explain more. */
function linearizeReads({ state, unplaced }: Candidate): Candidate {
  const matches = (call: CompletedCall): boolean =>
    isRead(call) && apply({ ...state, spare: [] }, call)[0]?.table === state.table;
  return { state, unplaced: new Map([...unplaced].filter(([, call]) => !matches(call))) };
}

function isRead(call: CompletedCall): boolean {
  return call.method === 'list' || call.method === 'lookup';
}
