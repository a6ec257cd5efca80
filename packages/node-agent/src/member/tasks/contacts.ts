/**
 * Dials the members that the latest token and the Kubernetes roster name, and reports those that this node does not know.
 * Such a member proves that the cluster has changed without this node, so a removal here could split it.
 */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { RosterMember } from '../../contract/tokens.ts';
import { withMemberId } from '../machine/announcement.ts';
import { loadContacts, memberInMultiaddr } from '../runtime/latestToken.ts';
import type { Parts } from '../runtime/parts.ts';
import type { Tasks } from '../runtime/tasks.ts';

/** A roster counts for this long, because the manager that sent it may have moved to another node. */
const rosterTtlMs = 300_000;
/** The most members of the roster to dial. One is enough to learn of all others, and the manager names no member that has answered. */
const maxRosterDials = 8;

type Dependencies = Pick<Parts, 'env' | 'events' | 'state' | 'transport'>;

/** Creates the task that keeps the transport's contacts. */
export function maintainContacts({
  env,
  events,
  state,
  transport,
}: Dependencies): Tasks['contacts'] {
  let tokenContacts = loadContacts(state.store);
  let roster: readonly RosterMember[] = [];
  let rosterUntilMs = 0;
  const currentRoster = (): readonly RosterMember[] => (env.nowMs < rosterUntilMs ? roster : []);
  const unknownInRoster = (): readonly RosterMember[] =>
    currentRoster().filter(({ member }) => !isKnownKey(env, member));
  function unknownMembers(): readonly MemberId[] {
    const membersInToken =
      tokenContacts !== undefined && Date.now() < tokenContacts.expiresAtMs
        ? tokenContacts.named
        : [];
    const unknownInToken = membersInToken.filter((member) => !isKnownKey(env, member));
    return [
      ...new Set([...unknownInToken, ...unknownInRoster().map(({ member }) => member)]),
    ].sort();
  }
  function update(): void {
    const tokenAddresses = (tokenContacts?.dial ?? []).filter(
      (at) => !hasMembershipEnded(env, memberInMultiaddr(at) ?? ''),
    );
    const rosterAddresses = currentRoster()
      .filter(({ member }) => !hasMembershipEnded(env, member))
      .flatMap(({ member, address }) => (address ? withMemberId(address, member) : []));
    const membersWithNewAddress = currentRoster().flatMap((each) =>
      hasUnannouncedAddress(env, each) ? each.member : [],
    );
    transport.setContacts(
      [...tokenAddresses, ...rosterAddresses.slice(-maxRosterDials)],
      membersWithNewAddress,
    );
  }
  return {
    unknownMembers,
    start() {
      events.on('members', update);
      update();
    },
    stop: () => void events.off('members', update),
    setToken(contacts) {
      tokenContacts = contacts;
      update();
    },
    setRoster(members) {
      roster = members;
      rosterUntilMs = env.nowMs + rosterTtlMs;
      update();
      return unknownInRoster().map(({ member }) => member);
    },
  };
}

/** True if the member has not announced the roster's address as that of its node. */
function hasUnannouncedAddress(
  { replica }: Parts['env'],
  { member, address }: RosterMember,
): boolean {
  const host = address?.split('/')[2] ?? '';
  return !replica.members.get(member)?.nodeAddresses.includes(host);
}

function hasMembershipEnded({ replica }: Parts['env'], member: MemberId): boolean {
  return replica.registers.isGone(member) || replica.admissions.isRevoked(member);
}

/** True for a present or former member, and for an authority, which can sign tokens too. */
function isKnownKey(env: Parts['env'], key: MemberId): boolean {
  const { admissions } = env.replica;
  return (
    admissions.wasAdmitted(key) ||
    hasMembershipEnded(env, key) ||
    admissions.authorities.ever.has(key)
  );
}
