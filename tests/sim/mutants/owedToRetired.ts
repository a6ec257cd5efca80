// Situations in which a running donor still has a grant in its outbox when the recipient is retired, and its register deleted.

import { remediesOf } from '@hedgerow/core/internal/cluster';
import { isRetired } from '@hedgerow/core/internal/replica';
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { advanceGenerations, checkpointCluster } from './checkpointHelpers.ts';
import {
  checkSingleHolder,
  dropInputs,
  estateOf,
  type Grant,
  grantBlock,
  pickGrantNodes,
  setupFailed,
} from './grantHelpers.ts';
import { forget, minute, nodeAt, type Simulator, wait } from './helpers.ts';

/** What became of the block before its recipient was retired. */
type GrantOutcome = 'unaccepted' | 'inherited';

function ownerOf(node: SimNode, { record: { body } }: Grant): string | undefined {
  return node.replica?.view.lookup(body.pool, body.prefix)?.owner;
}

function adviceOf({ state, replica, clock, cluster }: SimNode): readonly string[] {
  if (state === undefined || replica === undefined) return ['stopped'];
  const plan = remediesOf(state, { replica, nowMs: clock.localMs(cluster.nowMs) });
  return plan.map(({ action, members }) => `${action} ${members}`);
}

/** The donor gets no acknowledgement, and cannot read the recipient's register. */
function grantUnanswered(
  cluster: Cluster,
  donor: SimNode,
  recipient: SimNode,
  fate: GrantOutcome,
): Grant {
  dropInputs(donor, (input) => {
    if (input.type !== 'message') return false;
    const { message, from } = input;
    if (message.type === 'registerAnswer') return message.answer.owner === recipient.member;
    return from === recipient.member && message.type === 'ack';
  });
  if (fate === 'unaccepted')
    dropInputs(recipient, (input) => input.type === 'message' && input.message.type === 'grant');
  return grantBlock(cluster, donor, recipient);
}

/** An operator follows the donor's advice. The block must then be in one register, whose member owns it in the view. */
function grantToRetired(sim: Simulator, fate: GrantOutcome): string | undefined {
  const cluster = checkpointCluster(sim, 7);
  const [donor, recipient] = pickGrantNodes(cluster);
  const heir = nodeAt(cluster, 0);
  const grant = grantUnanswered(cluster, donor, recipient, fate);
  sim.bury(recipient, 'die');
  wait(cluster, 5_000);
  forget(cluster, recipient, true);
  wait(cluster, minute);
  if (estateOf(donor).outbox.length === 0) return `${setupFailed}: the grant is not in flight`;
  if (
    !advanceGenerations(heir, 6) ||
    donor.replica === undefined ||
    !isRetired(donor.replica, recipient.member)
  )
    return cluster.violation?.message ?? `${setupFailed}: the recipient is not retired`;

  const advice = adviceOf(donor);
  const expected =
    fate === 'inherited'
      ? []
      : [`power-off ${recipient.member}`, `force-forget ${recipient.member}`];
  if (advice.join() !== expected.join()) return `the donor advises [${advice}]`;
  if (advice.length > 0) {
    const orders = [cluster.replicas.giveUp(recipient.member, donor.member)] as const;
    cluster.tried.add('forgetUnsafe');
    cluster.givenUp.members.add(recipient.member);
    donor.take({ type: 'giveUp', orders, now: true });
    wait(cluster, 3 * minute);
    const outcome = donor.forgotten.at(-1);
    if (outcome?.outcome !== 'done') return `the force-forget ends with: ${outcome?.message}`;
  }
  if (estateOf(donor).outbox.length > 0) return 'the grant stays in the outbox';
  if (ownerOf(heir, grant) === recipient.member) return 'the retired member owns the block';
  if (cluster.nodes.flatMap((node) => (node.isUp ? adviceOf(node) : [])).length > 0)
    return 'a node still has advice';
  return checkSingleHolder(cluster, grant);
}

/** The retired recipient's machine is still on, so the operator may not force-forget it as it is. */
function owedAndLeftOn(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 7);
  const [donor, recipient] = pickGrantNodes(cluster);
  grantUnanswered(cluster, donor, recipient, 'unaccepted');
  recipient.crash('stop', false);
  wait(cluster, 5_000);
  forget(cluster, recipient, true);
  wait(cluster, minute);
  if (!advanceGenerations(nodeAt(cluster, 0), 6) || estateOf(donor).outbox.length === 0)
    return cluster.violation?.message ?? `${setupFailed}: no grant waits for a retired member`;
  sim.followAdvice(cluster);
  return cluster.violation?.message;
}

/** By name. */
export const owedToRetired = {
  owedAndLeftOn,
  owedAndUnaccepted: (sim: Simulator): string | undefined => grantToRetired(sim, 'unaccepted'),
  owedAndInherited: (sim: Simulator): string | undefined => grantToRetired(sim, 'inherited'),
};
