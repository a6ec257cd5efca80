// Upgrades of a Kubernetes node group with default timers: a third of the nodes is drained and replaced at a time, and
// each machine is switched off seconds after its last pod has ended. No operator types a command.
import { prefixOf, sizeOf } from '@hedgerow/core/address';
import { allCheckers, bury, Cluster, Random, type SimNode } from '@hedgerow/core/testing';
import { createBaseSharer } from '../../../bench/churn/sharedBases.ts';
import { claimsRunDir } from '../../../packages/node-agent/src/testing/claimsRunDir.ts';
import {
  cooldownTransferChecker,
  openBlocksKeptChecker,
} from '../../../packages/node-agent/src/testing/drains/checkers.ts';
import { managerOf } from '../../../packages/node-agent/src/testing/drains/manager.ts';

/** The size of a run. In each of the `rounds`, every node is replaced. */
export interface Upgrades {
  readonly nodes: number;
  readonly rounds: number;
}

const pool = { name: 'pods', prefix: '10.96.0.0/16', blockLength: 26, subnet: 'pool' } as const;
const podsPerNode = 2;
/** The invariants of addresses, ownership and alarms. The main mix checks the others, which are costly at this size. */
const checkedInvariants = new Set(['S1', 'S2', 'S3', 'S4']);

/** Runs one seed, and returns its cluster. Throws if an invariant breaks, a pod does not start, or space is lost. */
export function upgradeNodeGroup(seed: number, { nodes, rounds }: Upgrades): Cluster {
  const random = new Random(seed, 72);
  const cluster = new Cluster(seed, nodes, {
    pools: [pool],
    checkers: () => [
      ...allCheckers().filter(({ invariant }) => checkedInvariants.has(invariant)),
      openBlocksKeptChecker(),
      cooldownTransferChecker(),
      createBaseSharer(),
    ],
    checkpoints: { entries: 1_024, everyMs: 60_000 },
    offlineBlocks: random.chance(0.25) ? 1 : 0,
    zones: random.chance(0.5) ? 3 : 0,
    tokenPlaces: 1,
    runDir: claimsRunDir,
  });
  startPods(cluster, cluster.nodes);
  for (let round = 0; round < rounds; round += 1) {
    const old = running(cluster);
    while (old.length > 0) {
      const length = Math.min(old.length, Math.ceil(nodes / 3));
      replace(
        cluster,
        random,
        Array.from({ length }).flatMap(() => old.splice(random.below(old.length), 1)),
      );
    }
    until(cluster, 'only the running nodes are members', () =>
      running(cluster).every(({ replica }) => replica?.present.size === nodes),
    );
    until(
      cluster,
      'the running nodes own the whole pool',
      () => ownedByRunning(cluster) === sizeOf(prefixOf(pool.prefix)),
    );
    runFor(cluster, 30_000);
  }
  return cluster;
}

function running({ nodes }: Cluster): SimNode[] {
  return nodes.filter(({ isUp }) => isUp);
}

/** Drains and deletes the nodes. Odd seeds merely cordon them. Their replacements join either before that or afterwards. */
function replace(cluster: Cluster, random: Random, old: readonly SimNode[]): void {
  const manager = managerOf(cluster);
  const isSurge = random.chance(0.5);
  if (isSurge) join(cluster, old.length);
  if (cluster.seed % 2 === 0) manager.drain(...old);
  else manager.cordon(...old);
  for (const node of old) {
    const evictedMs = 3_000 + random.below(5_000);
    const offMs = evictedMs + 1_500 + random.below(1_500);
    cluster.after(evictedMs, () => {
      while (node.containers.del(0) !== undefined);
    });
    cluster.after(offMs, () => destroy(node));
  }
  for (const ms of [8_000, 4_000]) {
    runFor(cluster, ms);
    manager.delete(...old.filter(({ isDead }) => isDead));
  }
  if (!isSurge) join(cluster, old.length);
}

/** Switches a machine off, and frees its memory. */
function destroy(node: SimNode): void {
  bury(node, 'die');
  Object.assign(node.disk, { updates: [], history: [], checkpoint: undefined });
  node.memory.forget();
}

function join(cluster: Cluster, count: number): void {
  const sponsors = running(cluster);
  const joined = Array.from({ length: count }, () => cluster.addNode());
  for (const node of joined) {
    node.start();
    cluster.links.connect(node, sponsors[node.index % sponsors.length] as SimNode);
  }
  startPods(cluster, joined);
}

function startPods(cluster: Cluster, nodes: readonly SimNode[]): void {
  const isReady = ({ state }: SimNode): boolean =>
    [...(state?.blocks.values() ?? [])].some(({ phase }) => phase === 'open');
  until(cluster, 'the new nodes are ready', () => nodes.every(isReady));
  for (const { containers } of nodes)
    for (let pod = 0; pod < podsPerNode; pod += 1) containers.add();
  runFor(cluster, 6_000);
  const failed = nodes.find(({ containers }) => containers.running.length < podsPerNode);
  if (failed !== undefined) throw new Error(`a pod does not start on ${failed.name}`);
}

function ownedByRunning(cluster: Cluster): bigint {
  return running(cluster)
    .flatMap(({ disk }) => disk.register.estate.holdings)
    .reduce(
      (sum, { prefix, use }) => (use === 'resting' ? sum : sum + sizeOf(prefixOf(prefix))),
      0n,
    );
}

function runFor(cluster: Cluster, ms: number): void {
  cluster.runUntil(cluster.nowMs + ms);
  const { violation } = cluster;
  if (violation !== undefined)
    throw new Error(`${violation.invariant}: ${violation.message}`, { cause: cluster });
}

function until(cluster: Cluster, what: string, condition: () => boolean): void {
  const sinceMs = cluster.nowMs;
  while (!condition()) {
    if (cluster.nowMs - sinceMs > 600_000)
      throw new Error(`not within 10 minutes from ${sinceMs / 1_000} s: ${what}`, {
        cause: cluster,
      });
    runFor(cluster, 1_000);
  }
}
