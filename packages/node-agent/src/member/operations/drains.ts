/** The operations that order drains, and report their progress. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { maxDrainMembers } from '@hedgerow/core/internal/entries';
import type { DrainMethods, DrainReport, DrainRequest } from '../../contract/drains.ts';
import { checkOptionNames, required } from '../../support/options.ts';
import type { Parts } from '../runtime/parts.ts';
import { drainReport } from '../status/drains.ts';
import type { MethodContext } from './guard.ts';

type Dependencies = Pick<Parts, 'env' | 'shell'>;

/** Creates the agent's methods for drains. */
export function drainMethods({ parts, guard }: MethodContext): DrainMethods {
  return {
    orderDrains: guard(orderDrains, { request: required.object }),
    drains: () => drainReport(parts),
  };
}

function isIdList(list: unknown): boolean {
  return (
    Array.isArray(list) &&
    list.length <= maxDrainMembers &&
    list.every((id) => typeof id === 'string')
  );
}

function orderDrains(parts: Dependencies, request: DrainRequest): Result<DrainReport> {
  const namesCheck = checkOptionNames(request, ['draining', 'cordoned', 'deleted']);
  if (!namesCheck.ok) return namesCheck;
  const { draining, cordoned = [], deleted } = request;
  if (![draining, cordoned, deleted].every(isIdList))
    return refuse(
      'bad-option',
      `\`draining\`, \`cordoned\` and \`deleted\` must be lists of at most ${maxDrainMembers} member ids.`,
    );
  const { env, shell } = parts;
  const { admissions, registers } = env.replica;
  if (!admissions.mayOrder(shell.state.member))
    return refuse(
      'not-authority',
      'Only an operator may order drains. Nothing was changed. Send the order to an operator host.',
    );
  const isMember = (member: MemberId): boolean =>
    admissions.isAdmitted(member) && !registers.isGone(member);
  shell.dispatch({
    type: 'orderDrains',
    draining: draining.filter(isMember),
    cordoned: cordoned.filter(isMember),
    deleted: deleted.filter(isMember),
  });
  return ok(drainReport(parts));
}
