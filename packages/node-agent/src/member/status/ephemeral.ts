/**
 * Keeps unreachable ephemeral members to one warning, because they are expected to vanish. A member that this node
 * needs as a guardian, or whose agent still answers, is reported like any other.
 */
import { guardiansOf } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { type Condition, type Remedy, warning } from '@hedgerow/core/internal/diagnostics';
import { nameOrId } from '../../support/text.ts';
import type { Parts } from '../runtime/parts.ts';
import { isUnconnectedByDesign, namedMember } from './peers.ts';
import { hasAgentAnswered } from './waiting.ts';

type Dependencies = Pick<Parts, 'env' | 'shell'>;
type Dials = ReturnType<Parts['transport']['dials']>;

/** The warning names at most this many members. */
const maxNamedMembers = 3;

function isDispensable({ env, shell }: Dependencies, member: MemberId): boolean {
  const { admissions } = env.replica;
  if (!admissions.isEphemeral(member) || admissions.isRevoked(member)) return false;
  return !guardiansOf(shell.state).members.includes(member);
}

/** The warning about unreachable ephemeral members, including those that never started. It reads all members. */
export function ephemeralWarnings(parts: Dependencies): readonly Condition[] {
  const { env, shell } = parts;
  const { admissions, registers } = env.replica;
  const names = admissions
    .members()
    .filter((each) => admissions.isEphemeral(each) && !registers.isGone(each))
    .filter((each) => each !== shell.state.member && !shell.state.peers.get(each)?.connected)
    .filter((each) => !isUnconnectedByDesign(parts, each))
    .map((each) => nameOrId(namedMember(env, each)))
    .sort();
  if (names.length === 0) return [];
  const args = { count: names.length, members: names.slice(0, maxNamedMembers) };
  return [warning('ephemeral', 'unreachable', args)];
}

/** Omits the dials that the warning covers. */
export function withoutEphemeralDials(parts: Dependencies, dials: Dials): Dials {
  return dials.filter(
    ({ member, connected, refusal }) =>
      member === undefined ||
      connected ||
      hasAgentAnswered(refusal) ||
      !isDispensable(parts, member),
  );
}

/** Omits the members that the warning covers, unless this node leaves or the plan needs more than plain removals. */
export function withoutEphemeralSteps(
  parts: Dependencies,
  plan: readonly Remedy[],
): readonly Remedy[] {
  const isRoutine = plan.every(({ action }) => action === 'reconnect' || action === 'forget');
  if (!isRoutine || parts.shell.state.isLeaving) return plan;
  return plan
    .map((step) => ({
      ...step,
      members: step.members.filter((each) => !isDispensable(parts, each)),
    }))
    .filter(({ members }) => members.length > 0);
}
