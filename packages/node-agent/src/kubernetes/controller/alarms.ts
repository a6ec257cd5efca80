// Collects the alarms of all members through the agent of this node.

import type { MemberId } from '@hedgerow/core/internal/crypto';
import { alarm } from '@hedgerow/core/internal/diagnostics';
import type { NodeAlarm, PeerStatus, Status } from '../../contract/status.ts';

/** Alarms by node name. A node that is missing did not answer, so its alarms are unknown. */
export type AlarmsByNode = ReadonlyMap<string, readonly NodeAlarm[]>;

/** The number of concurrent queries, and of members per poll for which the agent opens a connection. */
const batchSize = 8;

/**
 * Returns a function that polls members for their alarms. Each call asks all connected members. In a large cluster it
 * also asks the next few members to which this node has no connection.
 */
export function createAlarmPoll(
  queryAlarms: (member: MemberId) => Promise<readonly NodeAlarm[] | undefined>,
): (status: Pick<Status, 'name' | 'peers' | 'alarms'>) => Promise<AlarmsByNode> {
  let lastPolledMember = '';
  return async ({ name: self, peers: all, alarms: own }) => {
    const alarmsByNode = new Map<string, readonly NodeAlarm[]>([[self, own]]);
    const add = (name: string, alarms: readonly NodeAlarm[] | undefined): void => {
      if (alarms !== undefined)
        alarmsByNode.set(name, [...(alarmsByNode.get(name) ?? []), ...alarms]);
    };
    // Skip a former member whose name a current member has. After a rejoin, the Node belongs to the new member.
    const currentNames = new Set([self, ...all.filter(isAdmitted).map(({ name }) => name)]);
    const peers = all.filter((peer) => isAdmitted(peer) || !currentNames.has(peer.name));
    // Raise the alarm for each revoked node here. Members reject its connections, so it cannot report that itself.
    for (const { name, revoked } of peers)
      if (revoked) add(name, [alarm('revoked', 'revoked', {})]);
    const queryablePeers = peers.filter(({ revoked }) => !revoked);
    const unconnected = queryablePeers.filter((peer) => peer.apart);
    // Poll the unconnected members in rotation, continuing after the last one polled. The status lists peers in the
    // order of their ids.
    const peersAfterLastPolled = unconnected.filter(({ member }) => member > lastPolledMember);
    const onDemandPeers = [...new Set([...peersAfterLastPolled, ...unconnected])].slice(
      0,
      batchSize,
    );
    lastPolledMember = onDemandPeers.at(-1)?.member ?? '';
    const targets = [...onDemandPeers, ...queryablePeers.filter(({ connected }) => connected)];
    for (let at = 0; at < targets.length; at += batchSize) {
      const chunk = targets.slice(at, at + batchSize);
      const answers = await Promise.all(chunk.map(({ member }) => queryAlarms(member)));
      for (const [index, { name }] of chunk.entries()) add(name, answers[index]);
    }
    return alarmsByNode;
  };
}

function isAdmitted({ gone, revoked }: PeerStatus): boolean {
  return !gone && !revoked;
}
