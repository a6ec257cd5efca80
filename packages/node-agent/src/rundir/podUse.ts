/** How many addresses pods hold, for metrics: only what changed since the last question is read again. */

import type { PodUse } from '../contract/addresses.ts';
import type { ClaimList } from '../host/leaks/index.ts';
import { eachInTurns } from '../support/turns.ts';

/** Answers of containers whose runtime told a name; the others have none to be counted by. */
export async function podUseOf(list: ClaimList): Promise<readonly PodUse[]> {
  const uses = new Map<string, PodUse>();
  await eachInTurns(await list(), ({ pod, pool }) => {
    if (pod === undefined) return;
    const key = `${pool} ${pod}`;
    uses.set(key, { pod, pool, addresses: (uses.get(key)?.addresses ?? 0) + 1 });
  });
  return [...uses.values()];
}
