/**
 * Keeps agent.json current. It shows plugins that the agent runs, and gives them the reasons for a failed allocation.
 *
 * Guarantee: a starting agent does not mark its blocks as confirmed in that file until it knows that it still owns
 * them. For example, an agent is down for a day, its node is forgotten, and other members get its blocks. The plugin
 * stopped allocating after half of the hold-down. It stays stopped, however often the agent restarts without reaching a
 * member or fails on a bad option.
 */
import {
  type AgentFile,
  agentPath,
  type FileError,
  type Files,
  readAgentFile,
  runPlace,
  tryWriting,
  writeAgentFile,
} from '@hedgerow/core/internal/claims';

/** The agent's current state, as plugins need it. */
export interface Readiness {
  readonly ready: boolean;
  /** True while the agent knows that every open block is this node's, or that none is open. */
  readonly confirmed: boolean;
  /**
   * The wall-clock time, in milliseconds, at which plugins must stop allocating. It is set while the node uses its
   * offline blocks without having confirmed that it still owns them.
   */
  readonly offlineUntilMs?: number;
  /** The pinned blocks, from which plugins may allocate whatever the time limit. */
  readonly pinned?: readonly string[];
  /** True while the node allocates from pinned blocks without having confirmed that it still owns them. */
  readonly isOnPins?: boolean;
  /**
   * Returns how many milliseconds plugins may allocate if the node gets no further quorum. It is called at each write
   * of agent.json. Default: no limit.
   */
  readonly leftMs?: () => number | undefined;
  /** True once the node has had no quorum for so long that plugins must stop allocating. See `leftMs`. */
  readonly isIsolated?: boolean;
  /** Why the node is not ready, or what it waits for. */
  readonly reasons: readonly string[];
  /** For each pool: why no address is free, such as which members were asked for space. */
  readonly pools: AgentFile['pools'];
}

/** The writer of agent.json. */
export interface Heartbeat {
  /** Sets the agent's readiness. If the readiness has changed, agent.json is written immediately. */
  set(readiness: Readiness): void;
  /** Rewrites agent.json if a periodic write is due, or if the file is missing. */
  beat(): void;
  /** Writes the final state, which is not ready. `why` replaces the default reason, that the agent is stopped. */
  stop(why?: string): void;
  /**
   * True once plugins allocate no more, because the blocks have been unconfirmed for too long and none is pinned. With
   * `block`, it judges only that one.
   */
  hasExpired(block?: string): boolean;
  /** The error that keeps the agent from writing agent.json, or plugins from writing to the run directory, if any. */
  readonly failure: FileError;
}

/** The fields of agent.json that never change while the agent runs. */
export type HeartbeatIdentity = Pick<
  AgentFile,
  'member' | 'name' | 'cluster' | 'bootId' | 'forgetRestMs'
>;

/** The reason that plugins report after the agent has stopped normally. */
const stoppedReason = 'the agent is stopped';
const startingReason = 'the agent is starting';
/** The reasons that every agent writes when it starts and stops. They do not explain why an agent is down. */
export const startAndStopReasons: readonly string[] = [stoppedReason, startingReason];

/**
 * Removes the reasons that a stopped agent left in agent.json. Call it once its member is replaced, because they would
 * still tell the user to rejoin. Its pins end too, but the time limits for plugins stay as they are.
 */
export function clearReasons(files: Files, root: string): void {
  const last = readAgentFile(files, root);
  if (typeof last === 'string' || !last.ok || last.value.ready) return;
  const pools = Object.entries(last.value.pools).map(([name, { reason: _, ...flags }]) => [
    name,
    flags,
  ]);
  // Ignore a failure, because the next agent writes the file again.
  writeAgentFile(files, root, {
    ...last.value,
    ...(last.value.pinned && { pinned: [] }),
    reasons: [stoppedReason],
    pools: Object.fromEntries(pools),
  });
}

const heartbeatSeconds = 10;
/**
 * The agent writes agent.json at least this many times in half of the hold-down. Plugins stop allocating after that
 * long without a write.
 */
const writesPerHalfHoldDown = 4;

/** The readiness of an agent that starts. `ownFile` is what this member's previous agent wrote in this boot. */
function initialReadiness(ownFile: ReturnType<typeof readLastAgentFile>): Readiness {
  return {
    ready: false,
    confirmed: false,
    reasons: [startingReason],
    pools: onDemandPools(ownFile?.pools),
    ...(ownFile?.pinned && { pinned: ownFile.pinned }),
  };
}

/** The time between heartbeats. A short hold-down shortens it, so that several heartbeats fit in its first half. */
function heartbeatPeriodSeconds(forgetRestMs: number): number {
  const maxSeconds = forgetRestMs / 2000 / writesPerHalfHoldDown;
  return forgetRestMs === 0 ? heartbeatSeconds : Math.min(heartbeatSeconds, maxSeconds);
}

/**
 * Creates the writer of agent.json, and writes the file as not ready. The writer calls `onSuspended` if the agent was
 * suspended for over half of the hold-down, because other members may have its blocks by then.
 */
export function createHeartbeat(
  files: Files,
  root: string,
  identity: HeartbeatIdentity,
  uptimeSeconds: () => number,
  onSuspended: () => void = () => {},
): Heartbeat {
  const last = readLastAgentFile(files, root, identity.bootId);
  const ownFile = last?.member === identity.member ? last : undefined;
  let readiness = initialReadiness(ownFile);
  // Keep the previous agent's readiness, so that a restart does not mark a working node as not ready.
  let wasReady = ownFile?.wasReady ?? false;
  let limit = inheritedTimeLimit(last);
  let writtenAt = Number.NEGATIVE_INFINITY;
  /** The time of the last attempt to write agent.json. Even a failed write shows that the agent was not suspended. */
  let triedAt = Number.NEGATIVE_INFINITY;
  const { forgetRestMs } = identity;
  const periodSeconds = heartbeatPeriodSeconds(forgetRestMs);
  const place = runPlace(root, identity.bootId);
  const checkWritable = throttleWriteCheck(() => place && tryWriting(files, place), periodSeconds);
  let failure: FileError;

  function write(): void {
    wasReady ||= readiness.ready;
    const now = uptimeSeconds();
    const wasSuspended = triedAt > 0 && forgetRestMs > 0 && now - triedAt > forgetRestMs / 2000;
    triedAt = now;
    if (wasSuspended) {
      onSuspended();
      readiness = { ...readiness, confirmed: false };
    }
    const { ready, confirmed, reasons, pools, pinned, isOnPins } = readiness;
    if (confirmed) limit = { confirmedSeconds: now };
    else if (readiness.offlineUntilMs !== undefined)
      limit = offlineLimit(Math.min(readiness.offlineUntilMs - Date.now(), forgetRestMs / 2), now);
    limit = withQuorumDeadline(limit, readiness, forgetRestMs, now);
    const pinFields = { ...(pinned && { pinned }), ...(isOnPins && { isOffline: true }) };
    const state = { ready, wasReady, reasons, pools, ...pinFields };
    const timeFields = { uptimeSeconds: now, ...limit };
    const writeError = writeAgentFile(files, root, { ...identity, ...state, ...timeFields });
    if (writeError === undefined) writtenAt = now;
    failure = writeError ?? checkWritable(now);
  }
  write();
  return {
    set(next) {
      if (readinessText(next) === readinessText(readiness)) return;
      readiness = next;
      write();
    },
    beat() {
      const isMissing = files.lstat(agentPath(root)) === 'ENOENT';
      if (isMissing || uptimeSeconds() - writtenAt >= writeIntervalSeconds(limit, periodSeconds))
        write();
    },
    stop(why) {
      readiness = { ...readiness, ready: false, reasons: [why ?? stoppedReason] };
      write();
    },
    hasExpired: (block) =>
      !readiness.confirmed &&
      !readiness.pinned?.some((each) => block === undefined || each === block) &&
      isLimitExpired({ forgetRestMs, ...limit }, uptimeSeconds()),
    get failure() {
      return failure;
    },
  };
}

/**
 * Limits how often the run directory is tested for writing. A test takes about twenty file operations, and a joining
 * node's status changes many times a second. A success is reused for half a heartbeat; a failure is never reused.
 */
function throttleWriteCheck(
  run: () => FileError,
  periodSeconds: number,
): (now: number) => FileError {
  let lastSuccessSeconds = Number.NEGATIVE_INFINITY;
  return (now) => {
    if (now - lastSuccessSeconds < periodSeconds / 2) return undefined;
    const error = run();
    if (error === undefined) lastSuccessSeconds = now;
    return error;
  };
}

/** The fields from which plugins work out how long they may allocate. */
type AllocationTimeLimit = Pick<AgentFile, 'confirmedSeconds'> &
  Partial<Pick<AgentFile, 'forgetRestMs' | 'isOffline' | 'quorumDeadline'>>;

function isLimitExpired(
  { confirmedSeconds, forgetRestMs = 0 }: AllocationTimeLimit,
  nowSeconds: number,
): boolean {
  return forgetRestMs > 0 && (nowSeconds - confirmedSeconds) * 1000 > forgetRestMs / 2;
}

function readinessText(readiness: Readiness): string {
  return JSON.stringify({ ...readiness, leftMs: readiness.leftMs !== undefined });
}

/**
 * Returns the interval between writes of agent.json, in seconds. The interval shrinks when plugins would soon have to
 * stop allocating for lack of a quorum.
 */
function writeIntervalSeconds(
  { quorumDeadline, forgetRestMs = 0 }: AllocationTimeLimit,
  periodSeconds: number,
): number {
  if (quorumDeadline !== 'ahead') return periodSeconds;
  return Math.min(periodSeconds, forgetRestMs / 2000 / writesPerHalfHoldDown);
}

/**
 * The minimum time that agent.json lets plugins allocate, so that the deadline cannot pass between two writes. A
 * running agent stops plugins on time by itself, and the deadline matters only if it dies.
 */
const minAllocationWindowMs = 4_000;

/**
 * Shortens the plugins' time limit, so that they stop allocating when the node has had no quorum for too long. The
 * result uses fields of agent.json that plugins of every version obey.
 */
function withQuorumDeadline(
  limit: AllocationTimeLimit,
  readiness: Readiness,
  holdDownMs: number,
  nowSeconds: number,
): AllocationTimeLimit {
  if (readiness.isIsolated)
    return { confirmedSeconds: 0, forgetRestMs: 1, quorumDeadline: 'passed' };
  const leftMs = readiness.leftMs?.();
  if (leftMs === undefined) return limit;
  const sinceConfirmedMs = (nowSeconds - limit.confirmedSeconds) * 1000;
  const forgetRestMs = 2 * Math.floor(sinceConfirmedMs + Math.max(leftMs, minAllocationWindowMs));
  const isDeadlineSooner =
    forgetRestMs < ((limit.forgetRestMs ?? holdDownMs) || Number.POSITIVE_INFINITY);
  return isDeadlineSooner ? { ...limit, forgetRestMs, quorumDeadline: 'ahead' } : limit;
}

/** Lets plugins allocate for `leftMs` more. A `forgetRestMs` of 0 would mean no limit. */
function offlineLimit(leftMs: number, nowSeconds: number): AllocationTimeLimit {
  if (leftMs < 1) return { confirmedSeconds: 0, forgetRestMs: 1, isOffline: true };
  return { confirmedSeconds: nowSeconds, forgetRestMs: 2 * Math.floor(leftMs), isOffline: true };
}

/** The file that the previous agent left, if it ran on this boot. */
function readLastAgentFile(files: Files, root: string, bootId: string): AgentFile | undefined {
  const read = readAgentFile(files, root);
  if (typeof read === 'string' || !read.ok) return undefined;
  return read.value.bootId === bootId ? read.value : undefined;
}

/**
 * Reduces the pool entries of the previous agent.json to the flag `isOnDemand`, which says that it is normal to have no
 * block of a pool. A node without such a block then stays ready after a restart.
 */
function onDemandPools(pools: AgentFile['pools'] = {}): AgentFile['pools'] {
  const names = Object.keys(pools).filter((name) => pools[name]?.isOnDemand);
  return Object.fromEntries(names.map((name) => [name, { isOnDemand: true }]));
}

/**
 * Returns the time limit on allocation that the previous agent gave plugins. A restart does not prove that the node
 * still owns its blocks, so that limit still applies, even if the previous agent was another member.
 */
function inheritedTimeLimit(last: AgentFile | undefined): AllocationTimeLimit {
  if (last === undefined) return { confirmedSeconds: 0 };
  const { confirmedSeconds, forgetRestMs, isOffline, quorumDeadline } = last;
  const offlineFields = isOffline === true ? { forgetRestMs, isOffline } : {};
  const deadlineFields = quorumDeadline === undefined ? {} : { forgetRestMs, quorumDeadline };
  return { confirmedSeconds, ...offlineFields, ...deadlineFields };
}
