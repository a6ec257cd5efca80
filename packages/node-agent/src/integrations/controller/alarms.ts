// Collects the alarms of all members through the agent of this node.

import type { MemberId } from '@hedgerow/core/crypto';
import { alarm } from '@hedgerow/core/internal/diagnostics';
import type { NodeAlarm, PeerStatus, Status } from '../../contract/status.ts';

/** Alarms by node name. A node that is missing did not answer, so its alarms are unknown. */
export type AlarmsByNode = ReadonlyMap<string, readonly NodeAlarm[]>;

/** The number of concurrent queries, and of members per poll for which the agent opens a connection. */
const batch = 8;

/**
 * Returns a function that polls members for their alarms. Each call asks all connected members. In a large cluster it
 * also asks the next few members to which this node has no connection.
 */
export function createAlarmPoll(
  queryAlarms: (member: MemberId) => Promise<readonly NodeAlarm[] | undefined>,
): (status: Pick<Status, 'name' | 'peers' | 'alarms'>) => Promise<AlarmsByNode> {
  let lastVisited = '';
  return async ({ name: self, peers: all, alarms: own }) => {
    const found = new Map<string, readonly NodeAlarm[]>([[self, own]]);
    const add = (name: string, alarms: readonly NodeAlarm[] | undefined): void => {
      if (alarms !== undefined) found.set(name, [...(found.get(name) ?? []), ...alarms]);
    };
    // Skip a former member whose name a current member has. After a rejoin, the Node belongs to the new member.
    const taken = new Set([self, ...all.filter(isAdmitted).map(({ name }) => name)]);
    const peers = all.filter((peer) => isAdmitted(peer) || !taken.has(peer.name));
    // Raise the alarm for each revoked node here. Members reject its connections, so it cannot report that itself.
    for (const { name, revoked } of peers)
      if (revoked) add(name, [alarm('revoked', 'revoked', {})]);
    const askable = peers.filter(({ revoked }) => !revoked);
    const apart = askable.filter((peer) => peer.apart);
    // Poll the unconnected members in rotation, continuing after the last one polled. The status lists peers in the
    // order of their ids.
    const later = apart.filter(({ member }) => member > lastVisited);
    const visited = [...new Set([...later, ...apart])].slice(0, batch);
    lastVisited = visited.at(-1)?.member ?? '';
    const targets = [...visited, ...askable.filter(({ connected }) => connected)];
    for (let at = 0; at < targets.length; at += batch) {
      const some = targets.slice(at, at + batch);
      const answers = await Promise.all(some.map(({ member }) => queryAlarms(member)));
      for (const [index, { name }] of some.entries()) add(name, answers[index]);
    }
    return found;
  };
}

function isAdmitted({ gone, revoked }: PeerStatus): boolean {
  return !gone && !revoked;
}
