/** Decides when to try again to start the containers that got no address. Docker and Podman try only once. */
import type { BlockAvailability } from '../../containers/blockAvailability.ts';

/** The interval between calls of `Retry.tick`, in milliseconds. */
export const retryTickMs = 1_000;
/** The pause after a failed attempt doubles up to this many ticks. */
const maxPauseTicks = 30;

/** Repeats an attempt until it succeeds. The first attempt runs without a call of `request`. */
export class Retry {
  /** True until an attempt has left nothing to do. */
  #isPending = true;
  readonly #supply: () => BlockAvailability;
  readonly #attempt: () => Promise<boolean>;
  #lastSupply: BlockAvailability = 'none';
  #pauseTicks = 1;
  #waitedTicks = 0;

  /** `attempt` resolves with true if no container is left to start. */
  constructor(supply: () => BlockAvailability, attempt: () => Promise<boolean>) {
    this.#supply = supply;
    this.#attempt = attempt;
  }

  /** Asks for a further attempt, also while one is running. */
  request(): void {
    this.#isPending = true;
  }

  /**
   * Makes an attempt if one is due. The pause between attempts ends early when the node's `BlockAvailability` changes.
   */
  async tick(): Promise<void> {
    if (!this.#isPending) return;
    const availability = this.#supply();
    if (availability !== this.#lastSupply) this.#pauseTicks = 1;
    this.#lastSupply = availability;
    this.#waitedTicks += 1;
    // Try occasionally even if the supply is `none`, because a node that is not ready may have blocks of some pools.
    if (this.#waitedTicks < (availability === 'none' ? maxPauseTicks : this.#pauseTicks)) return;
    this.#waitedTicks = 0;
    this.#isPending = false;
    const isDone = await this.#attempt();
    this.#pauseTicks = isDone ? 1 : Math.min(maxPauseTicks, 2 * this.#pauseTicks);
    if (!isDone) this.request();
  }
}
