/** Finds the other member that an operator means. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { type NameHolder, resolveMemberName } from '@hedgerow/core/internal/membership';
import type { Replica } from '@hedgerow/core/internal/replica';
import { shortId } from '../../support/text.ts';
import { nodeName } from '../machine/announcement.ts';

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
 * Finds a member by its id, its name, or a unique prefix of its id. A name that both a departed and a current member
 * have is ambiguous. Codes: `unknown-member`, `ambiguous`, `self`.
 */
export function findMember({ env, state }: LookupContext, text: string): Result<MemberId> {
  const { members, registers } = env.replica;
  const known = candidateIds(env.replica, text).map((member) => ({
    member,
    name: members.get(member)?.name ?? '',
    isGone: registers.isGone(member),
  }));
  const found = matchingIds(known, text);
  if (!found.ok) return found;
  const [first, ...otherMatches] = found.value;
  if (first === undefined) return refuseUnknown(known, text, state.key.member);
  if (otherMatches.length > 0) {
    const matches = known.filter(({ member }) => found.value.includes(member));
    return refuse(
      'ambiguous',
      `"${text}" is ambiguous: it matches ${describeMembers(matches)}. Specify more of the id; nothing was changed.`,
    );
  }
  if (first !== state.key.member) return ok(first);
  return refuse(
    'self',
    'That is this host itself. To remove it from the cluster, run "hedgerow leave" here; nothing was changed.',
  );
}

/** The members with this id, or else with this name, or else with this prefix of an id. Code: `ambiguous`. */
function matchingIds(known: readonly NameHolder[], text: string): Result<readonly MemberId[]> {
  const ids = known.map(({ member }) => member);
  if (ids.includes(text)) return ok([text]);
  const meaning = resolveMemberName(text, known);
  switch (meaning.kind) {
    case 'unknown':
      return ok(ids.filter((member) => text !== '' && member.startsWith(text)));
    case 'unique':
      return ok([meaning.member]);
    case 'shared':
      return ok(meaning.members);
    case 'reused':
      return refuse(
        'ambiguous',
        `"${text}" is ambiguous: a host that was already removed had this name (${shortList(meaning.departed)}), and a current host has it now (${shortList(meaning.current)}). Nothing was changed. Specify the id of the one that you mean.`,
      );
  }
}

function refuseUnknown(known: readonly NameHolder[], text: string, self: MemberId): Result<never> {
  const others = known.filter(({ member }) => member !== self);
  const announced = nodeName(text, '');
  // Different names can be rewritten to the same one, so even a single match may be another host.
  const rewritten = others.filter(({ name, isGone }) => name === announced && name && !isGone);
  if (rewritten.length > 0)
    return refuse(
      'unknown-member',
      `No host has the name "${text}", because a host announces that name as "${announced}". These hosts do so: ${shortList(rewritten.map(({ member }) => member))}. Nothing was changed. Specify the id of the one that you mean.`,
    );
  return refuse(
    'unknown-member',
    `No host has the name or id prefix "${text}". Known hosts: ${describeMembers(others) || 'none besides this one'}.`,
  );
}

function describeMembers(members: readonly NameHolder[]): string {
  return shortList(members.map(({ member, name }) => `${name || '?'} (${shortId(member)})`));
}

function shortList(items: readonly string[]): string {
  const shown = items.slice(0, maxMembersInMessage).join(', ');
  return items.length > maxMembersInMessage ? `${shown}, ...` : shown;
}
