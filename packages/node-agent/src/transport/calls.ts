/**
 * Messages to members that are not connected, in a large cluster: they wait for the connection that they lead to. A message whose
 * receiver does not come is dropped; the protocol above repeats what matters.
 */

import type { Message } from '@hedgerow/core/cluster';
import type { MemberId } from '@hedgerow/core/crypto';
import { allowedMs } from './roundTrips.ts';

/** A dial and the opening of its session. */
const patienceMs = allowedMs(9);
/** Messages that wait for one member, and members for whom some wait. */
const mostMessages = 32;
const mostMembers = 256;

interface Call {
  readonly messages: Message[];
  readonly untilMs: number;
}

/** See the head of this file. */
export class Calls {
  readonly #calls = new Map<MemberId, Call>();
  readonly #nowMs: () => number;

  constructor(nowMs: () => number = () => performance.now()) {
    this.#nowMs = nowMs;
  }

  /** Keeps a message for somebody who is being dialled. False where too many wait already. */
  hold(to: MemberId, message: Message): boolean {
    const nowMs = this.#nowMs();
    for (const [member, { untilMs }] of this.#calls) {
      if (untilMs > nowMs) break;
      this.#calls.delete(member);
    }
    const known = this.#calls.get(to);
    if (known === undefined && this.#calls.size >= mostMembers) return false;
    const messages = known?.messages ?? [];
    if (messages.length >= mostMessages) return false;
    messages.push(message);
    // The call that was made last is the last in the map: those before it end before it.
    this.#calls.delete(to);
    this.#calls.set(to, { messages, untilMs: nowMs + patienceMs });
    return true;
  }

  /** What waited for a member that is connected now, in its order. */
  take(member: MemberId): readonly Message[] {
    const { messages = [], untilMs = 0 } = this.#calls.get(member) ?? {};
    this.#calls.delete(member);
    return untilMs > this.#nowMs() ? messages : [];
  }
}
