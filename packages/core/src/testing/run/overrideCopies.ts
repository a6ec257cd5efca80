/** The operator's step for a copied state directory that no peer can confirm: one start with `--alone`. */
import { lacksVoucher, membersAwaitedToConfirmCopy } from '../../cluster/register/index.ts';
import type { Machine, World } from '../contract/index.ts';

/** How long the operator lets a copy wait for its peers, in milliseconds. */
const peerTimeoutMs = 120_000;

/** Restarts each copy that waits for a machine which will not return, or for a voucher. Repeats while any copy is unconfirmed. */
export function startStuckCopiesAlone(cluster: World): void {
  if (!cluster.nodes.some(isUnconfirmedCopy)) return;
  cluster.after(peerTimeoutMs, () => {
    for (const node of cluster.nodes.filter(waitsForLostPeer)) {
      cluster.say(() => `— the operator starts the copy on ${node.name} with --alone`);
      node.crash('advice', false);
      node.start({ isAlone: true });
    }
    startStuckCopiesAlone(cluster);
  });
}

function isUnconfirmedCopy({ disk, isGone }: Machine): boolean {
  return !isGone && (disk.isCopied === true || disk.clones?.isUnconfirmed === true);
}

function waitsForLostPeer({ cluster, state, replica, member, isGone }: Machine): boolean {
  if (state === undefined || replica === undefined || state.isInDoubt || isGone) return false;
  const countMachines = (each: string): number =>
    cluster.nodesOf(each).filter((node) => !node.isGone).length;
  const awaitedMembers = membersAwaitedToConfirmCopy({ state, env: { replica } });
  if (countMachines(member) !== 1) return false;
  if (awaitedMembers.length === 0) return lacksVoucher(state);
  return awaitedMembers.some((each) => countMachines(each) === 0);
}
