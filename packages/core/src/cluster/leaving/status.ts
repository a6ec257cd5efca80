/** Says what a leave waits for. Reads the state, and changes nothing. */
import { waiting } from '../../diagnostics/index.ts';
import type { Env, Waiting } from '../contract/index.ts';
import { countHeldAddresses } from '../fences/index.ts';
import { seemsAlive } from '../members/index.ts';
import { estateOf, type NodeState } from '../state/index.ts';

type StatusEnv = Pick<Env, 'replica' | 'nowMs'>;

/** Members normally replace a guardian within seconds, so one is named only after this time. Milliseconds. */
const overdueAfterMs = 30_000;

/** The waiting code of a node that is leaving. Without `env`, it names no member. */
export function waitingToLeave(state: NodeState, env: StatusEnv): Waiting {
  const addresses = countHeldAddresses(state);
  if (addresses > 0) return waiting('leaving', 'migration', { addresses });
  const { holdings } = estateOf(state);
  const inUse = holdings.filter(({ use }) => use === 'committed').length;
  if (inUse > 0) return waiting('leaving', 'containers', { blocks: inUse });
  const holdDownCount = state.holdDownDeadlines.size;
  if (holdDownCount > 0) return waiting('leaving', 'hold-down', { blocks: holdDownCount });
  const hasRecipient = [...state.peers.values()].some((peer) => peer.connected && !peer.isLeaving);
  if (!hasRecipient) return waiting('leaving', 'no-recipient', {});
  return (env && waitingAsGuardian(state, env)) ?? waiting('leaving', 'handover', {});
}

/** Names a member that keeps this node as a guardian. An unreachable one comes first, because others may wait for it too. */
function waitingAsGuardian(state: NodeState, env: StatusEnv): Waiting | undefined {
  const { members = [], sinceMs = env.nowMs } = state.awaitedByLeave ?? {};
  const [member] = members;
  if (member === undefined || env.nowMs - sinceMs < overdueAfterMs) return undefined;
  const { registers } = env.replica;
  const absent = members.find(
    (each) => !registers.isGone(each) && !seemsAlive({ state, env }, each),
  );
  if (absent !== undefined) return waiting('leaving', 'unreachable', { member: absent });
  return waiting('leaving', registers.isGone(member) ? 'stranded' : 'needed', { member });
}
