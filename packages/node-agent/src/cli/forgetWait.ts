/** Lets `forget` wait after a power cut, until the guardians no longer count the member as running. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result } from '@hedgerow/core';
import { callAgent } from '../api/index.ts';
import type { ForgetReport } from '../contract/departures.ts';
import { nameOrId, roundedDurationText } from '../support/text.ts';
import { waitFor } from './agentCalls.ts';
import type { CommandContext } from './commands/types.ts';
import { readRoster } from './roster.ts';

/** Waits until the member to be forgotten no longer counts as running, or is in contact again, and returns its latest report. */
export async function waitForContactExpiry(
  context: CommandContext,
  first: ForgetReport,
): Promise<Result<ForgetReport>> {
  const { config } = context;
  let leftMs = msUntilContactExpires(first);
  if (!mayWait(context) || leftMs === 0 || (await isAnswering(config.run, first))) return ok(first);
  announceWait(context, first, leftMs);
  const isWaitOver = (report: ForgetReport): boolean => {
    const previousLeftMs = leftMs;
    leftMs = msUntilContactExpires(report);
    return leftMs === 0 || leftMs > previousLeftMs;
  };
  const { member } = first;
  return waitFor(() => callAgent(config.run, 'GET /v1/forget', { member }), isWaitOver, leftMs);
}

/** The longest pause before a refused `forget` is ordered again, in milliseconds. */
const maxRetryDelayMs = 5_000;

/**
 * Orders a `forget` again while guardians refuse it because of their own recent contact, and returns its last report.
 * This host cannot predict that refusal: it may have just started, or have seen its own connection end, as when a new
 * machine at the member's address resets it.
 */
export async function repeatWhileInContact(
  context: CommandContext,
  first: ForgetReport,
  orderAgain: () => Promise<Result<ForgetReport>>,
): Promise<Result<ForgetReport>> {
  const { contactEndsWithinMs: waitMs } = first;
  if (waitMs === undefined || !mayWait(context)) return ok(first);
  announceWait(context, first, waitMs);
  const deadlineMs = performance.now() + waitMs;
  for (;;) {
    await sleep(Math.min(maxRetryDelayMs, waitMs / 4));
    const isLast = performance.now() >= deadlineMs;
    const report = await orderAgain();
    if (isLast || !report.ok || report.value.contactEndsWithinMs === undefined) return report;
  }
}

/**
 * A non-interactive `forget` waits only with `--wait`, because the refusal is the only warning to a script that the
 * member may merely be cut off.
 */
function mayWait({ command, io }: CommandContext): boolean {
  const { wait, yes } = command.opts<{ wait?: boolean; yes?: boolean }>();
  return wait === true || (!yes && io.ask !== undefined);
}

function announceWait({ io }: CommandContext, report: ForgetReport, leftMs: number): void {
  io.err(
    `waiting: ${nameOrId(report)} has only just stopped answering, and counts as running for up to ${roundedDurationText(leftMs)} more. Check meanwhile that it is off.`,
  );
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
