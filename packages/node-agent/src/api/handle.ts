/** Defines the agent's methods that the local API exposes, and the paths that its client and server share. */
import type { Result } from '@hedgerow/core';
import type { Agent } from '../member/index.ts';

/** A running agent, without the methods and fields that are reserved for the program that embeds it. */
export type AgentHandle = Omit<
  Agent,
  | 'member'
  | 'network'
  | 'listening'
  | 'counts'
  | 'takeAdds'
  | 'podUse'
  | 'poolCounts'
  | 'untilReady'
  | 'allocate'
  | 'release'
  | 'stop'
  | typeof Symbol.asyncDispose
> & {
  /** True for a peer of `openRanges`, which refuses the operations on containers and durable names. */
  readonly isPeer?: boolean;
  /** Restarts the node with this override. Only the daemon can do that. */
  confirmDisk?(override: DiskConfirmation): Result<Readonly<Record<string, never>>>;
};

/** The options by which an operator confirms a state directory for one start. */
export type DiskConfirmation = 'adopt' | 'alone';

/** Where the API of an agent listens. */
export function apiSocketPath(runDir: string): string {
  return `${runDir}/api.sock`;
}

/** The path that streams the event log as server-sent events, starting after the entry number `after`. */
export const streamPath = '/v1/events/stream';

/** The path that imports durable allocations. Its requests may be large, and may take minutes. */
export const importPath = '/v1/durable/import';
