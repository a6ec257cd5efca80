/** The sizes and times of the name log. Safety depends on none of the times. */

/** The most names in one pool. A pool also remembers the order of this many released addresses. */
export const maxNames: number = 65_536;
/** The most requests in one command, and in one forwarded batch. */
export const maxRequestsPerBatch: number = 128;
/** The most requests in one entry. With the longest names and values, such an entry still fits in one frame. */
export const maxRequestsPerEntry: number = 128;
/** The most bytes in the JSON text of a name's value. */
export const maxValueBytes: number = 1024;
/** The number of voters in a cluster that has enough members. */
export const maxVoters: number = 5;

/** The name log's size limits. The simulator lowers them, so that short runs reach them. */
export interface SizeLimits {
  readonly names: number;
  /** How many rows of recent entries a replica keeps in memory. A peer that lags further needs a snapshot. */
  readonly tailRows: number;
  /** How many rows one catch-up message carries. */
  readonly chunkRows: number;
}

/** The sizes of a real node. */
export const defaultSizeLimits: SizeLimits = { names: maxNames, tailRows: 32_768, chunkRows: 512 };

/** The interval of the leader's heartbeats, and of the `probe` messages that a leaderless or leaving replica sends. */
export const heartbeatIntervalMs: number = 250;
/** After this long without work, the log sleeps. */
export const idleTimeoutMs: number = 2000;
/**
 * How much longer a sleeping leader waits between heartbeats. Higher values save traffic, but the status takes longer
 * to show a member that has stopped voting and is still connected.
 */
export const maxSleepMs: number = 60_000;
/** How long a replica waits for an answer before it repeats a request. */
export const retryIntervalMs: number = 500;
/** After this silence, a peer counts as unreachable. Lower values speed up takeovers, and cause needless elections. */
export const peerTimeoutMs: number = 2000;
/**
 * After a peer has been silent for this long, the leader replaces it as a voter if another member is available. A
 * snapshot that was being sent to that peer is discarded.
 */
export const absenceTimeoutMs: number = 30_000;
