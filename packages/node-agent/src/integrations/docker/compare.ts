/**
 * Frees what Docker has no more. Each call to a driver that is down is lost, and no container has a namespace by a name that
 * the agent could look for. So claims are compared with Docker's endpoints: what none has in two looks is free. While Docker
 * does not answer nothing is.
 */

import type { Result } from '@hedgerow/core';
import type { Allocator, Held } from '../../allocator/index.ts';
import type { Seen } from './engine.ts';
import { addressOf, type Kept } from './kept.ts';

/** What is held and kept, and what became of it. */
export interface Comparison {
  /** Held, and by no endpoint twice. */
  readonly left: readonly Held[];
  /** Entries of `Kept` whose address no network named in two looks. */
  readonly unnamed: readonly string[];
  /** For the next look: what was missing in this one. */
  readonly missing: ReadonlySet<string>;
}

/** `held` and `kept` must be older than `seen`: what comes meanwhile is none of this look's business. */
export function compare(
  held: readonly Held[],
  kept: Iterable<string>,
  seen: Seen,
  before: ReadonlySet<string>,
): Comparison {
  const absent = held.filter(({ address }) => !seen.inUse.has(address));
  const unnamed = [...kept].filter((entry) => !seen.named.has(addressOf(entry)));
  return {
    left: absent.filter((one) => before.has(keyOf(one))),
    unnamed: unnamed.filter((entry) => before.has(entry)),
    missing: new Set([...absent.map(keyOf), ...unnamed]),
  };
}

/** No other claim ever had this name. */
function keyOf({ attachment, address }: Held): string {
  return `${attachment.container} ${attachment.interface} ${address}`;
}

/** What looks need. */
interface Ground {
  readonly allocator: Allocator;
  readonly kept: Kept;
  readonly ask: () => Promise<Result<Seen>>;
  /** Told when it changes: what was freed, and why a look said nothing. */
  readonly tell: (message: string) => void;
}

/** Each call is one look. */
export function createLook({ allocator, kept, ask, tell }: Ground): () => Promise<void> {
  let missing: ReadonlySet<string> = new Set();
  let trouble = '';
  function say(message: string): void {
    if (message !== trouble && message !== '')
      tell(`skipped the check for leaked addresses: ${message}`);
    trouble = message;
  }
  return async () => {
    const held = allocator.list();
    const named = kept.entries();
    const seen = await ask();
    if (!held.ok) return say(held.error.message);
    if (!seen.ok) return say(seen.error.message);
    say('');
    const found = compare(held.value, named, seen.value, missing);
    missing = found.missing;
    for (const { attachment, address } of found.left) {
      const freed = allocator.release({ attachment, address });
      if (freed.ok) tell(`released ${address}, which no Docker container uses any more`);
      else say(freed.error.message);
    }
    const removed = kept.remove(found.unnamed);
    if (!removed.ok) say(removed.error.message);
  };
}
