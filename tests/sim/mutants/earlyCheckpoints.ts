// Situations in which ephemeral workers pass through a cluster whose regular checkpoints are six hours apart.
import type { Cluster, ClusterOptions, SimNode } from '@hedgerow/core/testing';
import { kill } from './deadEnds.ts';
import { setupFailed } from './grantHelpers.ts';
import { minute, nodeAt, type Simulator, wait } from './helpers.ts';

/** With 400 entries, four departures allow an early checkpoint. Smaller batches keep the situations short. */
const checkpoints = { entries: 400, everyMs: 360 * minute };
const batchSize = 4;

/** Starts lasting peers, and waits until they may vote. */
export function startPeers(
  sim: Simulator,
  size: number,
  overrides: Pick<ClusterOptions, 'checkers' | 'checkpoints'> = {},
): Cluster {
  const cluster = new sim.Cluster(5, size, {
    checkers: sim.allCheckers,
    ranges: true,
    pools: [{ name: 'pods', prefix: '10.244.0.0/16', blockLength: 24, subnet: 'block' }],
    checkpoints,
    ...overrides,
  });
  wait(cluster, 2 * minute);
  return cluster;
}

function startWorkers(cluster: Cluster, count = batchSize): readonly SimNode[] {
  const workers = Array.from({ length: count }, () => cluster.addNode(nodeAt(cluster, 0), true));
  for (const node of workers) node.start();
  wait(cluster, 10_000);
  return workers;
}

function killNoticeably(sim: Simulator, cluster: Cluster, workers: readonly SimNode[]): void {
  kill(sim, workers);
  wait(cluster, 4_000);
}

function remove(cluster: Cluster, { member }: SimNode, now: boolean): void {
  cluster.tried.add('forget');
  nodeAt(cluster, 0).take({ type: 'forget', member, now, order: cluster.replicas.order(member) });
  wait(cluster, 300);
}

/** Workers join, take a range each, die and are removed. The next ones may join two seconds later. */
export function passBatch(
  sim: Simulator,
  cluster: Cluster,
  { now = true, count = batchSize } = {},
): readonly SimNode[] {
  const workers = startWorkers(cluster, count);
  killNoticeably(sim, cluster, workers);
  for (const worker of workers) remove(cluster, worker, now);
  wait(cluster, 2_000);
  return workers;
}

function generationOf(cluster: Cluster): number {
  return nodeAt(cluster, 0).replica?.checkpoint?.generation ?? 0;
}

function checkGeneration(cluster: Cluster, expected: number): string | undefined {
  const generation = generationOf(cluster);
  const problem = `the checkpoint has generation ${generation} instead of ${expected}`;
  return cluster.violation?.message ?? (generation === expected ? undefined : problem);
}

/** Each batch is followed by a checkpoint. */
function checkpointPerBatch(sim: Simulator): string | undefined {
  const cluster = startPeers(sim, 3);
  passBatch(sim, cluster);
  passBatch(sim, cluster);
  return checkGeneration(cluster, 2);
}

/** A lasting member that was removed must not age at the workers' pace. */
function lastingMemberDeparts(sim: Simulator): string | undefined {
  const cluster = startPeers(sim, 4);
  const lost = nodeAt(cluster, 3);
  kill(sim, [lost]);
  wait(cluster, 5 * minute);
  remove(cluster, lost, true);
  passBatch(sim, cluster);
  if (!nodeAt(cluster, 0).replica?.registers.isGone(lost.member)) return setupFailed;
  return checkGeneration(cluster, 0);
}

/** No early checkpoint is made while a lasting member is off, and one follows its return. */
function lastingMemberIsOff(sim: Simulator): string | undefined {
  const cluster = startPeers(sim, 4);
  nodeAt(cluster, 3).crash('stop', false);
  passBatch(sim, cluster);
  wait(cluster, minute);
  const problem = checkGeneration(cluster, 0);
  nodeAt(cluster, 3).start();
  wait(cluster, 3 * minute);
  return problem ?? checkGeneration(cluster, 1);
}

/** One of four lasting members has a worker's unpinned space in hold-down. The others must not outvote it. */
function heirHasHoldDown(sim: Simulator): string | undefined {
  const cluster = new sim.Cluster(5, 4, { checkers: sim.allCheckers, checkpoints });
  wait(cluster, 2 * minute);
  const [first, ...others] = startWorkers(cluster) as [SimNode, ...SimNode[]];
  killNoticeably(sim, cluster, [first, ...others]);
  remove(cluster, first, false);
  for (const worker of others) remove(cluster, worker, true);
  wait(cluster, 2 * minute);
  if (nodeAt(cluster, 0).state?.holdDownDeadlines.size === 0) return setupFailed;
  return checkGeneration(cluster, 0);
}

/** Workers that were removed without `now` stay listed, until a later `now` frees their ranges. */
function workersKeepPins(sim: Simulator): string | undefined {
  const cluster = startPeers(sim, 3);
  const workers = passBatch(sim, cluster, { now: false });
  const problem = checkGeneration(cluster, 0);
  for (const worker of workers) remove(cluster, worker, true);
  wait(cluster, 10_000);
  const isHeldDown = cluster.nodes.some(({ member }) =>
    cluster.registers.of(member)[0]?.holdings.some(({ use }) => use === 'resting'),
  );
  return problem ?? (isHeldDown ? 'ranges stay in hold-down' : checkGeneration(cluster, 1));
}

/** A worker sleeps through six generations, and then takes another range. */
function workerSleeps(sim: Simulator): string | undefined {
  const cluster = startPeers(sim, 3);
  const sleeper = cluster.addNode(nodeAt(cluster, 0), true);
  sleeper.start();
  wait(cluster, 10_000);
  sleeper.crash('stop', false);
  for (let batch = 0; batch < 6; batch += 1) passBatch(sim, cluster);
  sleeper.start();
  wait(cluster, 10_000);
  sleeper.program?.requestRange();
  wait(cluster, 10_000);
  const problem = sleeper.program?.ranges.length === 2 ? undefined : 'the sleeper gets no range';
  return checkGeneration(cluster, 6) ?? problem;
}

/** A worker dies before it accepts a grant, and is not removed. The grant must not grow older than one generation. */
function grantStaysInFlight(sim: Simulator): string | undefined {
  const cluster = startPeers(sim, 3);
  const worker = cluster.addNode(nodeAt(cluster, 0), true);
  const deliver = worker.take.bind(worker);
  worker.take = (input) => {
    if (input.type !== 'message' || input.message.type !== 'grant') deliver(input);
  };
  worker.start();
  wait(cluster, 5_000);
  kill(sim, [worker]);
  passBatch(sim, cluster);
  passBatch(sim, cluster);
  const problem = checkGeneration(cluster, 1);
  remove(cluster, worker, true);
  wait(cluster, 6 * minute);
  return problem ?? checkGeneration(cluster, 2);
}

/** The situations by name. */
export const earlyCheckpointSituations = {
  checkpointPerBatch,
  lastingMemberDeparts,
  lastingMemberIsOff,
  heirHasHoldDown,
  workersKeepPins,
  workerSleeps,
  grantStaysInFlight,
};
