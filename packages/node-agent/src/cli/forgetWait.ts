/** Lets `forget` wait after a power cut, until the guardians no longer count the member as running. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result } from '@hedgerow/core';
import { callAgent } from '../api/index.ts';
import type { ForgetReport } from '../contract/departures.ts';
import { nameOrId, roundedDurationText } from '../support/text.ts';
import { waitFor } from './agentCalls.ts';
import type { CommandContext } from './commands/types.ts';
import { readRoster } from './roster.ts';

/**
 * Waits until the member to be forgotten no longer counts as running, or is in contact again, and returns its latest
 * report. A non-interactive `forget` waits only with `--wait`, because the refusal is the only warning to a script that
 * the member may merely be cut off.
 */
export async function waitForContactExpiry(
  { config, command, io }: CommandContext,
  first: ForgetReport,
): Promise<Result<ForgetReport>> {
  const { wait, yes } = command.opts<{ wait?: boolean; yes?: boolean }>();
  const mayWait = wait || (!yes && io.ask !== undefined);
  let leftMs = msUntilContactExpires(first);
  if (!mayWait || leftMs === 0 || (await isAnswering(config.run, first))) return ok(first);
  io.err(
    `waiting: ${nameOrId(first)} has only just stopped answering, and counts as running for up to ${roundedDurationText(leftMs)} more. Check meanwhile that it is off.`,
  );
  const isWaitOver = (report: ForgetReport): boolean => {
    const previousLeftMs = leftMs;
    leftMs = msUntilContactExpires(report);
    return leftMs === 0 || leftMs > previousLeftMs;
  };
  const { member } = first;
  return waitFor(() => callAgent(config.run, 'GET /v1/forget', { member }), isWaitOver, leftMs);
}

/** The pause before a refused `forget` is ordered again, in milliseconds. */
const retryDelayMs = 5_000;

/**
 * Pauses, and returns true, if `--wait` should repeat a refused `forget`. An agent that has had no contact with the
 * member since its start cannot tell in advance for how long the guardians count it as running.
 */
export async function waitBeforeRetry(
  { config, command }: CommandContext,
  member: string,
): Promise<boolean> {
  const { wait, unsafe } = command.opts<{ wait?: boolean; unsafe?: boolean }>();
  if (!wait || unsafe) return false;
  const plan = await callAgent(config.run, 'POST /v1/forget/plan', { lost: [member] });
  const step = plan.ok
    ? plan.value.steps.find(({ members }) => members.includes(member))
    : undefined;
  const report = await callAgent(config.run, 'GET /v1/forget', { member });
  if (!step?.waitMs || step.hasFailed || !report.ok) return false;
  if (report.value.lastHeardMs !== null || report.value.hasRestarted) return false;
  await sleep(Math.min(retryDelayMs, step.waitMs));
  return true;
}

function msUntilContactExpires({ preview, isConnected }: ForgetReport): number {
  // Do not wait for a force-forget once the member's connection has timed out, because it asks no guardian.
  const needsForce = preview !== undefined && preview.forceWith.length > 0 && !isConnected;
  // Without guardians, waiting removes no obstacle. The obstacle may be another member that the same command names.
  if (needsForce && (!preview.forceObstacle || !preview.hasGuardians)) return 0;
  return preview?.contactLeftMs ?? 0;
}

/**
 * True if the member answers a request now. An open connection does not prove that, because it outlasts a power cut.
 */
async function isAnswering(
  runDir: string,
  { member, isConnected }: ForgetReport,
): Promise<boolean> {
  if (!isConnected) return false;
  const roster = await readRoster(runDir);
  return !roster.ok || !roster.value.unreachable.some((each) => each.member === member);
}
