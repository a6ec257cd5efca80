/** Finds the other member that an operator means. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/crypto';
import type { Replica } from '@hedgerow/core/replica';
import { shortId } from '../../support/text.ts';

/** Longest list of members in a refusal. */
const maxMembersInMessage = 8;

/** The parts of an agent that the lookup of a member reads. */
interface LookupContext {
  readonly state: { readonly key: { readonly member: MemberId } };
  readonly env: {
    readonly replica: Pick<Replica, 'members'> & {
      readonly admissions: Pick<Replica['admissions'], 'members' | 'wasAdmitted'>;
      readonly registers: Pick<Replica['registers'], 'isGone'>;
    };
  };
}

/**
 * Lists the member ids that `text` may refer to, including members that never announced themselves. A retired member,
 * or one that was revoked before it announced itself, is included only if `text` is its whole id.
 */
function candidateIds(
  { members, admissions, registers }: LookupContext['env']['replica'],
  text: string,
): MemberId[] {
  const unannouncedIds = admissions.wasAdmitted(text) || registers.isGone(text) ? [text] : [];
  return [...new Set([...members.keys(), ...admissions.members(), ...unannouncedIds])].sort();
}

/**
 * Finds a member by its id, its name, or a unique prefix of its id. A name matches a departed member only if no current
 * member has it. Codes: `unknown-member`, `ambiguous`, `self`.
 */
export function findMember({ env, state }: LookupContext, text: string): Result<MemberId> {
  const { members, registers } = env.replica;
  const ids = candidateIds(env.replica, text);
  const nameMatches = ids.filter((member) => members.get(member)?.name === text && text !== '');
  const livingNameMatches = nameMatches.filter((member) => !registers.isGone(member));
  const prefixMatches = ids.filter((member) => text !== '' && member.startsWith(text));
  const bestMatches = [
    ids.filter((member) => member === text),
    livingNameMatches,
    nameMatches,
    prefixMatches,
  ].find((each) => each.length > 0);
  const [first, ...otherMatches] = bestMatches ?? [];
  const describeMembers = (memberIds: readonly MemberId[]): string =>
    memberIds
      .slice(0, maxMembersInMessage)
      .map((member) => `${members.get(member)?.name || '?'} (${shortId(member)})`)
      .join(', ') + (memberIds.length > maxMembersInMessage ? ', ...' : '');
  if (first === undefined) {
    const others = ids.filter((member) => member !== state.key.member);
    return refuse(
      'unknown-member',
      `No host has the name or id prefix "${text}". Known hosts: ${describeMembers(others) || 'none besides this one'}.`,
    );
  }
  if (otherMatches.length > 0) {
    return refuse(
      'ambiguous',
      `"${text}" is ambiguous: it matches ${describeMembers(bestMatches ?? [])}. Specify more of the id; nothing was changed.`,
    );
  }
  if (first !== state.key.member) return ok(first);
  return refuse(
    'self',
    'That is this host itself. To remove it from the cluster, run "hedgerow leave" here; nothing was changed.',
  );
}
