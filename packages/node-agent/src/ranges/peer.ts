/** Decides whether a peer may use its ranges, and waits until it may. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Piece } from '@hedgerow/core/internal/cluster';
import { RangeAttempt } from '@hedgerow/core/internal/ranges';
import { refuseAborted, refusePeerRemoved } from '../library/errors.ts';
import type { RunningMember } from '../library/runningMember.ts';
import type { Feature } from '../member/feature.ts';
import { nameOrId } from '../support/text.ts';
import { transferTimeoutMs } from './incomingTransfers.ts';
import type { OwnRanges } from './ownRanges.ts';

/** The running feature of a peer. */
export interface RangesFeature extends Feature {
  readonly ownRanges: OwnRanges;
}

/** What the methods of `Ranges` share. */
export interface Peer extends RunningMember {
  readonly ranges: OwnRanges;
}

/** Finds the ranges of a member that runs `ranges()`. */
export function peerOf(running: RunningMember): Peer {
  const ranges = running.parts.features.find(
    (each): each is RangesFeature => 'ownRanges' in each,
  )?.ownRanges;
  if (ranges === undefined) throw new Error('a peer started without ranges');
  return { ...running, ranges, nextChange: () => nextStep({ ranges }) };
}

/** The limits of a wait for other peers. */
export interface WaitOptions {
  readonly waitMs: number;
  readonly signal?: AbortSignal | undefined;
}

/** Code: `stopped`. */
export function checkPeerOpen({ ranges }: Peer): Result<void> {
  if (!ranges.isClosing && !ranges.node.shell.isStopped) return ok(undefined);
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
  if (!quarantined) return ok(undefined);
  // A refused `openRanges` returns no handle that could tell the id.
  const causes = alarms.map(({ message }) => `${message}. `).join('');
  return refuse('quarantined', `${causes}This peer's id is ${agent.member}.`);
}

/** Returns the stored ranges if the program may use them all. Codes: `not-ready`, and those of `checkActiveMember`. */
export function usableRanges(peer: Peer): Result<readonly Piece[]> {
  const memberCheck = checkActiveMember(peer);
  if (!memberCheck.ok) return memberCheck;
  const { ranges } = peer;
  return ranges.areUsable(ranges.stored) ? ok(ranges.stored) : refuseNotReady(peer);
}

/**
 * Calls `attempt` whenever the reducer has run, until it has an outcome. Codes: its own, `aborted`, `not-ready`, and those
 * of `checkActiveMember`.
 */
export async function waitFor<T>(
  peer: Peer,
  { waitMs, signal }: WaitOptions,
  attempt: () => Result<T> | undefined,
): Promise<Result<T>> {
  const deadline = performance.now() + waitMs;
  for (;;) {
    const memberCheck = checkActiveMember(peer);
    if (!memberCheck.ok) return memberCheck;
    if (signal?.aborted) return refuseAborted();
    const outcome = attempt();
    if (outcome !== undefined) return outcome;
    if (performance.now() >= deadline) return refuseNotReady(peer);
    await nextStep(peer);
  }
}

/** Stops the peer, once it has acknowledged the space that is on its way to it. */
export async function closePeer(peer: Peer): Promise<void> {
  const { agent, ranges } = peer;
  ranges.isClosing = true;
  const mayStop = (): boolean => ranges.transfers.areComplete || ranges.node.shell.isStopped;
  if (!mayStop()) await stepsUntil(peer, mayStop, transferTimeoutMs);
  return agent.stop();
}

/** Checks `isDone` whenever the reducer has run. Resolves to false if the time is up first. */
export async function stepsUntil(
  peer: Peer,
  isDone: () => boolean,
  timeoutMs: number,
): Promise<boolean> {
  const deadline = performance.now() + timeoutMs;
  while (!isDone()) {
    if (performance.now() >= deadline) return false;
    await nextStep(peer);
  }
  return true;
}

/** Resolves once the reducer has run, or when a request must be repeated. */
function nextStep({ ranges }: Pick<Peer, 'ranges'>): Promise<void> {
  return nextCallOf(ranges.waiters);
}

/** Like `nextStep`, but skips the steps that add no entry to the replicated set. */
export function nextEntry({ ranges }: Peer): Promise<void> {
  return nextCallOf(ranges.listeners);
}

function nextCallOf(callbacks: Set<() => void>): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(wake, RangeAttempt.repeatMs);
    function wake(): void {
      clearTimeout(timer);
      callbacks.delete(wake);
      resolve();
    }
    callbacks.add(wake);
  });
}

function refuseNotReady({ agent, ranges }: Peer): Result<never> {
  if (ranges.settleFailure !== undefined) return { ok: false, error: ranges.settleFailure };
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
