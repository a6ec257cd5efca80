/** This node's current guardians, and whether a quorum of them is reachable. */
import type { MemberId } from '../../crypto/types.ts';
import { quorumOf } from '../../register/index.ts';
import { awaitsOperator, isReachable } from '../members/index.ts';
import { estateOf, type NodeState } from '../state/index.ts';

/**
 * True while this node stores its register alone, as far as it knows: initially, or after the cluster has shrunk to two
 * members.
 */
export function storesRegisterAlone({ register, member, store }: NodeState): boolean {
  const set = register.proposing?.proposer.set;
  if (set === undefined || set.epoch === 1) return true;
  return set.members.every((each) => each.member === member && each.store === store);
}

/** This node's guardians, and how many of them are reachable. */
export interface Guardians {
  readonly epoch: number;
  readonly members: readonly MemberId[];
  readonly quorum: number;
  readonly reachable: number;
}

/**
 * The current guardians; no members means that this node stores its register alone. New guardians count only once a
 * quorum of them is seeded: if the node dies before that, the previous ones still hold the register.
 */
export function guardiansOf(state: NodeState): Guardians {
  const { set: latest, phase } = state.register.proposing?.proposer ?? {};
  const set =
    latest === undefined || phase?.kind === 'seeding' ? estateOf(state).guardians : latest;
  const members = set.members.map(({ member }) => member);
  if (members.length === 0) return { epoch: 1, members, quorum: 1, reachable: 1 };
  const reachable = members.filter(
    (member) => isReachable(state, member) && !awaitsOperator(state, member),
  ).length;
  return { epoch: set.epoch, members, quorum: quorumOf(set), reachable };
}

/**
 * True while a quorum of this node's guardians is reachable, so that it can record space that it receives. That
 * includes a leaving node, which passes the space on: it may be a dead member's last reachable guardian.
 */
export function hasOwnQuorum(state: NodeState): boolean {
  const { quorum, reachable } = guardiansOf(state);
  return reachable >= quorum;
}
