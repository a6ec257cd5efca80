// Situations in which a node acts on outdated knowledge for a moment that random runs seldom hit.
import { at, clusterOf, minute, separate, type Testing, tuning, wait } from './stage.ts';

/** Containers took addresses after the last count, so blocks look empty when they are due to be withdrawn. */
function countOutdated(all: Testing): string | undefined {
  const sparing = { ...tuning, lowFree: 1, highFree: 1, withdrawAfterMs: 5_000 };
  const cluster = clusterOf(all, 1, 3, { tuning: sparing });
  const node = at(cluster, 0);
  for (let count = 0; count < 100; count += 1) node.containers.add();
  wait(cluster, minute);
  if (node.containers.running.length < 100) return 'the situation does not come about';
  node.take({ type: 'usage', blocks: [] });
  wait(cluster, minute);
  return cluster.violation?.message;
}

/** One node misses an update, and no connection is made afterwards. */
function gossipMissed(all: Testing): string | undefined {
  const cluster = clusterOf(all, 1, 3);
  const [author, deaf] = [at(cluster, 1), at(cluster, 2)];
  const take = deaf.take.bind(deaf);
  deaf.take = (input) => (input.type === 'gossip' ? undefined : take(input));
  author.take({ type: 'announce', body: { ...author.announcement(), name: 'renamed' } });
  wait(cluster, 10 * minute);
  return deaf.replica?.mark() === author.replica?.mark() ? undefined : 'a lost update stays lost';
}

/** A node with an offline block is told to leave while it cannot know whether it was forgotten. */
function leavesWhileIsolated(all: Testing): string | undefined {
  const cluster = clusterOf(all, 1, 5, { offlineBlocks: 1 });
  const node = at(cluster, 2);
  for (const other of cluster.nodes) if (other !== node) separate(cluster, node, other);
  wait(cluster, minute);
  cluster.tried.add('forgetAfter');
  node.take({ type: 'isolated', afterMs: minute });
  if (node.state?.register.doubt === undefined) return 'the situation does not come about';
  const take = node.take.bind(node);
  let opened = 0;
  node.take = (input) => (input.type === 'published' && ++opened > 9 ? undefined : take(input));
  node.take({ type: 'leave' });
  wait(cluster, minute);
  return opened > 0 ? 'a leaving node opens its block again' : cluster.violation?.message;
}

/** By name. */
export const outdated = { countOutdated, gossipMissed, leavesWhileIsolated } as const;
