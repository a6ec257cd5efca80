/**
 * What plugins read in the agent's heartbeat: when it last knew whose the open blocks are. Where that is longer ago than
 * half of the rest of forgotten blocks, others may use them, and no container gets an address.
 */
import { areBlocksConfirmed } from '../../cluster/index.ts';
import { isIsolated } from '../../cluster/register/index.ts';
import type { Machine } from '../contract/index.ts';

/** The wall clock at the start of a run: far enough from the epoch for a clock to be unset. */
export const firstWallMs = 1e12;

/** What the wall clock of a machine shows. */
export function wallMsOf({ cluster, wallErrorMs = 0 }: Machine): number {
  return firstWallMs + cluster.nowMs + wallErrorMs;
}

/** Of one machine. It outlives the agent's process, and ends with the boot. */
export class Confirmation {
  private atMs = Number.NEGATIVE_INFINITY;
  private restMs = 0;

  /** To be called while the agent runs, and when it ends: until then it writes heartbeats. */
  note(machine: Machine, isStep: boolean = false): void {
    const { state, cluster, pausedUntilMs } = machine;
    if (state === undefined) return;
    if (isIsolated(state)) this.atMs = Number.NEGATIVE_INFINITY;
    else if (areBlocksConfirmed(state)) {
      if (pausedUntilMs > cluster.nowMs) return;
      this.atMs = cluster.nowMs;
      this.restMs = state.tuning.forgetRestMs;
    } else if (isStep && state.offline?.untilMs !== undefined) {
      this.atMs = cluster.nowMs;
      this.restMs = 2 * (state.offline.untilMs - wallMsOf(machine));
    }
  }

  /** True while a plugin gives out addresses. */
  isFresh(machine: Machine): boolean {
    this.note(machine);
    return machine.cluster.nowMs - this.atMs <= this.restMs / 2;
  }

  /** Heartbeats of another boot say nothing. */
  reboot(): void {
    this.atMs = Number.NEGATIVE_INFINITY;
  }
}
