/** The reason that a refused container gets while this node waits for hosts that do not answer. */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { shellSafeName } from '@hedgerow/core/internal/diagnostics';
import type { Status } from '../../contract/status.ts';
import { commandLineName } from '../../member/status/recovery.ts';
import { hostText, isCausedByOutage, isUnansweredDial, lacksDonors } from '../../support/outage.ts';
import { formatList, printable } from '../../support/text.ts';

/** The most hosts to name. `agent.json` limits the length of a reason. */
const maxNamedHosts = 3;

/** True for a waiting entry that ends when the missing hosts answer. */
export function waitsForHosts(state: Status['state'], entry: Status['waiting'][number]): boolean {
  return isCausedByOutage(entry) || (state === 'isolated' && lacksDonors(entry));
}

/**
 * Names the missing hosts and the next command. Undefined if this node does not wait for them, or if an alarm or a
 * rejected connection shows that starting them may not help.
 */
export function missingHostsText(
  { state, alarms, waiting }: Pick<Status, 'state' | 'alarms' | 'waiting'>,
  members: ReadonlyMap<MemberId, { readonly name: string; readonly dial: readonly string[] }>,
  adviseRemoval: (lost: readonly MemberId[]) => string,
): string | undefined {
  if (alarms.length > 0 || !waiting.some((each) => waitsForHosts(state, each))) return undefined;
  const failedConnections = waiting.filter(({ code }) => code === 'connection');
  if (!failedConnections.every(isUnansweredDial)) return undefined;
  const targets = new Set(failedConnections.map(({ args }) => String(args?.['target'])));
  const missingMembers = [...targets].filter((target) => members.has(target));
  const [first] = missingMembers;
  if (first === undefined) return undefined;
  const hosts = missingMembers.map((member) => {
    const { name, dial } = members.get(member) ?? {};
    return printable(hostText(shellSafeName(name, member), dial));
  });
  const cause = `this host cannot reach ${formatList(hosts, maxNamedHosts)}`;
  const hostLabel = missingMembers.length > 1 ? 'them' : commandLineName(members, first);
  return `${cause}. Start ${hostLabel}. ${adviseRemoval(missingMembers)}`;
}
