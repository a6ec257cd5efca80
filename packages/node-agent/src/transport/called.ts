/** Members that nobody stays connected to, and for whom there is a message: they are dialled for a moment. */
import type { MemberId } from '@hedgerow/core/crypto';
import { isUnderway, move, newTarget, type Target } from './target.ts';

/** So long after the last call. */
const calledMs = 10_000;

/** See the head of this file. */
export class Called {
  readonly #called = new Map<MemberId, { readonly target: Target; readonly untilMs: number }>();

  add(member: MemberId, addresses: readonly string[]): void {
    const target = this.of(member) ?? newTarget(member, addresses, 0);
    move(target, addresses);
    this.#called.set(member, { target, untilMs: performance.now() + calledMs });
  }

  /** It has come. When the two part it is not dialled again, unless there is more to say. */
  end(member: MemberId): void {
    this.#called.delete(member);
  }

  of(member: MemberId): Target | undefined {
    return this.#called.get(member)?.target;
  }

  /** Those that were called a moment ago, and those that are being dialled. */
  targets(): readonly Target[] {
    const nowMs = performance.now();
    for (const [member, { target, untilMs }] of this.#called) {
      if (untilMs <= nowMs && !isUnderway(target)) this.#called.delete(member);
    }
    return [...this.#called.values()].map(({ target }) => target);
  }
}
