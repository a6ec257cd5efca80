// Situations for mutants of the floor. A recipient drops the counter of a donor that still runs, as a wrong checkpoint would have it
// do, and one of that donor's grants turns up again.
import type { Change } from '@hedgerow/core/internal/estate';
import { featureLevel } from '@hedgerow/core/internal/membership';
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import {
  checkSingleHolder,
  dropInputs,
  estateOf,
  type Grant,
  grantBlock,
  pickGrantNodes,
  setupFailed,
} from './grantHelpers.ts';
import { forget, minute, nodeAt, type Simulator, tuning, wait } from './helpers.ts';

/** A settled cluster with the checkers of these invariants. That of S2 would object to the alarm about the late grant. */
function setUp({ allCheckers, Cluster }: Simulator, invariants: readonly string[]): Cluster {
  const checkers = () => allCheckers().filter(({ invariant }) => invariants.includes(invariant));
  const cluster = new Cluster(1, 7, { checkers, tuning, featureLevels: [featureLevel] });
  wait(cluster, 5 * minute);
  return cluster;
}

/** Has a node write a change that its reducer would not choose. */
function forceChange(cluster: Cluster, node: SimNode, change: Change): void {
  (node.state?.queue as unknown[] | undefined)?.push({ kind: 'change', change });
  node.take({ type: 'tick' });
  wait(cluster, 2_000);
}

/** The recipient restarts on an old disk and its set stays behind, so that only its register stands in the way of the old grant. */
function replay(
  cluster: Cluster,
  donor: SimNode,
  recipient: SimNode,
  old: OldGrant,
): string | undefined {
  dropInputs(recipient, (input) => {
    if (input.type !== 'message') return input.type === 'gossip';
    return input.message.type.startsWith('sync');
  });
  for (const fault of ['restore', 'rollback']) cluster.tried.add(fault);
  recipient.crash('test', false);
  recipient.disk.rollBack(recipient.disk.history.length - old.writes);
  recipient.memory.forget();
  recipient.start();
  wait(cluster, minute);
  if (!recipient.state?.booted) return `${setupFailed}: the recipient does not start`;
  recipient.take({ type: 'message', from: donor.member, message: old.grant });
  wait(cluster, 5_000);
  return checkSingleHolder(cluster, old.grant);
}

/** A grant, and how many writes its recipient's disk had before it. */
interface OldGrant {
  readonly grant: Grant;
  readonly writes: number;
}

/** A grant arrives again after its recipient has passed the block on and dropped the counter. */
function lateGrant(sim: Simulator): string | undefined {
  const cluster = setUp(sim, ['S1', 'S3']);
  const [donor, recipient, third] = pickGrantNodes(cluster);
  const writes = recipient.disk.history.length;
  const grant = grantBlock(cluster, donor, recipient);
  grantBlock(cluster, recipient, third, grant);
  forceChange(cluster, recipient, { kind: 'dropCounter', member: donor.member });
  return replay(cluster, donor, recipient, { grant, writes });
}

/** The same with the second grant, after both have dropped their counters and begun to count again. */
function lateGrantCountedAgain(sim: Simulator): string | undefined {
  // The checker of S3 takes two grants under one number for a fault.
  const cluster = setUp(sim, ['S1']);
  const [donor, recipient, third] = pickGrantNodes(cluster);
  const writes = recipient.disk.history.length;
  grantBlock(cluster, donor, recipient);
  const grant = grantBlock(cluster, donor, recipient);
  grantBlock(cluster, recipient, third, grant);
  forceChange(cluster, recipient, { kind: 'dropCounter', member: donor.member });
  forceChange(cluster, donor, { kind: 'prune', member: recipient.member });
  // With a floor of its own, the donor grants in generation 1.
  grantBlock(cluster, third, donor);
  forceChange(cluster, donor, { kind: 'dropCounter', member: third.member });
  grantBlock(cluster, donor, recipient);
  if (estateOf(recipient).in[donor.member] !== 1) return `${setupFailed}: the counter is not 1`;
  return replay(cluster, donor, recipient, { grant, writes });
}

/** A grant is never acknowledged. Its recipient passes the block on, drops the counter, and is forgotten. */
function takeBackBelowFloor(sim: Simulator): string | undefined {
  const cluster = setUp(sim, ['S1', 'S3']);
  const [donor, recipient, third] = pickGrantNodes(cluster);
  dropInputs(donor, (input) => input.type === 'message' && input.message.type === 'ack');
  const grant = grantBlock(cluster, donor, recipient);
  grantBlock(cluster, recipient, third, grant);
  forceChange(cluster, recipient, { kind: 'dropCounter', member: donor.member });
  sim.bury(recipient, 'die');
  wait(cluster, 5_000);
  if (estateOf(donor).outbox.length === 0) return `${setupFailed}: the grant is not in flight`;
  forget(cluster, recipient, true);
  wait(cluster, 3 * minute);
  if (nodeAt(cluster, 0).replica?.registers.isGone(recipient.member) !== true)
    return cluster.violation?.message ?? `${setupFailed}: the recipient is not forgotten`;
  const isInOutbox = estateOf(donor).outbox.length > 0;
  return (
    checkSingleHolder(cluster, grant) ?? (isInOutbox ? 'the grant stays in the outbox' : undefined)
  );
}

/** A donor's first grant lies below the recipient's floor. An operator follows the alarm, and the block gets an owner again. */
function strandedBelowFloor(sim: Simulator): string | undefined {
  const cluster = setUp(sim, ['S1', 'S3']);
  const [donor, recipient, third] = pickGrantNodes(cluster);
  grantBlock(cluster, third, recipient);
  forceChange(cluster, recipient, { kind: 'dropCounter', member: third.member });
  const grant = grantBlock(cluster, donor, recipient);
  const isAlarmed = (): boolean =>
    recipient.state?.alarms.has(`checkpoint ${donor.member}`) === true;
  if (!isAlarmed()) return 'the recipient raises no alarm';
  sim.bury(donor, 'die');
  wait(cluster, minute);
  forget(cluster, donor, true);
  wait(cluster, 2 * minute);
  sim.allFaultEvents.find(({ name }) => name === 'forgetUnsafe')?.play(cluster, [0]);
  wait(cluster, 2 * minute);
  return checkSingleHolder(cluster, grant) ?? (isAlarmed() ? 'the alarm does not end' : undefined);
}

/** By name. */
export const lateGrants = {
  lateGrant,
  lateGrantCountedAgain,
  takeBackBelowFloor,
  strandedBelowFloor,
};
