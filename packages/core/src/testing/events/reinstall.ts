/** A host that has lost its state directory, and starts a new peer with `replaces`. */
import type { Cidr } from '../../address/types.ts';
import { planRemoval } from '../../cluster/reducer/index.ts';
import type { Machine } from '../contract/index.ts';
import type { SimNode } from '../machine/index.ts';
import { canLose, isRemoved } from '../truth/index.ts';
import { tellForget, tellGiveUp } from './departures.ts';

/** True if another peer stays, and no register with guardians loses its quorum. */
export function canReinstall(lost: Machine): boolean {
  const { cluster, member } = lost;
  const stays = (node: Machine): boolean =>
    !node.isGone && !node.isLeaving && !node.pendingLeave && !isRemoved(cluster, node.member);
  const others = cluster.nodes.filter((node) => node !== lost && stays(node));
  const isKnown = others.some((node) => !node.isUp || node.replica?.members.has(member));
  return isKnown && canLose(cluster, lost);
}

/** Starts a new peer on the host of `lost`, which keeps using these ranges. */
export function startReplacement(
  { cluster, member: former }: Machine,
  ranges: readonly Cidr[],
): Machine {
  const successor = cluster.addNode();
  const take = (step: 'remove' | 'end-pins' | 'end-known-pins'): void => {
    if (!successor.isUp) return;
    cluster.tried.add('forget');
    if (step === 'remove') removeFormer(successor, former);
    else if (step === 'end-pins') tellForget(successor, former, true);
    else successor.take({ type: 'endKnownPins', former, order: cluster.replicas.order(former) });
  };
  // The program calls from within a step of its agent.
  if (successor.program)
    successor.program.replaces = {
      former,
      ranges,
      remove: (step) => cluster.after(0, () => take(step)),
    };
  successor.start();
  return successor;
}

/** Like the library, it uses force where the plan asks for it, but against no other current member. */
function removeFormer(successor: Machine, former: string): void {
  const { cluster, state, replica, clock } = successor as SimNode;
  if (state === undefined || replica === undefined) return;
  const env = { replica, nowMs: clock.localMs(cluster.nowMs) };
  const forced = planRemoval({ state, env }, { lost: [former] }).steps.find(
    ({ action, members }) => action === 'force-forget' && members.includes(former),
  )?.members;
  if (forced === undefined) return tellForget(successor, former, false);
  if (forced.some((each) => each !== former && !replica.registers.isGone(each))) return;
  cluster.tried.add('forgetUnsafe');
  tellGiveUp(successor, forced);
}
