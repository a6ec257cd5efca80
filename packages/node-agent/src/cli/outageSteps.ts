/**
 * The steps that `status` and `doctor` print while hosts do not answer. The agent's recovery plan proposes a removal
 * only after minutes, and knows nothing of this host's key file, so the command line chooses the command itself.
 */
import { callAgent } from '../api/index.ts';
import type { RecoveryStatus, Status } from '../contract/status.ts';
import { isUnanswered } from '../support/outage.ts';
import { listed, printable } from '../support/text.ts';
import type { Caller } from './commands/types.ts';
import { forceCommand, keyLost, storedKeyPath } from './forgetAdvice.ts';
import { mostHosts, removalsOf, wordFor } from './removals.ts';
import type { Roster } from './roster.ts';

/** The recovery steps that only concern hosts that do not answer. */
export const outageActions: ReadonlySet<string> = new Set([
  'check-others',
  'reconnect',
  'forget',
  'force-forget',
]);

/**
 * Returns the steps to print. If missing hosts are the only fault, those are two: start them, or remove them. With
 * `isVerbose`, or if several hosts need a force-forget, the agent's whole plan stays, and gains the removal if it has none.
 */
export async function stepsToShow(
  caller: Caller,
  status: Status,
  isVerbose = false,
): Promise<readonly RecoveryStatus[]> {
  const { recovery: plan = [] } = status;
  const roster = await outageRoster(caller.config.run, status);
  if (roster === undefined) return plan;
  const removal = await removalStep(caller, roster);
  if (removal === undefined) return plan;
  const start = startStep(roster);
  // A host that misses several others is likely to be the one that is cut off, so it needs the plan's checks.
  const needsChecks = removal.action === 'force-forget' && removal.members.length > 1;
  if (needsChecks && plan.length === 0) return [start];
  // The plan can remove more than the hosts that do not answer, such as a forgotten one that still owns addresses.
  const isCovered = plan.every(({ members }) =>
    members.every((id) => removal.members.includes(id)),
  );
  if (plan.length === 0 || (isCovered && !isVerbose && !needsChecks)) return [start, removal];
  return plan.some(({ commands }) => commands.length > 0) ? plan : [...plan, removal];
}

/** The members, and those that do not answer. Undefined if all answer, or if this host has another fault. */
async function outageRoster(runDir: string, status: Status): Promise<Roster | undefined> {
  const { alarms, waiting, recovery = [] } = status;
  const failed = waiting.filter(({ code }) => code === 'connection');
  if (alarms.length > 0 || failed.length === 0 || !failed.every(isUnanswered)) return undefined;
  if (!recovery.every(({ action }) => outageActions.has(action))) return undefined;
  const all = await callAgent(runDir, 'GET /v1/members');
  if (!all.ok) return undefined;
  const members = printable(all.value).filter(({ isGone }) => !isGone);
  const targets = new Set(failed.map(({ args }) => args?.['target']));
  const unreachable = members.filter(({ member }) => targets.has(member));
  if (unreachable.length === 0 || unreachable.length > mostHosts) return undefined;
  return { status, members, unreachable };
}

function hostsOf({ members, unreachable }: Roster): string {
  return listed(unreachable.map(({ member }) => wordFor(members, member)));
}

function startStep(roster: Roster): RecoveryStatus {
  return {
    action: 'reconnect',
    members: roster.unreachable.map(({ member }) => member),
    summary: `Start ${hostsOf(roster)}, or repair the network. The hosts then reconnect automatically.`,
    commands: [],
  };
}

/** The step that removes the missing hosts. Undefined unless one kind of `forget` removes exactly those. */
async function removalStep(caller: Caller, roster: Roster): Promise<RecoveryStatus | undefined> {
  const { members, unreachable } = roster;
  const { plain, forced, operator } = await removalsOf(caller.config.run, roster);
  const ids = unreachable.map(({ member }) => member);
  const isOne = ids.length === 1;
  const subject = isOne ? hostsOf(roster) : 'a host';
  const risk = `If ${subject} still runs, two containers can get the same address.`;
  if (plain.length === ids.length) {
    const place =
      operator === undefined ? '' : ` Run this on ${wordFor(members, operator.member)}.`;
    return {
      action: 'forget',
      members: ids,
      summary: `Only if ${subject} is permanently off, remove it.${place}`,
      risk: `${risk} Power it off first.`,
      commands: plain,
    };
  }
  if (plain.length > 0 || forced.length !== ids.length) return undefined;
  const isKeyStored = (await storedKeyPath(caller)) !== undefined;
  const condition = isOne
    ? `Only if ${subject} is permanently off, remove it.`
    : `Only if all of ${listed(forced, mostHosts)} are permanently off, remove them together.`;
  const key = isKeyStored ? '' : ' FILE is your saved copy of authority.key, from the first host.';
  const withoutKey = isOne && !isKeyStored ? ` ${keyLost()}` : '';
  return {
    action: 'force-forget',
    members: ids,
    summary: `${condition}${key}${withoutKey}`,
    risk: `This cannot be undone. ${risk} Check on that machine, because this host may be the one that is cut off.`,
    commands: [forceCommand(forced, isKeyStored)],
  };
}
