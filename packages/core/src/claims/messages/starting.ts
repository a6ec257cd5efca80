/**
 * Tells a starting agent from a stopped one. The agent needs seconds to write its first heartbeat, so the service manager copies
 * `/proc/uptime` to `RUN_DIRECTORY.starting` before it starts the agent.
 */
import type { Host } from './host.ts';

/** How long callers wait for an agent that is starting, in milliseconds. */
export const startWaitMs = 30_000;

/** True for `startWaitMs` after the service manager has started the agent of this run directory. */
export function wasJustStarted(host: Pick<Host, 'files' | 'uptimeSeconds'>, root: string): boolean {
  const read = host.files.readText(`${root}.starting`, 64);
  if (typeof read === 'string') return false;
  const seconds = host.uptimeSeconds() - Number.parseFloat(read.text);
  return seconds >= -1 && seconds * 1000 < startWaitMs;
}
