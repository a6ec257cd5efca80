/** Collects the inputs of the kernel's desired state that come from the cluster. */

import { isDraining } from '@hedgerow/core/internal/cluster';
import { isFenceInForce } from '@hedgerow/core/internal/fence';
import { isRemnant } from '@hedgerow/core/internal/pool';
import type { StoredNode } from '../../member/runtime/parts.ts';
import { isInFirstMigration, type KernelInputs } from '../index.ts';

type Node = Pick<StoredNode, 'env' | 'shell'>;

/** Membership and ownership as this node knows them now. */
export function clusterKernelInputs(
  node: Node,
): Pick<
  KernelInputs,
  | 'self'
  | 'view'
  | 'members'
  | 'isAdmitted'
  | 'isGone'
  | 'draining'
  | 'holdings'
  | 'fenced'
  | 'fencedRanges'
  | 'takeovers'
> {
  const { view, members, admissions, registers } = node.env.replica;
  const { member: self, fences = [] } = node.shell.state;
  return {
    self,
    view,
    members,
    isAdmitted: (member) => admissions.isAdmitted(member),
    isGone: (member) => registers.isGone(member),
    draining: [...(node.shell.state.drains?.listed ?? [])].filter((member) =>
      isDraining(node.shell.state, member),
    ),
    holdings: confirmedHoldings(node),
    fenced: [...fences].flatMap(([pool, fence]) => (isFenceInForce(fence) ? [pool] : [])),
    fencedRanges: [...fences].flatMap(([, fence]) => [fence.range, ...fence.held.values()].flat()),
    takeovers: new Map([...fences].filter(([, fence]) => isInFirstMigration(fence))),
  };
}

function confirmedHoldings({ env, shell: { state } }: Node): KernelInputs['holdings'] {
  // Do not trust the stored register before it is confirmed, because this member may have been forgotten.
  if (!state.booted && state.blocks.size === 0) return undefined;
  const { registers, admissions } = env.replica;
  if (registers.isGone(state.member) || admissions.isRevoked(state.member)) return [];
  return state.register.value.estate.holdings.filter((each) => !isRemnant(each));
}
