/**
 * The steps to show while hosts do not answer. The agent's recovery steps propose a removal only after minutes, so
 * these render the removal plan at once.
 */
import { recoveryStep } from '@hedgerow/core/internal/diagnostics';
import type { RemovalStep } from '../../contract/departures.ts';
import type { DrainedMember } from '../../contract/drains.ts';
import type { MemberReport } from '../../contract/members.ts';
import type { RecoveryStatus, Status } from '../../contract/status.ts';
import { isAddressReassigned, isUnansweredDial } from '../../support/outage.ts';
import { formatList, nameOrId, printable } from '../../support/text.ts';
import {
  commandOf,
  keyLostText,
  maxAdvisedHosts,
  type OutageMembers,
  sameNameNotes,
  uniqueNameOrId,
} from './removals.ts';

/** What the steps depend on, apart from the state of the cluster. */
interface DisplayOptions {
  /** True if this host's state directory has the authority key. */
  readonly isKeyStored: boolean;
  readonly isVerbose?: boolean;
  /** Finds a page of the manual on the reader's machine. */
  readonly locate?: (page: string) => string;
}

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
export function outageSteps(
  roster: OutageMembers,
  removals: readonly RemovalStep[],
  options: DisplayOptions,
): readonly RecoveryStatus[] {
  const { recovery: plan = [] } = roster.status;
  const removalAdvice = removalStep(roster, removals, options);
  if (removalAdvice === undefined) return plan;
  const startAdvice = startHostsStep(roster);
  // A host that misses several others is likely to be the one that is cut off, so it needs the plan's checks.
  const needsChecks = removalAdvice.action === 'force-forget' && removalAdvice.members.length > 1;
  if (needsChecks && plan.length === 0) return [startAdvice];
  // The plan can remove more than the hosts that do not answer, such as a forgotten one that still owns addresses.
  const removalCoversPlan = plan.every(({ members }) =>
    members.every((id) => removalAdvice.members.includes(id)),
  );
  if (plan.length === 0 || (removalCoversPlan && !options.isVerbose && !needsChecks))
    return [startAdvice, removalAdvice];
  return plan.some(({ commands }) => commands.length > 0) ? plan : [...plan, removalAdvice];
}

/** The former member of a restored host is missing too, although its successor answers at its address. */
function indicatesMissingMember(entry: Status['waiting'][number]): boolean {
  return isUnansweredDial(entry) || isAddressReassigned(entry);
}

/** True if some hosts do not answer, and this host has no other fault. */
export function isOutage({ alarms, waiting, recovery = [] }: Status): boolean {
  const failed = waiting.filter(({ code }) => code === 'connection');
  if (alarms.length > 0 || failed.length === 0 || !failed.every(indicatesMissingMember))
    return false;
  return recovery.every(({ action }) => outageActions.has(action));
}

/** The members, and those that do not answer. Undefined if all answer, or if this host has another fault. */
export function outageMembersOf(
  status: Status,
  all: readonly MemberReport[],
): OutageMembers | undefined {
  if (!isOutage(status)) return undefined;
  const members = printable(all).filter(({ isGone }) => !isGone);
  const targets = new Set(
    status.waiting.filter(indicatesMissingMember).map(({ args }) => args?.['target']),
  );
  const unreachable = members.filter(({ member }) => targets.has(member));
  if (unreachable.length === 0 || unreachable.length > maxAdvisedHosts) return undefined;
  return { status, members, unreachable };
}

function unreachableHostsText({ members, unreachable }: OutageMembers): string {
  return formatList(unreachable.map(({ member }) => uniqueNameOrId(members, member)));
}

function startHostsStep(roster: OutageMembers): RecoveryStatus {
  const notes = sameNameNotes(roster);
  const start = notes.length === 0 ? 'Start' : `${notes.join(' ')} Otherwise start`;
  return {
    action: 'reconnect',
    members: roster.unreachable.map(({ member }) => member),
    summary: `${start} ${unreachableHostsText(roster)}, or repair the network. The hosts then reconnect automatically.`,
    commands: [],
  };
}

const keyFileHint = ' FILE is your saved copy of authority.key, from the first host.';

/** The step that removes the missing hosts. Undefined unless one kind of `forget` removes exactly those. */
function removalStep(
  roster: OutageMembers,
  removals: readonly RemovalStep[],
  { isKeyStored, locate }: DisplayOptions,
): RecoveryStatus | undefined {
  const ids = roster.unreachable.map(({ member }) => member);
  const plainForgets = removals.filter(({ action }) => action === 'forget');
  const advisedRemovals = plainForgets.length > 0 ? plainForgets : removals;
  const [first] = advisedRemovals;
  if (first === undefined) return undefined;
  const members = advisedRemovals.flatMap((step) => step.members);
  if (members.toSorted().join() !== ids.toSorted().join()) return undefined;
  if (roster.status.isPeer)
    return peerRemovalStep(roster, plainForgets.length > 0 ? 'forget' : 'force-forget');
  const commands = advisedRemovals.map((step) => commandOf(step, isKeyStored));
  const isSingleHost = ids.length === 1;
  const subject = isSingleHost ? unreachableHostsText(roster) : 'a host';
  const risk = `If ${subject} still runs, two containers can get the same address.`;
  if (plainForgets.length > 0) {
    const runOnText = first.runOn === undefined ? '' : ` Run this on ${first.runOn}.`;
    return {
      action: 'forget',
      members: ids,
      summary: `Only if ${subject} is permanently off, forget it.${runOnText}${first.needsKey ? keyFileHint : ''}`,
      risk: `${risk} Power it off first.`,
      commands,
    };
  }
  const conditionText = isSingleHost
    ? `Only if ${subject} is permanently off, forget it.`
    : `Only if all of ${formatList(first.names, maxAdvisedHosts)} are permanently off, forget them together.`;
  const keyHint = isKeyStored ? '' : keyFileHint;
  const keyLostAdvice = isSingleHost && !isKeyStored ? ` ${keyLostText(locate)}` : '';
  return {
    action: 'force-forget',
    members: ids,
    summary: `${conditionText}${keyHint}${keyLostAdvice}`,
    risk: `This cannot be undone. ${risk} Check on that machine, because this host may be the one that is cut off.`,
    commands,
  };
}

/** The program of a peer removes others with remove(), and no hold-down ever frees their ranges. */
function peerRemovalStep(
  { members, unreachable }: OutageMembers,
  action: 'forget' | 'force-forget',
): RecoveryStatus {
  const nameOf = (member: string): string => uniqueNameOrId(members, member);
  return recoveryStep(
    { action, members: unreachable.map(({ member }) => member) },
    { kind: 'peer', nameOf, isOperator: true, holdDownMs: 0 },
  );
}

/** A deleted Node cannot be started, and only the manager knows which Nodes exist. */
const deletedNodeHint =
  'If the Node was deleted, skip these steps: after about 90 s, `kubectl events --types Warning --namespace default` shows whether it needs a command. Otherwise:';

/** Adapts the steps to Kubernetes, if this is the environment of a pod. */
export function adaptStepsToEnv(
  env: Readonly<Record<string, string | undefined>>,
  steps: readonly RecoveryStatus[],
  { drains }: Pick<Status, 'drains'>,
): readonly RecoveryStatus[] {
  if (!env['KUBERNETES_SERVICE_HOST']) return steps;
  const waitStep = handedOverStep(steps, drains?.deleted ?? []);
  if (waitStep !== undefined) return [waitStep];
  return steps.map((step) =>
    step.action === 'reconnect' ? { ...step, summary: `${deletedNodeHint} ${step.summary}` } : step,
  );
}

/** The step that replaces all others if they concern only deleted Nodes that have nothing left, and no quorum is lost. */
function handedOverStep(
  steps: readonly RecoveryStatus[],
  deleted: readonly DrainedMember[],
): RecoveryStatus | undefined {
  const members = [...new Set(steps.flatMap((step) => step.members))];
  const done = deleted.filter(
    ({ member, owned, guards }) => members.includes(member) && owned + guards === 0,
  );
  const isPlainOutage = steps.every(({ action }) => action === 'reconnect' || action === 'forget');
  if (!isPlainOutage || done.length === 0 || done.length < members.length) return undefined;
  return {
    action: 'reconnect',
    members,
    summary: `No action is needed for ${formatList(printable(done).map(nameOrId))}: a deleted Node that has handed over everything is forgotten within about 4 minutes.`,
    commands: [],
  };
}

/** Follows the steps that `safeStepsIfCutOff` returns. */
export const furtherStepsHint =
  'If that fails, read all recovery steps and their risks: hedgerow status --verbose';

/**
 * The steps to show instead of the plan if this host may be the one that is cut off, and otherwise undefined. Removing
 * members is then safe only as part of the whole plan.
 */
export function safeStepsIfCutOff(
  plan: readonly RecoveryStatus[],
): readonly RecoveryStatus[] | undefined {
  if (!plan.some(({ action }) => action === 'check-others')) return undefined;
  return plan.filter(({ risk }) => risk === undefined);
}
