/** Sorts the warnings and the advice of a status by their subject. */
import { membershipCodes } from '@hedgerow/core/internal/diagnostics';
import type { Status, StatusNotice } from '../../contract/status.ts';

/** The unreachable ephemeral members that are no guardians of this node. One warning stands for them all. */
export function absentEphemeralMembers({
  peers,
  guardians,
}: Pick<Status, 'peers' | 'guardians'>): ReadonlySet<string> {
  const absent = peers
    .filter(({ ephemeral, connected }) => ephemeral && !connected)
    .filter(({ apart, gone, revoked }) => !apart && !gone && !revoked)
    .map(({ member }) => member);
  return new Set(absent.filter((member) => !guardians.members.includes(member)));
}

/** The notices about this host, and those about the cluster's membership. */
export function noticesOf({
  notices = [],
}: Status): Record<'host' | 'membership', readonly StatusNotice[]> {
  return {
    host: notices.filter(({ code }) => !membershipCodes.has(code)),
    membership: notices.filter(({ code }) => membershipCodes.has(code)),
  };
}
