/**
 * Bounds attempts at members that were never connected. Anybody can be announced, with sixteen places each, and a dial costs more than an
 * announcement. Whoever does exist dials as well. An attempt that is answered does not count: a census calls a thousand that it never met.
 */
import { RateLimiter } from '@libp2p/utils';
import type { Dialled, Target } from './target.ts';

/** Attempts of each kind, in so many seconds. */
const bound = { points: 32, duration: 30 };

/** See the head of this file. */
export class Unmet {
  readonly #attempts = new RateLimiter(bound);

  /** For how many milliseconds there is no attempt at this target. */
  waitMs(target: Target): number {
    const spent = target.isReal ? undefined : this.#attempts.get(kindOf(target));
    return spent !== undefined && spent.consumedPoints >= bound.points ? spent.msBeforeNext : 0;
  }

  /** Makes an attempt, and counts it unless it is answered. */
  async attempt(target: Target, dial: () => Promise<Dialled>): Promise<void> {
    if (target.isReal) return void (await dial());
    const kind = kindOf(target);
    this.#attempts.penalty(kind);
    if ((await dial()).ok) this.#attempts.reward(kind);
  }
}

/** A dozen members that are off are tried again and again, and must not keep others from being tried once. */
function kindOf({ failures }: Target): string {
  return failures === 0 ? 'first' : 'again';
}
