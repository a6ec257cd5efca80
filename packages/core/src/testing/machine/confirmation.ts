/**
 * Models the time in `agent.json` at which the agent last confirmed its blocks. Half the hold-down after it, the plugin
 * stops allocating, because the node may have been forgotten.
 */
import type { Cidr } from '../../address/types.ts';
import { areBlocksConfirmed } from '../../cluster/index.ts';
import { isIsolated } from '../../cluster/register/index.ts';
import { pinnedBlocksOf } from '../../cluster/supply/index.ts';
import type { Machine } from '../contract/index.ts';

/** The wall clock at the start of a run: far enough from the epoch for a clock to be unset. */
export const firstWallMs = 1e12;

/** Reads a machine's wall clock, in milliseconds. */
export function wallMsOf({ cluster, wallErrorMs = 0 }: Machine): number {
  return firstWallMs + cluster.nowMs + wallErrorMs;
}

/** One machine's last confirmation of its blocks. It survives a crash of the agent, but not a reboot. */
export class BlockConfirmation {
  /** The blocks from which the plugin may allocate even without a fresh confirmation. */
  pinned: readonly Cidr[] = [];
  private atMs = Number.NEGATIVE_INFINITY;
  private holdDownMs = 0;

  /**
   * Updates the time until which the plugin may allocate, from the agent's current state. Call it while the agent runs,
   * and just before it stops. `isStep` is true when the call follows a step of the reducer.
   */
  update(machine: Machine, isStep: boolean = false): void {
    const { state, replica, cluster, pausedUntilMs } = machine;
    if (state === undefined) return;
    if (isStep && replica)
      this.pinned = pinnedBlocksOf(state, { replica }).map((pin) => pin.prefix);
    if (isIsolated(state)) this.atMs = Number.NEGATIVE_INFINITY;
    else if (areBlocksConfirmed(state)) {
      if (pausedUntilMs > cluster.nowMs) return;
      this.atMs = cluster.nowMs;
      this.holdDownMs = state.tuning.forgetRestMs;
    } else if (isStep && state.offline?.untilMs !== undefined) {
      this.atMs = cluster.nowMs;
      this.holdDownMs = 2 * (state.offline.untilMs - wallMsOf(machine));
    }
  }

  /** True while the confirmation is recent enough for the plugin to allocate. */
  isFresh(machine: Machine): boolean {
    this.update(machine);
    return machine.cluster.nowMs - this.atMs <= this.holdDownMs / 2;
  }

  /** Discards the confirmation, which is valid for one boot only. */
  reboot(): void {
    this.pinned = [];
    this.atMs = Number.NEGATIVE_INFINITY;
  }
}
