/**
 * Waits until a new replica and its peers have guardians. A replica gets its vote independently of its guardians, and
 * one that is lost without guardians can only be removed by force.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { minMembersForGuardians } from '@hedgerow/core/internal/recovery';
import type { Agent } from '../contract/agent.ts';

type AgentReports = Pick<Agent, 'members' | 'status'>;

/** The longest wait, in milliseconds. Names need no guardians, so a replica that cannot get any still opens. */
const guardiansTimeoutMs = 15_000;
const pollIntervalMs = 25;

/** Returns once `hasGuardians` holds, the signal aborts, or `guardiansTimeoutMs` have passed. */
export async function waitForGuardians(
  agent: AgentReports,
  signal: AbortSignal | undefined,
): Promise<void> {
  const deadline = performance.now() + guardiansTimeoutMs;
  while (!hasGuardians(agent) && !signal?.aborted && performance.now() < deadline)
    await sleep(pollIntervalMs);
}

/** True if this replica and all connected ones have guardians, or if the cluster is too small for that. */
function hasGuardians(agent: AgentReports): boolean {
  const current = agent.members().filter(({ isGone }) => !isGone);
  const runningMembers =
    agent.status().sharedNames?.voters ?? current.filter(({ connected }) => connected);
  if (runningMembers.length < minMembersForGuardians) return true;
  const currentIds = new Set(current.map(({ member }) => member));
  return current
    .filter(({ connected }) => connected)
    .every(({ guardians }) => {
      const remaining = guardians?.members.filter((member) => currentIds.has(member)) ?? [];
      return remaining.length >= minMembersForGuardians;
    });
}
