/**
 * Members by name: an entry of the set often comes a moment before the announcement that says what its member is called.
 * What happens to such a member is told once its name is known, or after a while without.
 */

import type { MemberId } from '@hedgerow/core/crypto';
import type { Status } from '../../contract/status.ts';

/** How long a member may be without a name before it is told by its id. */
const patienceMs = 10_000;

/** See the head of this file. */
export class Introductions {
  /** Members without a name, and since when. */
  readonly #nameless = new Map<MemberId, number>();

  /** The status without members that may still say their names; `nowMs` is of a clock that never goes back. */
  introduced(status: Status, nowMs: number): Status {
    const unnamed = new Set(status.peers.filter(({ name }) => name === '').map(memberOf));
    for (const member of this.#nameless.keys())
      if (!unnamed.has(member)) this.#nameless.delete(member);
    for (const member of unnamed)
      if (!this.#nameless.has(member)) this.#nameless.set(member, nowMs);
    const peers = status.peers.filter(({ member }) => !this.#isAwaited(member, nowMs));
    return { ...status, peers };
  }

  #isAwaited(member: MemberId, nowMs: number): boolean {
    const sinceMs = this.#nameless.get(member);
    return sinceMs !== undefined && nowMs - sinceMs < patienceMs;
  }
}

const memberOf = ({ member }: { readonly member: MemberId }): MemberId => member;
