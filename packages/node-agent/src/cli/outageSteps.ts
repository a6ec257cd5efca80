/** Asks the agent for what `status`, `doctor` and `up` need to advise on hosts that do not answer. */
import { callAgent } from '../api/index.ts';
import type { RemovalStep } from '../contract/departures.ts';
import type { RecoveryStatus, Status } from '../contract/status.ts';
import {
  adaptStepsToEnv,
  isOutage,
  outageMembersOf,
  outageSteps,
} from '../member/wording/outageSteps.ts';
import { advisedSteps, maxAdvisedHosts, type OutageMembers } from '../member/wording/removals.ts';
import type { CallerContext } from './commands/types.ts';
import { forceForgetKeyPath } from './forgetAdvice.ts';
import { runbookPath } from './manual.ts';

/** Returns the steps of `outageSteps` if missing hosts are the only fault, and otherwise the agent's plan. */
export async function stepsToShow(
  caller: CallerContext,
  status: Status,
  isVerbose = false,
): Promise<readonly RecoveryStatus[]> {
  return adaptStepsToEnv(caller.io.env, await chooseSteps(caller, status, isVerbose), status);
}

async function chooseSteps(
  caller: CallerContext,
  status: Status,
  isVerbose: boolean,
): Promise<readonly RecoveryStatus[]> {
  const { recovery: plan = [] } = status;
  if (!isOutage(status)) return plan;
  const members = await callAgent(caller.config.run, 'GET /v1/members');
  if (!members.ok) return plan;
  const outageMembers = outageMembersOf(status, members.value);
  if (outageMembers === undefined) return plan;
  const removals = await fetchRemovalSteps(caller.config.run, outageMembers);
  const isKeyStored = (await forceForgetKeyPath(caller)) !== undefined;
  return outageSteps(outageMembers, removals, { isKeyStored, isVerbose, locate: runbookPath });
}

/** Asks the agent how each unreachable host can be forgotten. It changes nothing. */
export async function fetchRemovalSteps(
  runDir: string,
  { unreachable }: OutageMembers,
): Promise<readonly RemovalStep[]> {
  if (unreachable.length === 0) return [];
  const lostMemberIds = unreachable.slice(0, maxAdvisedHosts).map(({ member }) => member);
  const plan = await callAgent(runDir, 'POST /v1/forget/plan', { lost: lostMemberIds });
  return plan.ok ? advisedSteps(plan.value) : [];
}
