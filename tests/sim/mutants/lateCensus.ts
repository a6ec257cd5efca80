// A situation in which a census takes space whose grant is published, and still in a sealed register's outbox.
import { estateOf, lose, notStaged } from './grantStage.ts';
import { at, clusterOf, forget, minute, type Testing, wait } from './stage.ts';

/** The heir of a forgotten member dies before it accepts anything, and is force-forgotten. The guardians are slow to drop its grants. */
export function censusBeforeDrop(all: Testing): string | undefined {
  const cluster = clusterOf(all, 8, 7);
  const [first, second, dead] = [at(cluster, 0), at(cluster, 1), at(cluster, 3)];
  const outbox = () => cluster.registers.of(dead.member).flatMap((estate) => estate.outbox);
  all.bury(dead, 'die');
  wait(cluster, minute);
  forget(cluster, dead, false);
  for (let ms = 0; ms < minute && outbox().length === 0; ms += 1) wait(cluster, 1);
  const body = outbox()[0]?.record.body;
  if (body === undefined) return `${notStaged}: the register is not sealed`;
  cluster.tried.add('dieBeyond');
  all.bury(first, 'die');

  let isSlow = true;
  const ownerInView = () => second.replica?.view.lookup(body.pool, body.prefix)?.owner;
  for (const node of cluster.nodes) {
    lose(node, (input) => {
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
  all.tellGiveUp(second, [first.member]);
  wait(cluster, 3 * minute);
  const early = cluster.violation;
  if (early !== undefined) return early.message;
  const isTaken = estateOf(second).holdings.some(({ prefix }) => prefix === body.prefix);
  if (!isTaken || outbox()[0]?.record.body.prefix !== body.prefix)
    return `${notStaged}: the census does not come before the drop`;

  isSlow = false;
  wait(cluster, 15 * minute);
  return (
    cluster.violation?.message ??
    (outbox().length > 0 ? 'the grant stays in the outbox' : undefined)
  );
}
