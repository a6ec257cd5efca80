// The sequential allocator that a history must match: a name has at most one address, and an address at most one name.
//
// An unconfirmed change has no deadline, so any valid order stays valid if that change moves to just before the first answer that
// depends on it. The model therefore applies such changes only on demand, and the search never has to guess them.

import type { Answered, Unconfirmed } from './history.ts';

/** The allocator between two calls. */
export interface State {
  readonly addresses: ReadonlyMap<string, string>;
  /** The unconfirmed changes that have started and have not taken effect. */
  readonly spare: readonly Unconfirmed[];
}

interface Draft {
  readonly addresses: Map<string, string>;
  spare: readonly Unconfirmed[];
}

/** Returns the state after the call, or undefined if the call cannot have this answer. */
export function apply(state: State, call: Answered): State | undefined {
  const draft = { addresses: new Map(state.addresses), spare: state.spare };
  return perform(draft, call) ? draft : undefined;
}

function perform(draft: Draft, call: Answered): boolean {
  switch (call.method) {
    case 'allocate':
      return (
        draft.addresses.get(call.name) === call.address || bind(draft, call.name, call.address)
      );
    case 'lookup':
      return observe(draft, call.name, call.address);
    case 'release':
      if (!observe(draft, call.name, call.address)) return false;
      draft.addresses.delete(call.name);
      return true;
    case 'list': {
      const listed = Object.values(call.bindings);
      if (new Set(listed).size < listed.length) return false;
      const names = [...draft.addresses.keys(), ...Object.keys(call.bindings)];
      return names.every((name) => observe(draft, name, call.bindings[name]));
    }
  }
}

/** Applies the unconfirmed changes after which the name has this address. Returns false if one is missing. */
function observe(draft: Draft, name: string, address: string | undefined): boolean {
  if (draft.addresses.get(name) === address) return true;
  if (address === undefined) return unbind(draft, name);
  // A request for this very address is spent first, because it can explain no other answer.
  const isAllocated = spend(draft, 'allocate', name, address) || spend(draft, 'allocate', name);
  return isAllocated && bind(draft, name, address);
}

function bind(draft: Draft, name: string, address: string): boolean {
  for (const [holder, held] of draft.addresses) {
    const isInTheWay = holder === name || held === address;
    if (isInTheWay && !unbind(draft, holder)) return false;
  }
  draft.addresses.set(name, address);
  return true;
}

function unbind(draft: Draft, name: string): boolean {
  draft.addresses.delete(name);
  return spend(draft, 'release', name);
}

function spend(
  draft: Draft,
  method: Unconfirmed['method'],
  name: string,
  requested?: string,
): boolean {
  const at = draft.spare.findIndex(
    (change) => change.method === method && change.name === name && change.requested === requested,
  );
  if (at < 0) return false;
  draft.spare = draft.spare.toSpliced(at, 1);
  return true;
}
