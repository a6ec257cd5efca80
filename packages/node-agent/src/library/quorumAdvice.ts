/** Tells why a replica has no quorum. Lost volumes need `force`, and moved ones need `alone`. */
import type { Agent } from '../contract/agent.ts';

/** Replicas that were removed by force never learn of it among themselves. */
export const eraseVolumesAdvice: string =
  'erase their volumes: if they start again, they can form their old majority and allocate addresses twice.';

/** The remedy for a lost majority. */
export const lostMajorityAdvice: string =
  'Start the other replicas. If their volumes are lost, call remove() with `force` on a replica that has kept its volume.';

/** The remedy for moved volumes that wait for a lost one. */
export const movedVolumeAdvice: string =
  'A replica whose volume was moved or restored does not vote until the others confirm it, so start them. Only if their volumes are lost, and each moved volume is the latest and only copy, open the moved replicas once with `alone: true`.';

/** True if this replica cannot finish its start until others confirm its moved volume. */
export function awaitsVolumeConfirmation(agent: Agent): boolean {
  return agent.status().waiting.some(({ code, cause }) => code === 'start' && cause === 'copied');
}

/** True if a majority of the voters is connected, but forms no quorum. That is also so during an election. */
export function areVotesWithheld(agent: Agent): boolean {
  const { state, voters = [] } = agent.status().sharedNames ?? {};
  const connectedVoters = agent
    .members()
    .filter((each) => each.connected && voters.includes(each.member));
  return state === 'no-quorum' && connectedVoters.length > voters.length / 2;
}

/** True if the missing quorum points to a moved volume, here or on a connected replica. */
export function needsAloneOption(agent: Agent): boolean {
  return awaitsVolumeConfirmation(agent) || areVotesWithheld(agent);
}
