/** The states under which a member counts the addresses that it owns. */

/** The states of an allocatable address. */
export const addressStates = ['inUse', 'kept', 'cooldown', 'heldDown', 'withheld', 'free'] as const;

/** The number of addresses in each state. `disallowed` counts those in use that the pool no longer allocates. */
export type Counts = Record<(typeof addressStates)[number] | 'disallowed', bigint>;

/** One node's share of a pool's totals. */
export type LocalTotals = Counts & { readonly pool: string };

/** Returns counts that are all zero. */
export function zeroCounts(): Counts {
  return Object.fromEntries([...addressStates, 'disallowed'].map((state) => [state, 0n])) as Counts;
}
