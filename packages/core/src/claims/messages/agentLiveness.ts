/**
 * Checks that the agent has confirmed its blocks recently. After half the hold-down without confirmation, the node
 * stops allocating: it may have been forgotten, and other nodes reuse its blocks when the hold-down ends.
 */
import { type Prefix, parsePrefix } from '../../address/index.ts';
import { ok, type Result } from '../../result.ts';
import type { AgentFile } from './agentFile.ts';
import { type Host, type HostRefusal, refuseHost } from './host.ts';

/** The agent writes a heartbeat every few seconds. After this much silence it counts as stopped. */
const maxSilenceSeconds = 15;

type Clock = Pick<Host, 'bootId' | 'uptimeSeconds'>;

/**
 * True if the agent has recently updated its timestamp in the run directory. That does not imply that this node may
 * allocate, which `checkHeard` decides.
 */
export function isRunning(clock: Clock, agent: AgentFile | undefined): boolean {
  const ageSeconds = silentSeconds(clock, agent);
  return ageSeconds !== undefined && ageSeconds <= maxSilenceSeconds;
}

/**
 * Seconds since the agent's last heartbeat, or since it last confirmed its blocks. Undefined if it has not run on this
 * boot. A time in the future must come from another boot, even if the boot id matches.
 */
function silentSeconds(
  clock: Clock,
  agent: AgentFile | undefined,
  since: 'uptimeSeconds' | 'confirmedSeconds' = 'uptimeSeconds',
): number | undefined {
  if (agent === undefined || agent.bootId !== clock.bootId()) return undefined;
  const seconds = clock.uptimeSeconds() - agent[since];
  return seconds < -1 ? undefined : Math.max(0, seconds);
}

/** Refuses allocation if this node's blocks may now belong to other nodes. Codes: `not-started`, `silent`. */
export function checkHeard(
  clock: Clock,
  agent: AgentFile | undefined,
): Result<undefined, HostRefusal> {
  const ageSeconds = silentSeconds(clock, agent, 'confirmedSeconds');
  if (agent === undefined || ageSeconds === undefined) return refuseNotStarted();
  if (agent.forgetRestMs === 0 || ageSeconds * 1000 <= agent.forgetRestMs / 2) return ok(undefined);
  const reason = 'the blocks of this host may have been reclaimed by other hosts';
  if (agent.quorumDeadline === 'passed') {
    const message = 'this host has stopped allocating: it has had no quorum for too long';
    return refuseHost('silent', message, [reason, ...agent.reasons].join('; '));
  }
  if (!isRunning(clock, agent)) {
    const message = `the agent has sent no heartbeat for ${Math.round(ageSeconds)} s`;
    return refuseHost('silent', message, `${reason}: start the agent`);
  }
  const message = 'the agent is starting and has not yet confirmed which blocks this host owns';
  return refuseHost('silent', message, [reason, ...agent.reasons].join('; '));
}

/**
 * Like `checkHeard`, but lets a node with pinned blocks continue after the time limit. It then returns those blocks,
 * which the caller must pass to `attach` as `onlyBlocks`. Undefined means that all open blocks are usable.
 */
export function usableBlocksOf(
  clock: Clock,
  agent: AgentFile | undefined,
): Result<readonly Prefix[] | undefined, HostRefusal> {
  const livenessCheck = checkHeard(clock, agent);
  if (livenessCheck.ok || livenessCheck.error.code !== 'silent') return livenessCheck;
  const pinned = (agent?.pinned ?? []).flatMap((text) => {
    const prefix = parsePrefix(text);
    return prefix.ok ? [prefix.value] : [];
  });
  return pinned.length > 0 ? ok(pinned) : livenessCheck;
}

/** The advice in every refusal for an agent that has not started. The plugin rewords it for a pod. */
export const startAgentAdvice = 'start it with `hedgerow agent`';

/** The refusal for a machine on which no agent has been ready since it booted. */
export function refuseNotStarted(): ReturnType<typeof refuseHost> {
  const message = 'the agent has not run since this machine booted';
  const advice = `${startAgentAdvice}, or wait until it is up`;
  return refuseHost('not-started', message, advice);
}

/** The file by which a member of `openRanges` or `openIpam` marks its run directory. */
export function libraryMarkerPath(root: string): string {
  return `${root}/library`;
}
