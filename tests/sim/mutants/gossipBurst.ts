// Gossip under load. The situation returns what is wrong, or nothing.
import type { Cluster, Parcel, SimNode } from '@hedgerow/core/testing';
import { minute, nodeAt, type Simulator, wait } from './helpers.ts';

const size = 16;

/** Each of these nodes announces a new name, one per millisecond. */
function rename(nodes: readonly SimNode[], name: string): void {
  for (const node of nodes) {
    node.take({ type: 'announce', body: { ...node.announcement(), name } });
    wait(node.cluster, 1);
  }
}

function isKnownToAll({ nodes }: Cluster, authors: readonly SimNode[], name: string): boolean {
  return nodes.every(({ isUp, replica }) => {
    return !isUp || authors.every(({ member }) => replica?.members.get(member)?.name === name);
  });
}

/** One change; a burst of changes; and another burst, in which a quarter of the nodes crash while their batches wait. */
export function gossipBurst({ allCheckers, Cluster }: Simulator): string | undefined {
  const sent = { updates: 0, messages: 0 };
  const counts = (parcel: Parcel): void => {
    if (!('update' in parcel)) return;
    sent.updates += 1;
    if (!parcel.isBatched) sent.messages += 1;
  };
  const cluster = new Cluster(1, size, {
    checkers: allCheckers,
    tokenPlaces: 4,
    linkMs: 1,
    counts,
  });
  const { nodes } = cluster;
  wait(cluster, minute);
  rename([nodeAt(cluster, 3)], 'quiet');
  wait(cluster, 50);
  if (!isKnownToAll(cluster, [nodeAt(cluster, 3)], 'quiet'))
    return 'a quiet cluster delays an update';
  Object.assign(sent, { updates: 0, messages: 0 });
  for (const name of ['one', 'two', 'three', 'four']) rename(nodes, name);
  wait(cluster, 500);
  if (!isKnownToAll(cluster, nodes, 'four')) return 'a batch waits for too long';
  if (sent.messages > sent.updates / 3)
    return `${sent.updates} updates take ${sent.messages} messages`;
  const [crashing, others] = [nodes.slice(0, size / 4), nodes.slice(size / 4)];
  for (const name of ['five', 'six']) rename(others, name);
  wait(cluster, 10);
  if (isKnownToAll(cluster, others, 'six'))
    return 'the situation does not come about: no batch waits';
  cluster.tried.add('crash');
  for (const node of crashing) node.crash('test', false);
  wait(cluster, 3_000);
  if (!isKnownToAll(cluster, others, 'six'))
    return 'a batch that was lost in a crash is not replaced';
  for (const node of crashing) node.start();
  wait(cluster, minute);
  if (!isKnownToAll(cluster, others, 'six')) return 'a restarted node does not catch up';
  return cluster.violation?.message;
}
