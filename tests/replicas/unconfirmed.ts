// Explains an answer with the help of unconfirmed changes. A change that shares no name and no address with a call, not even through
// other changes, can as well take effect after it. The search therefore tries only the related ones.

import {
  type Binding,
  type Change,
  type CompletedCall,
  namesOf,
  type UnconfirmedChange,
} from './history.ts';
import { applyAnswered, applyChange, keyOf, observe, type Table } from './model.ts';

export interface State {
  readonly table: Table;
  /** The unconfirmed changes that have started, and may still take effect. */
  readonly spare: readonly UnconfirmedChange[];
}

type Subject = Omit<Change, 'method'> & { readonly held?: Binding | undefined };

/** Returns each state that can follow the call. There is none if the call cannot have this answer. */
export function apply(state: State, call: CompletedCall): readonly State[] {
  if (call.method === 'list') return applyList(state, call.bindings);
  if (call.method === 'lookup')
    return explain([state], call, (table) => observe(table, call.name, call.held));
  const survives = (change: UnconfirmedChange): boolean =>
    change.abandoned >= call.start || !namesOf(change).some((name) => namesOf(call).includes(name));
  const states = explain([state], call, (table) => applyAnswered(table, call));
  return states.map(({ table, spare }) => ({ table, spare: spare.filter(survives) }));
}

/** Of two states with equal tables, one that has all the spare changes of the other can explain whatever the other can. */
export function subsumes(one: State, other: State): boolean {
  return other.spare.every((change) => one.spare.includes(change));
}

/** Explains one name after the other. Each step checks the earlier names again, so that the list shows one moment. */
function applyList(state: State, bindings: Readonly<Record<string, Binding>>): readonly State[] {
  const names = new Set([
    ...state.table.rows.keys(),
    ...Object.keys(bindings),
    ...state.spare.flatMap(namesOf),
  ]);
  const explained: string[] = [];
  const observeAll = (table: Table): Table | undefined =>
    explained.reduce<Table | undefined>(
      (seen, name) => seen && observe(seen, name, bindings[name]),
      table,
    );
  let states: readonly State[] = [state];
  for (const name of names) {
    explained.push(name);
    states = explain(states, { name, held: bindings[name] }, observeAll);
  }
  return states;
}

/** Takes a step after each sequence of the changes that are related to the subject, and returns the results that are valid. */
function explain(
  states: readonly State[],
  subject: Subject,
  step: (table: Table) => Table | undefined,
): readonly State[] {
  const related = new Set(states.flatMap((state) => relatedChanges(state, subject)));
  const reached = related.size === 0 ? states : reachableStates(states, related);
  return reached.flatMap((state) => {
    const table = step(state.table);
    return table ? [{ ...state, table }] : [];
  });
}

function reachableStates(
  states: readonly State[],
  changes: ReadonlySet<UnconfirmedChange>,
): readonly State[] {
  const seen = new Map<string, readonly State[]>();
  const queue = [...states];
  for (const state of queue) {
    const key = keyOf(state.table);
    const equivalents = seen.get(key) ?? [];
    if (equivalents.some((other) => subsumes(other, state))) continue;
    seen.set(key, [...equivalents, state]);
    for (const [at, change] of state.spare.entries()) {
      const table = changes.has(change) && applyChange(state.table, change);
      if (table) queue.push({ table, spare: state.spare.toSpliced(at, 1) });
    }
  }
  return [...seen.values()].flat();
}

function relatedChanges({ table, spare }: State, subject: Subject): readonly UnconfirmedChange[] {
  function footprint(each: Subject): readonly string[] {
    const addresses = namesOf(each).map((name) => table.rows.get(name)?.address);
    const all = [...namesOf(each), ...addresses, each.requested, each.held?.address];
    return all.filter((text) => text !== undefined);
  }
  const found = new Set<Subject>([subject]);
  for (const known of found)
    for (const change of spare)
      if (footprint(change).some((text) => footprint(known).includes(text))) found.add(change);
  return spare.filter((change) => found.has(change));
}
