/** L7: a node gets its offline blocks, and opens them after a reboot without reaching any member. */
import { withoutExcluded } from '../../cluster/blocks/index.ts';
import { phaseOf } from '../../cluster/index.ts';
import { isIsolated } from '../../cluster/register/index.ts';
import type { NodeState } from '../../cluster/state/index.ts';
import { ofUse } from '../../estate/index.ts';
import type { Checker, Machine } from '../contract/index.ts';
import { wallMsOf } from '../machine/index.ts';
import { hasNoQuorum } from '../truth/index.ts';

/** Steps of a start that has met no member, which ticks once a second, after which it must serve. */
const mostTicks = 30;

/** Watches starts on an empty run directory, and the marks at the end of the run. */
export function offlineServed(): Checker {
  const ticks = new Map<Machine, number>();
  return {
    invariant: 'L7',
    says: 'a node keeps its offline blocks, and allocates from them after a reboot while it is cut off',
    stepped(node, input) {
      const { state } = node;
      if (state?.offline === undefined) return undefined;
      if (input.type === 'start' && input.found?.length === 0) ticks.set(node, 0);
      else if (input.type === 'start' || input.type === 'connected') ticks.delete(node);
      const count = ticks.get(node);
      if (count === undefined || input.type !== 'tick') return undefined;
      ticks.set(node, count + 1);
      if (count < mostTicks || !isEntitled(node, state) || phaseOf(state, 2) === 'isolated')
        return undefined;
      return `${node.name} is cut off after a reboot, and does not open its offline blocks`;
    },
    settled({ nodes }) {
      return nodes.map(lackOf).find((lack) => lack !== undefined);
    },
  };
}

/** True if the disk has a valid confirmation, and nothing has happened that stops a node. */
function isEntitled(node: Machine, state: NodeState): boolean {
  const { blocks = [], confirmedAtMs, seenAtMs = 0, start } = node.disk.offline ?? {};
  if (state.booted || state.quarantined || state.isLeaving || state.register.doubt) return false;
  // `--forget-after` has passed without a quorum.
  if (isIsolated(state)) return false;
  if (state.offline?.count === 0 || blocks.length === 0 || confirmedAtMs === undefined)
    return false;
  if (blocks.some(({ pool, prefix }) => node.cluster.isTainted(pool, prefix))) return false;
  if ((node.wallErrorMs ?? 0) < 0) return false;
  const wallMs = wallMsOf(node);
  const isInTime = wallMs >= seenAtMs && wallMs < confirmedAtMs + state.tuning.forgetRestMs / 2;
  return isInTime && start === node.disk.register.estate.bootNonce;
}

/** A healthy node has a recent confirmation, no more marks than it wants, and fewer only if it has no reserve to open. */
function lackOf(node: Machine): string | undefined {
  const { cluster, state, name, member, disk, offlineBlocks = 0 } = node;
  if (state?.offline === undefined || !state.booted || state.quarantined) return undefined;
  if (state.isLeaving || state.register.doubt || cluster.liars.has(member)) return undefined;
  const { blocks = [], confirmedAtMs = 0 } = disk.offline ?? {};
  if (blocks.length > 0 && wallMsOf(node) - confirmedAtMs > 600_000)
    return `${name} has not renewed the confirmation of its offline blocks`;
  const { holdings } = withoutExcluded(state, disk.register.estate);
  for (const pool of state.pools.keys()) {
    const count = blocks.filter((block) => block.pool === pool).length;
    const what = `${name} has ${count} offline blocks of ${pool}, and wants ${offlineBlocks}`;
    if (count > offlineBlocks) return what;
    const isScarce = cluster.nodes.some((each) => each.state?.scarceUntilMs.has(pool));
    if (count === offlineBlocks || isScarce || state.fences?.get(pool)?.fenced.length) continue;
    const reserve = ofUse(holdings, pool, 'reserve');
    if (reserve.some(({ prefix }) => !cluster.isTainted(pool, prefix)))
      return hasNoQuorum(cluster, member) ? undefined : what;
  }
  return undefined;
}
