/** Has blocks of certain addresses opened on this machine before anybody claims these. */
import { formatPrefix } from '@hedgerow/core/address';
import { blockOf } from '@hedgerow/core/book';
import {
  askForBlock,
  blockState,
  type PoolWish,
  type RunPlace,
  renewWishMs,
} from '@hedgerow/core/claims';
import type { Ground } from './ground.ts';
import { locate } from './held.ts';
import { createAsker, sleepOn } from './ticket.ts';

/** A block that is not open here yet. */
interface Missing {
  readonly place: RunPlace;
  readonly wish: PoolWish;
  readonly isOpen: () => boolean;
  readonly ask: () => unknown;
}

/** So long after the last one that came nothing more is to be expected. Milliseconds. */
const patienceMs = 2_000;

/** See `Allocator.prepare`. */
export async function prepare(ground: Ground, addresses: readonly string[]): Promise<void> {
  const { files } = ground.host;
  const missing = new Map<string, Missing>();
  for (const text of addresses) {
    const found = locate(ground, text);
    if (!found.ok) continue;
    const { place, pool, address } = found.value;
    const block = blockOf(pool, address);
    missing.set(`${pool.name} ${formatPrefix(block)}`, {
      place,
      wish: { pool, excluded: [], requested: address },
      isOpen: () => blockState(files, place, pool.name, block) === 'open',
      ask: () => askForBlock(files, place, pool.name, { requested: address }),
    });
  }
  const asker = createAsker(files);
  const sinceMs = ground.host.wallMs();
  let cameAtMs = performance.now();
  let askAtMs = cameAtMs;
  while (missing.size > 0 && performance.now() - cameAtMs < patienceMs) {
    const nowMs = performance.now();
    for (const [key, { isOpen }] of missing) {
      if (!isOpen()) continue;
      missing.delete(key);
      cameAtMs = nowMs;
    }
    if (nowMs >= askAtMs) {
      for (const { ask } of missing.values()) ask();
      askAtMs = nowMs + renewWishMs;
    }
    const [next] = missing.values();
    if (next === undefined) break;
    const { ticket, dueInMs } = asker.ask(next.place, next.wish, sinceMs);
    await sleepOn(ticket, Math.min(dueInMs, askAtMs - nowMs));
  }
  asker.end();
}
