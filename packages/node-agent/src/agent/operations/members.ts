/** Who is a member and by whose word, and how an authority takes one out. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/crypto';
import type { ClusterEntry } from '@hedgerow/core/entries';
import type { GuardianSet } from '@hedgerow/core/estate';
import { levelOfEntry } from '@hedgerow/core/internal/levels';
import { quorumOf } from '@hedgerow/core/register';
import type { MemberReport, RevocationPlan } from '../../contract/members.ts';
import { verify } from '../../identity/keys/index.ts';
import { readClusterEntry } from '../../identity/token/index.ts';
import { checkLevel } from '../admission/levels.ts';
import type { Parts } from '../runtime/parts.ts';
import { checkAuthority } from './authorities.ts';
import { findMember } from './findMember.ts';

/** See `Agent.members`. */
export function listMembers({ env, shell, state }: Parts): readonly MemberReport[] {
  const { admissions, members, registers } = env.replica;
  const nameOf = (by: MemberId): string =>
    admissions.authorities.current.includes(by) ? 'an authority' : (members.get(by)?.name ?? '');
  return admissions.members().flatMap((member) => {
    const standing = admissions.standing(member);
    if (standing === undefined) return [];
    const { role, by } = standing;
    const set = registers.latest(member);
    return [
      {
        member,
        name: members.get(member)?.name ?? '',
        role,
        connected: member === state.key.member || shell.state.peers.get(member)?.connected === true,
        isGone: registers.isGone(member),
        ...(by === undefined ? {} : { by, byName: nameOf(by) }),
        ...(set === undefined ? {} : { guardians: guardiansIn(set) }),
      },
    ];
  });
}

function guardiansIn(set: GuardianSet): NonNullable<MemberReport['guardians']> {
  return { members: set.members.map(({ member }) => member), quorum: quorumOf(set) };
}

/** See `Agent.planRevocation`. */
export function planRevocation(parts: Parts, text: string): Result<RevocationPlan> {
  const found = findMember(parts, text);
  if (!found.ok) return found;
  const member = found.value;
  const { admissions, members } = parts.env.replica;
  if (admissions.isRevoked(member)) {
    return refuse('revoked', `${member} was already revoked; nothing was changed.`);
  }
  const { network } = parts.state.store.identity;
  const nameOf = (each: MemberId): string => members.get(each)?.name ?? '';
  const admitted = admissions
    .signedBy(member)
    .flatMap((entry) => (entry.type === 'admission' ? [entry.body] : []));
  return ok({
    member,
    name: nameOf(member),
    admitted: admitted.map((body) => ({ member: body.member, name: nameOf(body.member) })),
    // What it signed ends with it: those that it let in stay by the word of the authority.
    admissions: admitted.map((body) => ({ ...body, sequence: 1 })),
    revocation: { network, member, sequence: 1 },
  });
}

/**
 * Somebody tells this node something about itself. True where that is that an authority took it out: it stops. Who may say so is
 * told before, as that may have changed while this node was off.
 */
export function hearRevocation(parts: Parts, told: Uint8Array): boolean {
  const entry = readClusterEntry(told, verify);
  const isAboutUs = entry?.type === 'revocation' && entry.body.member === parts.state.key.member;
  if (entry === undefined || !(isAboutUs || entry.type === 'authorities')) return false;
  const heard = publish(parts, [told]);
  // A vote of somebody who may not vote any more is known here already.
  if (!heard.ok && isAboutUs)
    parts.log.warn({ by: entry.writer }, `this node keeps running: ${heard.error.message}`);
  return true;
}

/** Why nothing that is said on this node reaches the others: it was taken out. */
export function whyUnheard({ env, state }: Parts): string | undefined {
  if (!env.replica.admissions.isRevoked(state.key.member)) return undefined;
  return 'This node was revoked, and members ignore it: run this command on a member. Nothing was changed.';
}

/** See `Agent.publishMembership`. */
export function publishMembership(parts: Parts, encoded: readonly Uint8Array[]): Result<void> {
  const unheard = whyUnheard(parts);
  if (unheard !== undefined) return refuse('revoked', unheard);
  const published = publish(parts, encoded);
  const full = [...parts.shell.state.alarms.values()].find(({ code }) => code === 'storage');
  if (!published.ok || full === undefined) return published;
  return refuse(
    'storage',
    `The change was neither stored nor sent to other members: ${full.message}. The agent retries automatically; if it stops first, repeat the command.`,
  );
}

function publish(parts: Parts, encoded: readonly Uint8Array[]): Result<void> {
  const { admissions } = parts.env.replica;
  const { network } = parts.state.store.identity;
  const entries: ClusterEntry[] = [];
  for (const bytes of encoded) {
    const entry = readClusterEntry(bytes, verify);
    if (entry === undefined || entry.body.network !== network) {
      return refuse(
        'entry',
        'This is not a valid signed entry about members, pools or disputes of this cluster. Nothing was changed.',
      );
    }
    const allowed = checkAuthority(admissions.authorities.current, entry.writer);
    if (!allowed.ok) return allowed;
    const readable = checkLevel(parts, levelOfEntry(entry), 'This change');
    if (!readable.ok) return readable;
    entries.push(entry);
  }
  parts.shell.dispatch({ type: 'membership', entries });
  return ok(undefined);
}
