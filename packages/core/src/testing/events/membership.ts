/** Members join and are revoked. */
import type { FaultEvent, Machine, World } from '../contract/index.ts';
import { bury } from '../machine/index.ts';
import { canLose, hasVoidAdmission, isRetiredIn } from '../truth/index.ts';
import { defineFault } from './define.ts';
import { minGuardedNodes } from './departures.ts';
import { nodeAt } from './pick.ts';

/** Joins stop at this many living nodes, or at `maxTotalNodes` nodes including dead ones. */
const maxLivingNodes = 24;
const maxTotalNodes = 96;

/** How long a joining node waits for an answer before it asks the next member. Milliseconds. */
const joinTimeoutMs = 1_000;

/**
 * A joining node tries members in turn until a sponsor answers. The first attempts are lost, and the answer is late.
 */
export const joinEvent: FaultEvent = defineFault(
  'join',
  (cluster, [pick = 0, lostRequests = 0, answerDelayMs = 0]) => {
    const livingCount = cluster.nodes.filter(({ isDead }) => !isDead).length;
    if (livingCount >= maxLivingNodes || cluster.nodes.length >= maxTotalNodes) return undefined;
    requestJoin(cluster, pick, lostRequests, answerDelayMs);
    return `a new node joins: ${lostRequests} requests are lost, and the answer takes ${answerDelayMs} ms`;
  },
);

function requestJoin(
  cluster: World,
  pick: number,
  lostRequests: number,
  answerDelayMs: number,
): void {
  const sponsor = nodeAt(cluster, pick);
  const retry = () => requestJoin(cluster, pick + 1, Math.max(0, lostRequests - 1), answerDelayMs);
  if (lostRequests > 0 || !mayAdmit(sponsor)) return cluster.after(joinTimeoutMs, retry);
  cluster.after(answerDelayMs, () => {
    if (!mayAdmit(sponsor)) return retry();
    const node = cluster.addNode(sponsor);
    node.start();
    if (isRetiredIn(cluster, sponsor.member)) stopIfRejected(node, sponsor);
  });
}

/** Switches off a node that a retired sponsor admitted and that no member accepts, as its operator would. */
function stopIfRejected(node: Machine, sponsor: Machine): void {
  node.cluster.after(60_000, () => {
    if (node.isGone) return;
    if (hasVoidAdmission(node, sponsor.member)) bury(node, 'advice');
    else stopIfRejected(node, sponsor);
  });
}

function mayAdmit({ isUp, isGone, member, replica }: Machine): boolean {
  return isUp && !isGone && replica?.admissions.mayAdmit(member) === true;
}

/**
 * An authority revokes a member whose containers keep running. Members ignore it, so the registers that it guards lose
 * its vote. The machine is switched off later, and keeps its space until it is forgotten.
 */
export const revokeEvent: FaultEvent = defineFault(
  'revoke',
  (cluster, [pick, commandNodePick, lastsMs = 0]) => {
    const node = nodeAt(cluster, pick);
    const commandNode = nodeAt(cluster, commandNodePick);
    const survivors = cluster.nodes.filter((each) => each.member !== node.member && !each.isGone);
    const hasGuardians = cluster.registers.setsOf(node.member).length > 0;
    const hasNoClone = cluster.nodesOf(node.member).length === 1;
    // The first founder is never revoked.
    if (node === cluster.nodes[0] || node.isGone || !hasNoClone || !hasGuardians) return undefined;
    if (survivors.length < minGuardedNodes || !survivors.includes(commandNode) || !commandNode.isUp)
      return undefined;
    if (!canLose(cluster, node)) return undefined;
    node.isGone = true;
    commandNode.take({ type: 'membership', entries: cluster.replicas.revoke(node.member) });
    cluster.after(lastsMs, () => bury(node, 'revoke'));
    return `${node.name} is revoked, and switched off after ${lastsMs} ms`;
  },
);
