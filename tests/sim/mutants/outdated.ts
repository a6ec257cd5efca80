// Situations in which a node acts on outdated knowledge for a moment that random runs seldom hit.
import { cutLink, minute, nodeAt, type Simulator, startCluster, tuning, wait } from './helpers.ts';

/** Containers took addresses after the last count, so blocks look empty when they are due to be withdrawn. */
function countOutdated(sim: Simulator): string | undefined {
  const lowWatermarks = { ...tuning, lowFree: 1, highFree: 1, withdrawAfterMs: 5_000 };
  const cluster = startCluster(sim, 1, 3, { tuning: lowWatermarks });
  const node = nodeAt(cluster, 0);
  for (let count = 0; count < 100; count += 1) node.containers.add();
  wait(cluster, minute);
  if (node.containers.running.length < 100) return 'the situation does not come about';
  node.take({ type: 'usage', blocks: [] });
  wait(cluster, minute);
  return cluster.violation?.message;
}

/** One node misses an update, and no connection is made afterwards. */
function gossipMissed(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 1, 3);
  const [author, lagging] = [nodeAt(cluster, 1), nodeAt(cluster, 2)];
  const deliver = lagging.take.bind(lagging);
  lagging.take = (input) => (input.type === 'gossip' ? undefined : deliver(input));
  author.take({ type: 'announce', body: { ...author.announcement(), name: 'renamed' } });
  wait(cluster, 10 * minute);
  return lagging.replica?.mark() === author.replica?.mark()
    ? undefined
    : 'a lost update stays lost';
}

/** A node with an offline block is told to leave while it cannot know whether it was forgotten. */
function leavesWhileIsolated(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 1, 5, { offlineBlocks: 1 });
  const node = nodeAt(cluster, 2);
  for (const other of cluster.nodes) if (other !== node) cutLink(cluster, node, other);
  wait(cluster, minute);
  cluster.tried.add('forgetAfter');
  node.take({ type: 'isolated', afterMs: minute });
  if (node.state?.register.doubt === undefined) return 'the situation does not come about';
  const deliver = node.take.bind(node);
  let opened = 0;
  node.take = (input) => (input.type === 'published' && ++opened > 9 ? undefined : deliver(input));
  node.take({ type: 'leave' });
  wait(cluster, minute);
  return opened > 0 ? 'a leaving node opens its block again' : cluster.violation?.message;
}

/** By name. */
export const outdatedSituations = { countOutdated, gossipMissed, leavesWhileIsolated } as const;
