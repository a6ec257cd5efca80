// Situations for mutants of the floor. A recipient drops the counter of a donor that still runs, as a wrong checkpoint would have it
// do, and one of that donor's grants turns up again.
import type { Change } from '@hedgerow/core/estate';
import { featureLevel } from '@hedgerow/core/internal/levels';
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { cast, estateOf, type Grant, lose, move, notStaged, twoHolders } from './grantStage.ts';
import { at, forget, minute, type Testing, tuning, wait } from './stage.ts';

/** A settled cluster with the checkers of these invariants. That of S2 would object to the alarm about the late grant. */
function staged({ allCheckers, Cluster }: Testing, invariants: readonly string[]): Cluster {
  const checkers = () => allCheckers().filter(({ invariant }) => invariants.includes(invariant));
  const cluster = new Cluster(1, 7, { checkers, tuning, featureLevels: [featureLevel] });
  wait(cluster, 5 * minute);
  return cluster;
}

/** Has a node write a change that its reducer would not choose. */
function write(cluster: Cluster, node: SimNode, change: Change): void {
  (node.state?.queue as unknown[] | undefined)?.push({ kind: 'change', change });
  node.take({ type: 'tick' });
  wait(cluster, 2_000);
}

/** The recipient restarts on an old disk and its set stays behind, so that only its register stands in the way of the old grant. */
function replay(
  cluster: Cluster,
  donor: SimNode,
  recipient: SimNode,
  old: Old,
): string | undefined {
  lose(recipient, (input) => {
    if (input.type !== 'message') return input.type === 'gossip';
    return input.message.type.startsWith('sync');
  });
  for (const fault of ['restore', 'rollback']) cluster.tried.add(fault);
  recipient.crash('test', false);
  recipient.disk.rollBack(recipient.disk.history.length - old.writes);
  recipient.memory.forget();
  recipient.start();
  wait(cluster, minute);
  if (!recipient.state?.booted) return `${notStaged}: the recipient does not start`;
  recipient.take({ type: 'message', from: donor.member, message: old.grant });
  wait(cluster, 5_000);
  return twoHolders(cluster, old.grant);
}

/** A grant, and how many writes its recipient's disk had before it. */
interface Old {
  readonly grant: Grant;
  readonly writes: number;
}

/** A grant arrives again after its recipient has passed the block on and dropped the counter. */
function lateGrant(all: Testing): string | undefined {
  const cluster = staged(all, ['S1', 'S3']);
  const [donor, recipient, third] = cast(cluster);
  const writes = recipient.disk.history.length;
  const grant = move(cluster, donor, recipient);
  move(cluster, recipient, third, grant);
  write(cluster, recipient, { kind: 'dropCounter', member: donor.member });
  return replay(cluster, donor, recipient, { grant, writes });
}

/** The same with the second grant, after both have dropped their counters and begun to count again. */
function lateGrantCountedAgain(all: Testing): string | undefined {
  // The checker of S3 takes two grants under one number for a fault.
  const cluster = staged(all, ['S1']);
  const [donor, recipient, third] = cast(cluster);
  const writes = recipient.disk.history.length;
  move(cluster, donor, recipient);
  const grant = move(cluster, donor, recipient);
  move(cluster, recipient, third, grant);
  write(cluster, recipient, { kind: 'dropCounter', member: donor.member });
  write(cluster, donor, { kind: 'prune', member: recipient.member });
  // With a floor of its own, the donor grants in generation 1.
  move(cluster, third, donor);
  write(cluster, donor, { kind: 'dropCounter', member: third.member });
  move(cluster, donor, recipient);
  if (estateOf(recipient).in[donor.member] !== 1) return `${notStaged}: the counter is not 1`;
  return replay(cluster, donor, recipient, { grant, writes });
}

/** A grant is never acknowledged. Its recipient passes the block on, drops the counter, and is forgotten. */
function takeBackBelowFloor(all: Testing): string | undefined {
  const cluster = staged(all, ['S1', 'S3']);
  const [donor, recipient, third] = cast(cluster);
  lose(donor, (input) => input.type === 'message' && input.message.type === 'ack');
  const grant = move(cluster, donor, recipient);
  move(cluster, recipient, third, grant);
  write(cluster, recipient, { kind: 'dropCounter', member: donor.member });
  all.bury(recipient, 'die');
  wait(cluster, 5_000);
  if (estateOf(donor).outbox.length === 0) return `${notStaged}: the grant is not in flight`;
  forget(cluster, recipient, true);
  wait(cluster, 3 * minute);
  if (at(cluster, 0).replica?.registers.isGone(recipient.member) !== true)
    return cluster.violation?.message ?? `${notStaged}: the recipient is not forgotten`;
  const isLeft = estateOf(donor).outbox.length > 0;
  return twoHolders(cluster, grant) ?? (isLeft ? 'the grant stays in the outbox' : undefined);
}

/** A donor's first grant lies below the recipient's floor. An operator follows the alarm, and the block gets an owner again. */
function strandedBelowFloor(all: Testing): string | undefined {
  const cluster = staged(all, ['S1', 'S3']);
  const [donor, recipient, third] = cast(cluster);
  move(cluster, third, recipient);
  write(cluster, recipient, { kind: 'dropCounter', member: third.member });
  const grant = move(cluster, donor, recipient);
  const isAlarmed = (): boolean =>
    recipient.state?.alarms.has(`checkpoint ${donor.member}`) === true;
  if (!isAlarmed()) return 'the recipient raises no alarm';
  all.bury(donor, 'die');
  wait(cluster, minute);
  forget(cluster, donor, true);
  wait(cluster, 2 * minute);
  all.allFaultEvents.find(({ name }) => name === 'forgetUnsafe')?.play(cluster, [0]);
  wait(cluster, 2 * minute);
  return twoHolders(cluster, grant) ?? (isAlarmed() ? 'the alarm does not end' : undefined);
}

/** By name. */
export const lateGrants = {
  lateGrant,
  lateGrantCountedAgain,
  takeBackBelowFloor,
  strandedBelowFloor,
};
