/** Tells whether this node has only just regained its connections. */
import { possibleGuardians } from './ephemeral.ts';
import { type NodeContext, type NodeWithClock, redialMs } from './reachability.ts';

/**
 * True if most of this node's connections are very recent, so it cannot tell yet which members are unreachable.
 * Example: after a switch restarts, B reconnects at once and C some seconds later. In a large cluster only permanent
 * peers count, because on-demand connections are always recent. So are those of ephemeral members, which count
 * only while they may be guardians.
 */
export function hasJustReconnected(node: NodeContext & NodeWithClock): boolean {
  const { stayConnectedTo, peers, tuning } = node.state;
  const sinceMs = node.env.nowMs - Math.min(redialMs, tuning.heartbeatMs);
  let connectedCount = 0;
  let recentCount = 0;
  for (const member of possibleGuardians(node, [...(stayConnectedTo ?? peers).keys()])) {
    const { connected = false, connectedAtMs = 0 } = peers.get(member) ?? {};
    if (!connected) continue;
    connectedCount += 1;
    if (connectedAtMs > sinceMs) recentCount += 1;
  }
  return recentCount * 2 > connectedCount;
}
