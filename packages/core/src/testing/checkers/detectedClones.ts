/** Which machines have been told that they are clones. It reads their inputs, and trusts nothing that they store. */
import type { Input } from '../../cluster/index.ts';
import type { Machine } from '../contract/index.ts';

/** A machine counts as a detected clone from when a member shows it a disowned start of its own, until it is adopted. */
export class DetectedClones {
  readonly #detected = new Set<Machine>();
  /** The starts of each machine since its adoption, without those that a rollback has erased. */
  readonly #starts = new Map<Machine, readonly string[]>();

  has(node: Machine): boolean {
    return this.#detected.has(node);
  }

  stepped(node: Machine, input: Input): void {
    const starts = this.#starts.get(node) ?? [];
    if (input.type === 'start') {
      const earlierStarts = input.isAdopted
        ? []
        : starts.filter((each) => input.nonces?.includes(each));
      this.#starts.set(node, [...earlierStarts, input.bootNonce]);
      if (input.isAdopted) this.#detected.delete(node);
    }
    if (input.type !== 'message' || !('disowned' in input.message)) return;
    if (node.replica?.admissions.isAdmitted(input.from) !== true) return;
    if (input.message.disowned?.some(({ start }) => starts.includes(start)))
      this.#detected.add(node);
  }
}
