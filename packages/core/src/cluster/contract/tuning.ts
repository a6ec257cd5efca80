/** The reducer's tunables, with their defaults. No value here can give an address two owners. */

import { defaultWatermarks } from '../../pool/watermarks.ts';

/** Tunables of the reducer, all with defaults in `defaultTuning`. */
export interface Tuning {
  /** A node opens a block or requests space when its open blocks of a pool have fewer free addresses than this. */
  readonly lowFree: number;
  /** A node withdraws an empty block if its other open blocks of the pool have at least this many free addresses. */
  readonly highFree: number;
  /** A block must have been empty for this long before it is withdrawn. */
  readonly withdrawAfterMs: number;
  /** Keep at least this many blocks in reserve, so that opening a block needs no donor. */
  readonly reserveBlocks: number;
  /** Wait this long for a donor's answer before trying the next. */
  readonly requestTimeoutMs: number;
  /** The pause after a round of requests in which no donor had space. Doubles up to `roundPauseMaxMs`. */
  readonly roundPauseMs: number;
  readonly roundPauseMaxMs: number;
  /** Send an unacknowledged grant again after this long. Doubles up to `resendMaxMs`. */
  readonly resendMs: number;
  readonly resendMaxMs: number;
  /** How often a node compares the hash of its replicated set with that of a random peer. */
  readonly syncMs: number;
  /** How long a node waits before it retries a failed disk write. */
  readonly persistRetryMs: number;
  /** The refill rate of the token bucket with which a donor limits its grants to each peer. */
  readonly grantsPerMinute: number;
  readonly grantBurst: number;
  /**
   * A restarted node that knows no other member waits this long for one to connect, in case its disk was rolled back.
   */
  readonly listenMs: number;
  /** The interval between heartbeats to this node's guardians. */
  readonly heartbeatMs: number;
  /** The reclaim delay: the silence after which a member loses its reserve. */
  readonly reclaimMs: number;
  /** The hold-down: the time before a forgotten member's open blocks are used again. */
  readonly forgetRestMs: number;
  /** A guardian that does not answer is asked again after this long; doubles up to `registerMaxMs`. */
  readonly registerMs: number;
  readonly registerMaxMs: number;
  /**
   * The default quota, from 0 to 1: donors grant nothing to a member that owns this share of a pool in their view. It
   * keeps a compromised member from taking everything.
   */
  readonly quota: number;
  /** Up to this many members, each connects to all others. In a larger cluster, each connects to a few. */
  readonly meshUpTo: number;
  /**
   * How many random members a node of a large cluster stays connected to, besides its guardians and the members that it
   * guards.
   */
  readonly neighbours: number;
  /** A checkpoint is due after this many new entries, plus one entry per member. Default: 1,024. */
  readonly checkpointEntries?: number;
  /** The least time between two checkpoints, unless many ephemeral members depart. Default: 6 hours. */
  readonly checkpointMs?: number;
}

/** The tunables of checkpoints, with their defaults. */
export function checkpointTuning({
  checkpointEntries = 1024,
  checkpointMs = 21_600_000,
}: Partial<Tuning>): Required<Pick<Tuning, 'checkpointEntries' | 'checkpointMs'>> {
  return { checkpointEntries, checkpointMs };
}

/** The limit on offline blocks per pool. Each takes one holding of the register. */
export const maxOfflineBlocks = 256;

/** The default value of each tunable. */
export const defaultTuning: Tuning = {
  ...defaultWatermarks,
  withdrawAfterMs: 600_000,
  requestTimeoutMs: 1_000,
  roundPauseMs: 250,
  roundPauseMaxMs: 30_000,
  resendMs: 1_000,
  resendMaxMs: 60_000,
  syncMs: 60_000,
  persistRetryMs: 1_000,
  grantsPerMinute: 120,
  grantBurst: 20,
  listenMs: 2_000,
  heartbeatMs: 60_000,
  reclaimMs: 3_600_000,
  forgetRestMs: 86_400_000,
  registerMs: 300,
  registerMaxMs: 10_000,
  quota: 0.9,
  meshUpTo: 12,
  neighbours: 3,
};
