/** Admissions, revocations and votes for tests, and a slow reference implementation of the membership rules. */
import { fakeSigner } from '../crypto/index.ts';
import type { MemberId } from '../crypto/types.ts';
import {
  membershipEntryId,
  signAdmission,
  signAuthorities,
  signRevocation,
} from '../entries/clusterEntry.ts';
import type { MembershipEntry, Role } from '../entries/types.ts';
import type { TrustRoots } from './admissions.ts';

const network = `sha256:${'0'.repeat(64)}`;

/** A founder F, and one authority A. */
export const roots: TrustRoots = {
  nonce: 'f'.repeat(32),
  founders: [{ member: 'F' }],
  authorities: ['A'],
};

export function admit(
  writer: MemberId,
  member: MemberId,
  role: Role = 'member',
  sequence = 1,
): MembershipEntry {
  const salt = `${sequence}`.padStart(32, '0');
  return signAdmission(fakeSigner(writer), { network, member, sequence, role, salt });
}

export function admitEphemeral(writer: MemberId, member: MemberId, sequence = 1): MembershipEntry {
  const body = { network, member, sequence, role: 'member', salt: 'e'.repeat(32) } as const;
  return signAdmission(fakeSigner(writer), { ...body, ephemeral: true });
}

export function revoke(writer: MemberId, member: MemberId): MembershipEntry {
  return signRevocation(fakeSigner(writer), { network, member, sequence: 1 });
}

export function vote(
  writer: MemberId,
  sequence: number,
  ...authorities: MemberId[]
): MembershipEntry {
  return signAuthorities(fakeSigner(writer), { network, sequence, authorities });
}

/** The role of a member as the rules say it, read off the whole set each time. */
export function referenceRole(
  entries: readonly MembershipEntry[],
  member: MemberId,
): Role | undefined {
  const authorities = authoritiesOf(entries, 1, roots.authorities);
  const isRevoked = (key: MemberId) =>
    entries.some(
      ({ type, body, writer }) =>
        type === 'revocation' && body.member === key && authorities.includes(writer),
    );
  const assignedRole = (key: MemberId, writers: readonly MemberId[]): Role | undefined => {
    const admissions = entries.flatMap((entry) =>
      entry.type === 'admission' && entry.body.member === key && writers.includes(entry.writer)
        ? [entry]
        : [],
    );
    const highest = Math.max(...admissions.map(({ body }) => body.sequence));
    const best = admissions.filter(({ body }) => body.sequence === highest);
    best.sort((one, other) => (membershipEntryId(one) < membershipEntryId(other) ? -1 : 1));
    return best[0]?.body.role;
  };
  const isFounder = (key: MemberId) => roots.founders.some((each) => each.member === key);
  const founders = roots.founders
    .map((founder) => founder.member)
    .filter(
      (key) => !isRevoked(key) && (assignedRole(key, authorities) ?? 'operator') === 'operator',
    );
  const directRole = (key: MemberId) =>
    assignedRole(key, authorities) ??
    (isFounder(key)
      ? 'operator'
      : highestRole(founders.map((founder) => assignedRole(key, [founder]))));
  const writers = [...new Set(entries.map(({ writer }) => writer))];
  const sponsors = writers.filter(
    (key) => !isRevoked(key) && (directRole(key) ?? 'member') !== 'member',
  );
  if (isRevoked(member)) return undefined;
  return (
    directRole(member) ?? (assignedRole(member, sponsors) === undefined ? undefined : 'member')
  );
}

/** The most privileged of these roles. */
function highestRole(roles: readonly (Role | undefined)[]): Role | undefined {
  return (['operator', 'sponsor', 'member'] as const).find((role) => roles.includes(role));
}

function authoritiesOf(
  entries: readonly MembershipEntry[],
  sequence: number,
  current: readonly MemberId[],
): readonly MemberId[] {
  const votes = entries.flatMap((entry) =>
    entry.type === 'authorities' && entry.body.sequence === sequence + 1 ? [entry] : [],
  );
  const lists = votes.map(({ body }) => body.authorities.join()).sort();
  const elected = lists.find((list) => {
    const voters = current.filter((key) =>
      votes.some(({ writer, body }) => writer === key && body.authorities.join() === list),
    );
    return voters.length > current.length / 2;
  });
  return elected === undefined ? current : authoritiesOf(entries, sequence + 1, elected.split(','));
}
