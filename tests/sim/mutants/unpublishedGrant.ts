// Situations in which a recipient accepts a grant, and dies before it reports that.
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { forget, minute, nodeAt, type Simulator, startCluster, wait } from './helpers.ts';

/** A grant whose acceptance the recipient's guardians have decided, and no other member knows of. */
interface UnpublishedGrant {
  readonly taker: SimNode;
  readonly donor: SimNode;
}

/** Lets a node accept a grant, and drops its messages to the donor. Undefined if no member grants. */
function acceptWithoutAck(cluster: Cluster): UnpublishedGrant | undefined {
  const recipient = nodeAt(cluster, 2);
  const findDonor = () =>
    cluster.nodes
      .filter((node) => node !== recipient && node.index > 0)
      .find(({ member }) =>
        cluster.registers
          .of(member)
          .some(({ outbox }) => outbox.some(({ to }) => to === recipient.member)),
      );
  let donor: SimNode | undefined;
  for (let pod = 0; pod < 600 && donor === undefined; pod += 1) {
    recipient.containers.add();
    for (let ms = 0; ms < 300 && donor === undefined; ms += 1) {
      wait(cluster, 1);
      donor = findDonor();
    }
  }
  if (donor === undefined) return undefined;
  cluster.links.cut(recipient, donor);
  const { member } = donor;
  const before = cluster.registers.of(recipient.member)[0]?.in[member] ?? 0;
  for (let ms = 0; ms < 5_000; ms += 1) {
    wait(cluster, 1);
    if ((cluster.registers.of(recipient.member)[0]?.in[member] ?? 0) > before) break;
  }
  return { taker: recipient, donor };
}

/** A recipient accepts a grant, and dies together with the donor. Only one of their heirs gets the space. */
export function acceptedThenDeparted(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 1, 7);
  const grant = acceptWithoutAck(cluster);
  if (grant === undefined) return 'the situation does not come about: nobody gives';
  const { taker, donor } = grant;
  for (const node of [taker, donor]) sim.bury(node, 'die');
  wait(cluster, 5_000);
  forget(cluster, taker, true);
  forget(cluster, donor, true);
  wait(cluster, 10 * minute);
  return cluster.violation?.message;
}

/**
 * A recipient accepts a grant and dies. The donor, whose disk is full, reads that in the recipient's register. It is
 * killed if it drops the grant, whose record it could not store.
 */
export function droppedUnpublished(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 1, 7);
  const grant = acceptWithoutAck(cluster);
  if (grant === undefined) return 'the situation does not come about: nobody gives';
  const { taker, donor } = grant;
  sim.bury(taker, 'die');
  const isInOutbox = (): boolean =>
    cluster.registers
      .of(donor.member)
      .some(({ outbox }) => outbox.some(({ to }) => to === taker.member));
  if (!isInOutbox()) return 'the situation does not come about: nothing is on its way';
  cluster.tried.add('diskFull');
  donor.disk.isFull = true;
  for (let ms = 0; ms < 20 * minute && isInOutbox(); ms += 1) wait(cluster, 1);
  donor.disk.isFull = false;
  donor.crash('test', true);
  wait(cluster, 5_000);
  donor.start();
  // Long enough to find the recipient silent once more.
  wait(cluster, 40 * minute);
  const { view } = nodeAt(cluster, 0).replica ?? {};
  const [{ holdings, outbox } = { holdings: [], outbox: [] }] = cluster.registers.of(taker.member);
  const pieces = [...holdings, ...outbox.map(({ record }) => record.body)];
  const lost = pieces.find(({ pool, prefix }) => {
    return view?.lookup(pool, prefix)?.owner === donor.member;
  });
  return lost && `${lost.prefix} was given and taken, and nobody will ever hear of it`;
}
