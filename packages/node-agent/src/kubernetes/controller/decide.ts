/**
 * Decides from the Kubernetes Nodes which members to forget, by the policy in `forgetting/`, and which must leave. It
 * does no I/O. A member that never had a Node is left alone.
 */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { PeerStatus } from '../../contract/status.ts';
import {
  type ClusterObservation,
  decideForgets,
  type ForgetHistory,
  uniquelyNamedPeers,
  wasTracked,
} from '../../member/forgetting/policy.ts';
import type { Nodes } from '../client/index.ts';

/** What the controller observed in one poll. */
export interface NodeObservation extends ClusterObservation {
  readonly nodes: Nodes;
  /** The members that are known to have lost their Node, even if another Node has its name. */
  readonly deleted?: ReadonlySet<MemberId> | undefined;
}

/** The members to forget, and those to order to leave. */
export interface DepartureDecision extends ReturnType<typeof decideForgets> {
  readonly leave: readonly PeerStatus[];
  /** The node of this controller's own agent is to leave too. */
  readonly shouldSelfLeave: boolean;
}

/** Decides which members to forget and which must leave. Chooses none if the agent's own Node is missing. */
export function decideDepartures(
  memory: ForgetHistory,
  observation: NodeObservation,
): DepartureDecision {
  const { nodes, deleted } = observation;
  // A replaced member gets a name of its own, because the policy skips members that share one.
  const renamedPeers = observation.status.peers.map((peer) =>
    deleted?.has(peer.member) ? { ...peer, name: peer.member } : peer,
  );
  const status = { ...observation.status, peers: renamedPeers };
  if (!nodes.has(status.name)) {
    const problem = `no Node has this agent's name, ${status.name}: no member is forgotten, because these Nodes may belong to another cluster`;
    return { memory, forget: [], leave: [], shouldSelfLeave: false, problems: [problem] };
  }
  const verdict = decideForgets(memory, { ...observation, status }, ({ member, name }) => {
    const node = nodes.get(name);
    if (node !== undefined) return node.isOutOfService ? 'off' : 'present';
    return deleted?.has(member) || wasTracked(memory, member) ? 'absent' : 'untracked';
  });
  const { peers, duplicateNames } = uniquelyNamedPeers(status);
  const isLeaving = (name: string): boolean => nodes.get(name)?.isLeaving === true;
  return {
    ...verdict,
    // Include members that are `apart`, because sending the order opens an on-demand connection to them.
    leave: peers.filter(({ name, connected, apart }) => (connected || apart) && isLeaving(name)),
    shouldSelfLeave: !duplicateNames.has(status.name) && isLeaving(status.name),
  };
}
