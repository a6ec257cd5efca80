/** What the shell and `status` need to know about the hold-downs of a node. Reads the state, changes nothing. */
import { waiting } from '../../diagnostics/index.ts';
import type { Holding } from '../../estate/index.ts';
import { overdueHoldDowns } from '../blocks/index.ts';
import type { Waiting } from '../contract/index.ts';
import { canTake } from '../register/index.ts';
import { type NodeState, stateOf } from '../state/index.ts';

/** An entry names at most so many addresses. */
const mostNamed = 16;

/** The holdings to probe now. None without a quorum: silence may then mean that this node is cut off. */
export function dueForProbe(state: NodeState, nowMs: number): readonly Holding[] {
  return canTake(state) ? overdueHoldDowns(state, nowMs) : [];
}

/** Why hold-downs last longer than their time: one entry for each pool and cause. */
export function waitingForHoldDowns(state: NodeState): readonly Waiting[] {
  const { extended, pools } = stateOf(state);
  if (extended.size === 0) return [];
  return [...pools.keys()].flatMap((pool) => {
    const all = [...extended].flatMap(([key, each]) => (key.startsWith(`${pool} `) ? [each] : []));
    const live = [...new Set(all.flatMap((each) => ('addresses' in each ? each.addresses : [])))];
    const answers = { pool, addresses: live.slice(0, mostNamed), count: live.length };
    const detail = all.find((each) => each.cause === 'probe-failed')?.detail;
    const isInContact = all.some(({ cause }) => cause === 'contact');
    return [
      ...(isInContact ? [waiting('hold-down', 'contact', { pool })] : []),
      ...(live.length === 0 ? [] : [waiting('hold-down', 'answers', answers)]),
      ...(detail === undefined ? [] : [waiting('hold-down', 'probe-failed', { pool, detail })]),
    ];
  });
}
