/** An operator confirms a checkpoint that this node cannot confirm itself. */

import { ok, type Result, refuse } from '@hedgerow/core';
import { checkpointStatus, isCheckpointRefused } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { CheckpointMethods, CheckpointReport } from '../../contract/checkpoints.ts';
import type { NamedMember } from '../../contract/members.ts';
import { checkOptions, required } from '../../support/options.ts';
import { waitUntil } from '../../support/waitUntil.ts';
import type { Parts } from '../runtime/parts.ts';
import { namedMember } from '../status/peers.ts';
import { type MethodContext, refuseStopped } from './guard.ts';

/** Creates the agent's methods for checkpoints. */
export function checkpointMethods({ parts, stopSignal }: MethodContext): CheckpointMethods {
  return {
    takeCheckpoint: (id) => takeCheckpoint(parts, id, stopSignal),
  };
}

/**
 * How long to wait for the node to adopt a checkpoint, and how often to check. The node adopts it once it is stored and
 * no register write is in flight.
 */
const [adoptTimeoutMs, pollIntervalMs] = [5_000, 50];

/** See `Agent.takeCheckpoint`. */
async function takeCheckpoint(
  parts: Parts,
  id: string,
  stopSignal: AbortSignal,
): Promise<Result<CheckpointReport>> {
  if (stopSignal.aborted) return refuseStopped();
  const checked = checkId(id);
  if (!checked.ok) return checked;
  const before = checkpointReport(parts);
  if (before.id === id) return ok(before);
  if (before.offered?.id !== id) {
    const isRefused = isCheckpointRefused({ state: parts.shell.state, env: parts.env }, id);
    return isRefused ? refuseForgottenCheckpoint() : refuseNotOffered(before);
  }
  parts.shell.dispatch({ type: 'takeCheckpoint', id });
  const isTaken = (): boolean => checkpointReport(parts).id !== before.id;
  await waitUntil(() => stopSignal.aborted || isTaken(), {
    timeoutMs: adoptTimeoutMs,
    intervalMs: pollIntervalMs,
  });
  if (stopSignal.aborted) return refuseStopped();
  if (isTaken()) return ok(checkpointReport(parts));
  return refuse(
    'not-taken',
    'This host has not taken the checkpoint yet: its database cannot be written, or a change of what it owns waits for its guardians. ' +
      'Check "hedgerow status" and the log, then repeat this command.',
  );
}

function checkId(id: string): Result<unknown> {
  const checked = checkOptions({ id }, { id: required.string });
  if (!checked.ok || /^[0-9a-f]{64}$/.test(id)) return checked;
  return refuse(
    'bad-option',
    'A checkpoint id has 64 lower-case hexadecimal digits, and cannot be shortened. Copy it from "hedgerow status" on a host that you trust. Nothing was changed.',
  );
}

function refuseForgottenCheckpoint(): Result<never> {
  return refuse(
    'not-offered',
    'This checkpoint comes from a force-forgotten machine, so taking it could duplicate addresses. Power that machine off, then check "hedgerow status". Nothing was changed.',
  );
}

function refuseNotOffered({ offered }: CheckpointReport): Result<never> {
  const why =
    offered === undefined
      ? 'No connected host offers this host a checkpoint that it lacks. If it is behind, start its agent with `peers` and the address of a current host'
      : `This host is offered another checkpoint, of generation ${offered.generation}. The cluster may have moved on: read the id again from "hedgerow status" on a host that you trust`;
  return refuse('not-offered', `${why}. Nothing was changed.`);
}

/** Builds the checkpoint report. The agent does that only on request, because it takes a pass over all members. */
export function checkpointReport({ shell, env }: Pick<Parts, 'shell' | 'env'>): CheckpointReport {
  const { id, offered, ...counts } = checkpointStatus(shell.state, env);
  const withNames = (members: readonly MemberId[]): readonly NamedMember[] =>
    members.map((member) => namedMember(env, member));
  return {
    ...counts,
    ...(id === '' ? {} : { id }),
    ...(offered && { offered: { ...offered, members: withNames(offered.members) } }),
  };
}
