/** The recovery plan of this node, with commands that an operator can paste. */
import type { MemberId } from '@hedgerow/core/crypto';
import { recoveryStep } from '@hedgerow/core/internal/diagnostics';
import { isServing, remediesOf, removalInMs } from '@hedgerow/core/internal/recovery';
import type { Status } from '../../report/index.ts';
import type { Parts } from '../parts/index.ts';

/** Other machines choose their names, so a name must not mean anything to a shell or look like a flag. */
const safeName = /^\w[\w.-]*$/;

/** The part of a status that is computed only on request, because it looks at every member. */
export function recoveryOf({
  shell: { state },
  env,
}: Pick<Parts, 'shell' | 'env'>): Pick<Status, 'hasOpenBlock' | 'recovery'> {
  const { members, admissions } = env.replica;
  const plan = remediesOf(state, env);
  const waitMs = removalInMs({ state, env }, plan);
  const context = {
    ...(waitMs === undefined ? {} : { removalInMs: waitMs }),
    nameOf: (member: MemberId): string => commandLineName(members, member),
    isOperator: admissions.mayOrder(state.member),
  };
  const recovery = plan.map((remedy) => recoveryStep(remedy, context));
  return { hasOpenBlock: isServing(state), ...(recovery.length === 0 ? {} : { recovery }) };
}

/** The member's name if it can mean no other member, and otherwise its id. Replaced machines often reuse a name. */
export function commandLineName(
  members: ReadonlyMap<MemberId, { readonly name: string }>,
  member: MemberId,
): string {
  const name = members.get(member)?.name ?? '';
  if (!safeName.test(name)) return member;
  for (const [id, other] of members) {
    if (id !== member && (other.name === name || id === name)) return member;
  }
  return name;
}
