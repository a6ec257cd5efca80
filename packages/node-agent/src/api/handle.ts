/** The part of an agent that the local API shows. */
import type { Agent } from '../agent/index.ts';

/** A running agent without what only the program that embeds it may use. */
export type AgentHandle = Omit<
  Agent,
  | 'member'
  | 'network'
  | 'listening'
  | 'counts'
  | 'takeAdds'
  | 'podUse'
  | 'untilReady'
  | 'allocate'
  | 'release'
  | 'stop'
  | typeof Symbol.asyncDispose
>;

/** Where the API of an agent listens. */
export function apiSocketPath(runDir: string): string {
  return `${runDir}/api.sock`;
}

/** Where the API tells what happens as it happens: server-sent events, after the entry that `after` names. */
export const streamPath = '/v1/events/stream';
