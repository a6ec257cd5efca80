// A situation in which a census takes space whose grant is published, and still in a sealed register's outbox.
import { dropInputs, estateOf, setupFailed } from './grantHelpers.ts';
import { forget, minute, nodeAt, type Simulator, startCluster, wait } from './helpers.ts';

/** The heir of a forgotten member dies before it accepts anything, and is force-forgotten. The guardians are slow to drop its grants. */
export function censusBeforeDrop(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 8, 7);
  const [first, second, dead] = [nodeAt(cluster, 0), nodeAt(cluster, 1), nodeAt(cluster, 3)];
  const outbox = () => cluster.registers.of(dead.member).flatMap((estate) => estate.outbox);
  sim.bury(dead, 'die');
  wait(cluster, minute);
  forget(cluster, dead, false);
  for (let ms = 0; ms < minute && outbox().length === 0; ms += 1) wait(cluster, 1);
  const body = outbox()[0]?.record.body;
  if (body === undefined) return `${setupFailed}: the register is not sealed`;
  cluster.tried.add('dieBeyond');
  sim.bury(first, 'die');

  let isSlow = true;
  const ownerInView = () => second.replica?.view.lookup(body.pool, body.prefix)?.owner;
  for (const node of cluster.nodes) {
    dropInputs(node, (input) => {
      if (input.type !== 'message' || input.message.type !== 'register') return false;
      const { owner } = input.message.ask;
      // The heir's register has no quorum, so a plain forget fails.
      if (owner === first.member) return true;
      return isSlow && owner === dead.member && ownerInView() !== dead.member;
    });
  }
  wait(cluster, minute);
  second.take({ type: 'forget', member: first.member, now: false });
  wait(cluster, 2 * minute);
  cluster.tried.add('forgetUnsafe');
  sim.tellGiveUp(second, [first.member]);
  wait(cluster, 3 * minute);
  const earlyViolation = cluster.violation;
  if (earlyViolation !== undefined) return earlyViolation.message;
  const isTaken = estateOf(second).holdings.some(({ prefix }) => prefix === body.prefix);
  if (!isTaken || outbox()[0]?.record.body.prefix !== body.prefix)
    return `${setupFailed}: the census does not come before the drop`;

  isSlow = false;
  wait(cluster, 15 * minute);
  return (
    cluster.violation?.message ??
    (outbox().length > 0 ? 'the grant stays in the outbox' : undefined)
  );
}
