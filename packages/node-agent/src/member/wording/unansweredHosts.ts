/** Shortens the failed connections of a status to one line for each host that does not answer. */
import type { MemberReport } from '../../contract/members.ts';
import type { Status } from '../../contract/status.ts';
import { hostText, isUnansweredDial } from '../../support/outage.ts';
import { nameOrId } from '../../support/text.ts';

type WaitingEntry = Status['waiting'][number];

/** A member, with the addresses that it advertises. */
export type Host = Pick<MemberReport, 'member' | 'name' | 'dial'>;

/** Rewords the unanswered dials of known hosts, and omits the entries that repeat them. Other entries are unchanged. */
export function rewordUnansweredDials(
  entries: readonly WaitingEntry[],
  nodes: readonly Host[],
): readonly WaitingEntry[] {
  const targets = new Set(entries.filter(isUnansweredDial).map(targetOf));
  const hosts = nodes.filter(({ member }) => targets.has(member));
  const addresses = new Set(hosts.flatMap(({ dial = [] }) => dial.map(withoutPeerId)));
  return entries.flatMap((entry) => {
    if (!isUnansweredDial(entry)) return entry;
    // With a single missing host, it is far more likely that the host is off than that all addresses have changed.
    if (entry.cause === 'all-moved') return hosts.length === 1 ? [] : entry;
    const host = hosts.find(({ member }) => member === targetOf(entry));
    if (host === undefined) return addresses.has(targetOf(entry)) ? [] : entry;
    // Keep one entry, because several dials to one host can fail with different details.
    if (
      entry !== entries.findLast((each) => isUnansweredDial(each) && targetOf(each) === host.member)
    )
      return [];
    const why =
      entry.args?.['fault'] === 'refused'
        ? 'nothing listens at its port. Start Hedgerow there'
        : 'it does not answer. Check that it is on and has this address';
    return { ...entry, message: `no connection to ${hostText(nameOrId(host), host.dial)}: ${why}` };
  });
}

/** Like `rewordUnansweredDials`, for the agent, which can look up a member by its id. */
export function withKnownHosts(
  entries: readonly WaitingEntry[],
  members: ReadonlyMap<string, Omit<Host, 'member'>>,
): readonly WaitingEntry[] {
  const targets = new Set(entries.filter(isUnansweredDial).map(targetOf));
  const hosts = [...targets].flatMap((member) => {
    const knownHost = members.get(member);
    return knownHost === undefined ? [] : { ...knownHost, member };
  });
  return rewordUnansweredDials(entries, hosts);
}

function targetOf({ args }: WaitingEntry): string {
  return String(args?.['target']);
}

function withoutPeerId(multiaddr: string): string {
  return multiaddr.replace(/\/p2p\/\w+$/, '');
}
