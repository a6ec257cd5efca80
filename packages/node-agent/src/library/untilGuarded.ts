/**
 * Waits until a new replica and its peers have guardians. A replica gets its vote independently of its guardians, and
 * one that is lost without guardians can only be removed by force.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { minMembersForGuardians } from '@hedgerow/core/internal/cluster';
import type { Agent } from '../contract/agent.ts';
import type { Log } from '../contract/log.ts';
import type { MemberReport } from '../contract/members.ts';
import { warnProgram } from '../support/warnProgram.ts';

type AgentReports = Pick<Agent, 'member' | 'members' | 'status'>;
/** Resolves when the guardians should be checked again. */
type Pause = () => Promise<void>;

/** The longest wait, in milliseconds. Names need no guardians, so a replica that cannot get any still opens. */
const guardiansTimeoutMs = 15_000;
/** The longest wait of a peer of `openRanges` for its own guardians, while enough peers seem to run. Milliseconds. */
const ownGuardiansTimeoutMs = 120_000;
const pollIntervalMs = 50;

/** Returns once this member and all connected ones have guardians, the signal aborts, or the time is up. */
export function waitForGuardians(
  agent: AgentReports,
  signal: AbortSignal | undefined,
  log?: Log,
  pause: Pause = () => sleep(pollIntervalMs),
): Promise<void> {
  const hasNameLog = agent.status().sharedNames !== undefined;
  return hasNameLog ? waitAsReplica(agent, signal, pause) : waitAsPeer(agent, signal, pause, log);
}

function waitAsReplica(
  agent: AgentReports,
  signal: AbortSignal | undefined,
  pause: Pause,
): Promise<void> {
  return waitUntil(signal, pause, (waitedMs) => {
    const { voters = [] } = agent.status().sharedNames ?? {};
    if (voters.length < minMembersForGuardians || waitedMs >= guardiansTimeoutMs) return true;
    return connectedWithoutGuardians(currentMembers(agent)).length === 0;
  });
}

/** Counts all peers that have started, because a new peer may have its range before it has connected to a second one. */
async function waitAsPeer(
  agent: AgentReports,
  signal: AbortSignal | undefined,
  pause: Pause,
  log: Log | undefined,
): Promise<void> {
  let isUnguarded = false;
  await waitUntil(signal, pause, (waitedMs) => {
    const current = currentMembers(agent);
    const started = current.filter(({ name }) => name !== '');
    const lacking =
      started.length < minMembersForGuardians ? [] : connectedWithoutGuardians(current);
    isUnguarded = lacking.includes(agent.member);
    // In a larger cluster, a quorum runs: otherwise no peer could have granted a range.
    const doEnoughRun =
      started.length > minMembersForGuardians || started.every(({ connected }) => connected);
    const timeoutMs = isUnguarded && doEnoughRun ? ownGuardiansTimeoutMs : guardiansTimeoutMs;
    return lacking.length === 0 || waitedMs >= timeoutMs;
  });
  if (isUnguarded && !signal?.aborted)
    warnProgram(
      log,
      'HEDGEROW_UNGUARDED',
      'openRanges: this peer has no guardians, because it reaches fewer than two others. If it is lost before it does, remove() needs `force`. Start the other peers, or repair the network to them.',
    );
}

async function waitUntil(
  signal: AbortSignal | undefined,
  pause: Pause,
  isDone: (waitedMs: number) => boolean,
): Promise<void> {
  const startedAtMs = performance.now();
  while (!isDone(performance.now() - startedAtMs) && !signal?.aborted) await pause();
}

function currentMembers(agent: AgentReports): readonly MemberReport[] {
  return agent.members().filter(({ isGone }) => !isGone);
}

/** The ids of this member and the connected ones, as far as they have too few guardians that are still members. */
function connectedWithoutGuardians(current: readonly MemberReport[]): readonly string[] {
  const currentIds = new Set(current.map(({ member }) => member));
  return current
    .filter(({ connected, guardians }) => {
      const remaining = guardians?.members.filter((member) => currentIds.has(member)) ?? [];
      return connected && remaining.length < minMembersForGuardians;
    })
    .map(({ member }) => member);
}
