/** Decides whether a peer may use its ranges, and waits until it may. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Piece } from '@hedgerow/core/internal/offline';
import type { OwnRanges } from '../../agent/runtime/ownRanges.ts';
import { nameOrId } from '../../support/text.ts';
import { refuseAborted, refusePeerRemoved } from '../errors.ts';
import type { RunningMember } from '../startMember.ts';

/** What the methods of `Ranges` share. */
export interface Peer extends RunningMember {
  readonly ranges: OwnRanges;
}

/** The limits of a wait for other peers. */
export interface WaitOptions {
  readonly waitMs: number;
  readonly signal?: AbortSignal | undefined;
}

const pollIntervalMs = 25;

/** Code: `stopped`. */
export function checkPeerOpen({ ranges }: Peer): Result<void> {
  if (!ranges.node.shell.isStopped) return ok(undefined);
  return refuse(
    'stopped',
    'This peer is closed. Call openRanges with the same `stateDir` to reopen it.',
  );
}

/** Refuses a peer that waiting would not help. Codes: `stopped`, `left`, `quarantined`. */
export function checkActiveMember(peer: Peer): Result<void> {
  const openCheck = checkPeerOpen(peer);
  if (!openCheck.ok) return openCheck;
  const { agent, ranges } = peer;
  const { quarantined } = ranges.node.shell.state;
  const alarms = quarantined ? agent.status().alarms : [];
  const isRemoved = alarms.some(({ code }) => code === 'forgotten' || code === 'revoked');
  if (isRemoved || agent.leaving().state !== 'no') return refusePeerRemoved();
  if (quarantined) return refuse('quarantined', alarms.map(({ message }) => message).join(' '));
  return ok(undefined);
}

/** Returns the stored ranges if the program may use them all. Codes: `not-ready`, and those of `checkActiveMember`. */
export function usableRanges(peer: Peer): Result<readonly Piece[]> {
  const memberCheck = checkActiveMember(peer);
  if (!memberCheck.ok) return memberCheck;
  const { ranges } = peer;
  return ranges.areUsable(ranges.stored) ? ok(ranges.stored) : refuseNotReady(peer);
}

/** Waits until the program may use these blocks. Codes: those of `pollUntil`. */
export function waitUntilUsable(
  peer: Peer,
  blocks: readonly Piece[],
  wait: WaitOptions,
): Promise<Result<void>> {
  return pollUntil(peer, wait, () => (peer.ranges.areUsable(blocks) ? ok(undefined) : undefined));
}

/** Calls `attempt` until it has an outcome. Codes: its own, `aborted`, `not-ready`, and those of `checkActiveMember`. */
export async function pollUntil<T>(
  peer: Peer,
  { waitMs, signal }: WaitOptions,
  attempt: () => Result<T> | Promise<Result<T>> | undefined,
): Promise<Result<T>> {
  const deadline = performance.now() + waitMs;
  for (;;) {
    const memberCheck = checkActiveMember(peer);
    if (!memberCheck.ok) return memberCheck;
    if (signal?.aborted) return refuseAborted();
    const outcome = attempt();
    if (outcome !== undefined) return outcome;
    if (performance.now() >= deadline) return refuseNotReady(peer);
    await sleep(pollIntervalMs);
  }
}

function refuseNotReady({ agent }: Peer): Result<never> {
  const { alarms, waiting, peers } = agent.status();
  const [localProblem] = [...alarms, ...waiting.filter(({ cause }) => cause === 'copied')];
  if (localProblem !== undefined)
    return refuse(localProblem.code === 'storage' ? 'storage' : 'not-ready', localProblem.message);
  const missing = peers.filter(({ connected, apart, gone }) => !connected && !apart && !gone);
  if (missing.length > 0)
    return refuse(
      'not-ready',
      `This peer cannot reach ${missing.map(nameOrId).join(', ')}. Start them or repair the network, and repeat the call.`,
    );
  return refuse(
    'not-ready',
    waiting[0]?.message ?? 'The range was not confirmed in time. Repeat the call.',
  );
}
