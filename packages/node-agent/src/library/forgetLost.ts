/** Forgets replicas that are permanently lost, by force where their registers have no quorum. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { signGiveUp } from '@hedgerow/core/internal/entries';
import type { Agent } from '../contract/agent.ts';
import type { ForgetOptions, ForgetReport } from '../contract/departures.ts';
import { loadAuthorityKey, signerOf } from '../member/identity/keys/index.ts';
import { authorityKeyPath } from '../member/store/index.ts';
import { nameOrId } from '../support/text.ts';
import type { RunningMember } from './runningMember.ts';

/** Advances the removal of these members. Returns what it waits for, or undefined once all have departed. */
type Forgetter = (members: readonly string[]) => Result<string | undefined>;

/** A refused order is repeated after this many milliseconds, because most refusals end once a member's last contact is old. */
const retryDelayMs = 2_000;

/**
 * Creates the function to call until the members have departed. It never removes a member that its caller has not
 * named, and fails if one of them starts meanwhile. With `now`, their space skips the hold-down.
 */
export function createForgetter(
  running: RunningMember,
  options: Pick<ForgetOptions, 'now'> = {},
): Forgetter {
  const { agent } = running;
  let lastOrder = { order: '', atMs: Number.NEGATIVE_INFINITY };
  const orderedMembers = new Set<string>();
  return (members) => {
    const reports = forgetReports(agent, members);
    if (!reports.ok) return reports;
    const pendingReports = reports.value.filter(({ isGone }) => !isGone);
    const connectedMember = pendingReports.find(({ isConnected }) => isConnected);
    if (connectedMember)
      return refuse(
        'cannot-remove',
        `${nameOrId(connectedMember)} is still connected. Stop it, or remove it without \`force\`.`,
      );
    const restarted = pendingReports.find(
      ({ member, hasRestarted }) => hasRestarted && orderedMembers.has(member),
    );
    if (restarted) {
      orderedMembers.delete(restarted.member);
      return refuse(
        'cannot-remove',
        `${nameOrId(restarted)} was not removed, because it may have started since this call began. Check that it is permanently off, then repeat the call.`,
      );
    }
    const lost = pendingReports.map(({ member }) => member);
    const plan = agent.planRemoval({ lost });
    if (!plan.ok) return plan;
    const step = plan.value.steps.find((each) => each.members.some((id) => lost.includes(id)));
    // Without a step, order a plain `forget`, whose refusal says why.
    const next =
      pendingReports.find(({ member }) => step?.members.includes(member)) ?? pendingReports[0];
    if (next === undefined) return ok(undefined);
    const forcedMembers = step?.action === 'force-forget' ? step.members : [];
    const checked = checkForcedWereRequested(agent, forcedMembers, members);
    if (!checked.ok) return checked;
    const waitResult = ok(next.message ?? 'it is being forgotten.');
    const order = [next.member, ...forcedMembers].join();
    const isUnderway = next.state === 'running' && order === lastOrder.order;
    if (isUnderway || performance.now() - lastOrder.atMs < retryDelayMs) return waitResult;
    if (forcedMembers.length === 0 && next.preview?.contactLeftMs)
      return ok('it has only just stopped answering.');
    lastOrder = { order, atMs: performance.now() };
    const isRetry = orderedMembers.has(next.member);
    if (forcedMembers.length === 0) orderedMembers.add(next.member);
    const started = forget(running, next.member, forcedMembers, { ...options, isRetry });
    if (!started.ok) return started;
    const { state, message = '' } = started.value;
    // Only the authority key removes a member that never started, so a repetition would not help.
    return step?.action === 'revoke' && state === 'refused'
      ? refuse('not-allowed', message)
      : waitResult;
  };
}

/** Finds each member by its name or id. Codes: those of `aboutForget`. */
function forgetReports(agent: Agent, names: readonly string[]): Result<readonly ForgetReport[]> {
  const reports: ForgetReport[] = [];
  for (const name of names) {
    const report = agent.aboutForget(name);
    if (!report.ok) return report;
    reports.push(report.value);
  }
  return ok(reports);
}

/** Refuses a force-forget that would remove a current member that the caller has not named. */
function checkForcedWereRequested(
  agent: Agent,
  forcedMembers: readonly string[],
  requested: readonly string[],
): Result<void> {
  const reports = forgetReports(agent, forcedMembers);
  if (!reports.ok) return reports;
  const unrequestedMembers = reports.value.filter(
    ({ member, isGone }) => !isGone && !requested.includes(member),
  );
  if (unrequestedMembers.length === 0) return ok(undefined);
  return refuse(
    'cannot-remove',
    `Other replicas are unreachable too: ${unrequestedMembers.map(nameOrId).join(', ')}. Start them, or pass all lost replicas to remove() as one list.`,
  );
}

function forget(
  { agent, membership }: RunningMember,
  member: string,
  forcedMembers: readonly string[],
  options: ForgetOptions,
): Result<ForgetReport> {
  if (forcedMembers.length === 0) return agent.forget(member, options);
  const key = loadAuthorityKey(authorityKeyPath(membership.stateDir));
  if (!key.ok) return refuse('not-allowed', 'A forced removal needs the authority key.');
  const orders = forcedMembers.map((each) =>
    signGiveUp(agent.network, signerOf(key.value), { member: each, heir: agent.member }),
  );
  return agent.forget(member, { ...options, unsafe: { orders } });
}
