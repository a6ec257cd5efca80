/** The recovery plan of this node, with commands that an operator can paste. */
import { existsSync } from 'node:fs';
import {
  isServingAddresses,
  planRemoval,
  remediesOf,
  seemsAlive,
} from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { type Remedy, recoveryStep, shellSafeName } from '@hedgerow/core/internal/diagnostics';
import type { RemovalReport, RemovalRequest } from '../../contract/departures.ts';
import type { Status } from '../../contract/status.ts';
import type { Parts } from '../runtime/parts.ts';
import { authorityKeyPath } from '../store/index.ts';
import { advisedSteps, removalSentence } from '../wording/removals.ts';
import { withoutEphemeralSteps } from './ephemeral.ts';
import { answeringMembers } from './waiting.ts';

const maxReasons = 3;

type Sources = Pick<Parts, 'shell' | 'env' | 'transport' | 'tasks' | 'options' | 'audience'>;

/** Core's removal plan, with the names of the members and the place for each command. */
export function removalReport(parts: Sources, { lost }: RemovalRequest = {}): RemovalReport {
  const node = { state: parts.shell.state, env: parts.env };
  const { members, admissions, present } = node.env.replica;
  const self = node.state.member;
  const plan = planRemoval(node, {
    lost: lost?.filter((member) => member !== self),
    live: parts.tasks.contacts.unknownMembers(),
    answering: [...answeringMembers(parts).keys()],
  });
  const operator = [self, ...present.keys()].find(
    (each) => admissions.mayOrder(each) && seemsAlive(node, each) && !lost?.includes(each),
  );
  const steps = plan.steps.map((step) => {
    const names = step.members.map((member) => commandLineName(members, member));
    if (operator === undefined || step.action === 'force-forget' || step.action === 'revoke')
      return { ...step, names, needsKey: true };
    const runOnField = operator !== self && { runOn: commandLineName(members, operator) };
    return { ...step, names, needsKey: false, ...runOnField };
  });
  return { ...plan, steps };
}

/** The sentence that advises the removal of these unreachable members. */
export function removalAdvice(parts: Sources, lost: readonly MemberId[]): string {
  const steps = lost.length === 1 ? advisedSteps(removalReport(parts, { lost })) : [];
  return removalSentence(lost, steps, isKeyStored(parts));
}

function isKeyStored({ options }: Sources): boolean {
  return existsSync(authorityKeyPath(options.stateDir));
}

/** Builds the recovery plan for the status. The agent does that only on request, because it reads all members. */
export function recoveryStatus(parts: Sources): Pick<Status, 'hasOpenBlock' | 'recovery'> {
  const { env } = parts;
  const { state } = parts.shell;
  const { members, admissions } = env.replica;
  const answering = answeringMembers(parts);
  const remedies = remediesOf(state, env, parts.tasks.contacts.unknownMembers());
  const plan = withoutEphemeralSteps(parts, exemptAnsweringMembers(remedies, answering));
  const reasons = plan[0]?.members.flatMap((member) => answering.get(member) ?? []) ?? [];
  const context = {
    nameOf: (member: MemberId): string => commandLineName(members, member),
    isOperator: admissions.mayOrder(state.member),
    isKeyStored: isKeyStored(parts),
    ...parts.audience.recoveryStyle(),
    holdDownMs: state.tuning.forgetRestMs,
    // Keep only one message for each code.
    reasons: [...new Map(reasons.map(({ code, message }) => [code, message])).values()].slice(
      0,
      maxReasons,
    ),
  };
  const recovery = plan.map((remedy) => recoveryStep(remedy, context));
  return {
    hasOpenBlock: isServingAddresses(state),
    ...(recovery.length === 0 ? {} : { recovery }),
  };
}

/**
 * Adjusts a recovery plan for members that the reducer considers unreachable although their agents answer. The plan
 * then says to repair their connections. It omits the power-off and the force-forget, because a force-forget must name
 * every unreachable member.
 */
export function exemptAnsweringMembers(
  plan: readonly Remedy[],
  answering: Pick<ReadonlySet<MemberId>, 'has'>,
): readonly Remedy[] {
  const reachableInPlan = new Set(
    plan.flatMap(({ members }) => members).filter((id) => answering.has(id)),
  );
  if (reachableInPlan.size === 0) return plan;
  const remainingSteps = plan
    .filter(({ action }) => action !== 'force-forget' && action !== 'power-off')
    .map(({ action, members }) => ({
      action,
      members: members.filter((id) => !reachableInPlan.has(id)),
    }))
    .filter(({ members }) => members.length > 0);
  return [{ action: 'repair-connection', members: [...reachableInPlan] }, ...remainingSteps];
}

/** The member's name if it can mean no other member, and otherwise its id. Replaced machines often reuse a name. */
export function commandLineName(
  members: ReadonlyMap<MemberId, { readonly name: string }>,
  member: MemberId,
): string {
  const name = shellSafeName(members.get(member)?.name, member);
  for (const [id, other] of members) {
    if (id !== member && (other.name === name || id === name)) return member;
  }
  return name;
}
