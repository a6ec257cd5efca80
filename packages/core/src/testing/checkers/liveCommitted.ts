/**
 * S4: every live address lies in a block that its member's register durably lists as open. `handedOver.ts` checks the
 * addresses of VMs' pods.
 */
import type { Checker, Machine } from '../contract/index.ts';
import { changedHoldings, wasGivenUp } from '../truth/index.ts';
import { isVmPodName } from './handedOver.ts';

interface BlockCounts {
  /** For each block, how many of the member's holdings list it as open. The count is 2 only for a cloned member. */
  readonly committed: Map<number, number>;
  /** For each block, the number of addresses that the member's containers use in it. */
  readonly live: Map<number, number>;
}

/**
 * Tracks the open blocks and the live addresses of each member. Two documented limits are counted instead of reported:
 * a clone may release a block that the original uses, or the reverse; and a member that was forgotten while it ran owns
 * no blocks for its containers.
 */
export function liveInOpenBlocks(): Checker {
  const countsByMember = new Map<string, BlockCounts>();
  const blocksOf = ({ member }: Machine): BlockCounts => {
    let blocks = countsByMember.get(member);
    if (blocks === undefined) {
      blocks = { committed: new Map(), live: new Map() };
      countsByMember.set(member, blocks);
    }
    return blocks;
  };
  const adjustCount = (counts: Map<number, number>, block: number, delta: number): void => {
    counts.set(block, (counts.get(block) ?? 0) + delta);
  };
  return {
    invariant: 'S4',
    says: 'every live address lies in a block committed by its node',
    claimed(node, address, name) {
      const { committed, live } = blocksOf(node);
      const block = address >> 8;
      adjustCount(live, block, 1);
      if (committed.get(block) || isVmPodName(name)) return undefined;
      const violation = `${node.name} has ${node.cluster.space.textOf(address)} on a container, and its block is not committed there`;
      return violationUnlessExcused(node, violation);
    },
    freed(node, address) {
      adjustCount(blocksOf(node).live, address >> 8, -1);
    },
    register(node, before, after) {
      const { committed, live } = blocksOf(node);
      const { space } = node.cluster;
      const { gone, come } = changedHoldings(before, after);
      for (const { pool, prefix, use } of gone) {
        if (use === 'committed') adjustCount(committed, space.range(pool, prefix).from, -1);
      }
      for (const { pool, prefix, use } of come) {
        if (use === 'committed') adjustCount(committed, space.range(pool, prefix).from, 1);
      }
      for (const { pool, prefix, use } of gone) {
        const block = space.range(pool, prefix).from;
        if (use !== 'committed' || committed.get(block) || !live.get(block)) continue;
        const violation = `${node.name} closed ${prefix} with ${live.get(block)} live addresses in it`;
        const problem = violationUnlessExcused(node, violation);
        if (problem !== undefined) return problem;
      }
      return undefined;
    },
  };
}

function violationUnlessExcused(node: Machine, violation: string): string | undefined {
  const { cluster, member } = node;
  if (!wasGivenUp(cluster, member) && !isAffectedByClone(node)) return violation;
  cluster.excuse(
    'S4',
    wasGivenUp(cluster, member) ? 'a forgotten node' : 'a cloned node',
    violation,
  );
  return undefined;
}

/**
 * True while a machine and its clone both act as this member, and then until the remaining one has read its register
 * from its guardians. A machine whose agent no longer starts counts for as long as its containers run.
 */
function isAffectedByClone({ cluster, member }: Machine): boolean {
  const nodes = cluster.nodesOf(member);
  const activeNodes = nodes.filter(
    ({ isGone, containers }) => !isGone || containers.running.length > 0,
  );
  if (nodes.length === 1) return false;
  const [soleNode] = activeNodes;
  const { state } = soleNode ?? {};
  return activeNodes.length > 1 || state?.booted !== true || state.quarantined;
}
