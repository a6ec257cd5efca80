/** Finds the member that a program wants to remove, and waits for its removal. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result, refuse } from '@hedgerow/core';
import { lostMemberNamed, resolveMemberName } from '@hedgerow/core/internal/membership';
import type { Agent } from '../contract/agent.ts';
import type { ForgetReport } from '../contract/departures.ts';
import { refuseAborted } from './errors.ts';

/**
 * The longest wait for a replica's removal, in milliseconds. It must exceed three heartbeat intervals, because a
 * replica that lost power counts as running for that long.
 */
const removalTimeoutMs = 300_000;
const pollIntervalMs = 100;

/** Advances a removal. Returns what the removal waits for, or undefined once it is complete. */
export type AdvanceRemoval = () => Promise<Result<string | undefined>>;

/** Finds a lost replica. Its successor may already have its name, so a shared name means the only unreachable member. */
export async function findLostReplica(
  agent: Agent,
  replica: string,
  signal: AbortSignal | undefined,
): Promise<Result<ForgetReport>> {
  const deadline = performance.now() + removalTimeoutMs;
  for (;;) {
    const found = agent.aboutForget(replica);
    if (found.ok || found.error.code !== 'ambiguous') return found;
    const unreachable = unreachableIdsByName(agent, replica);
    const lost = lostMemberNamed(replica, agent.members(), (id) => unreachable.includes(id));
    if (lost === undefined || performance.now() > deadline)
      return refuseAmbiguous(agent, replica, found.error.message);
    // After a power cut, the lost member seems connected for a while, and the unreachable one may be its successor.
    if (await doConnectedAnswer(agent, replica)) return agent.aboutForget(lost);
    await sleep(pollIntervalMs);
    if (signal?.aborted) return refuseAborted();
  }
}

async function doConnectedAnswer(agent: Agent, name: string): Promise<boolean> {
  const connected = agent.status().peers.filter((each) => each.name === name && each.connected);
  const answers = await Promise.all(connected.map(({ member }) => agent.askNode(member)));
  return answers.every((answer) => answer !== undefined);
}

function unreachableIdsByName(agent: Agent, name: string): readonly string[] {
  return agent
    .status()
    .peers.filter((each) => each.name === name && !each.connected && !each.apart && !each.gone)
    .map(({ member }) => member);
}

/** Adds the ids of the unreachable members with this name to `message`. */
export function refuseAmbiguous(agent: Agent, name: string, message: string): Result<never> {
  // Do not point to an unreachable replacement: the caller may be repeating the removal of its predecessor.
  const isReused = resolveMemberName(name, agent.members()).kind === 'reused';
  const ids = isReused ? '' : unreachableIdsByName(agent, name).join(', ');
  return refuse('ambiguous', ids === '' ? message : `${message} Unreachable: ${ids}.`);
}

/** Repeats `step` until the removal is complete. Codes: its own, and `unconfirmed`. */
export async function waitUntilRemoved(
  replica: string,
  signal: AbortSignal | undefined,
  step: AdvanceRemoval,
  pause: () => Promise<void> = () => sleep(pollIntervalMs),
): Promise<Result<void>> {
  const deadline = performance.now() + removalTimeoutMs;
  for (;;) {
    const waiting = await step();
    if (!waiting.ok) return waiting;
    if (waiting.value === undefined) return ok(undefined);
    await pause();
    if (signal?.aborted || performance.now() > deadline)
      return refuse(
        'unconfirmed',
        `The removal of ${replica} has not finished, and may still take effect. Repeat the call. Last state: ${waiting.value}`,
      );
  }
}
