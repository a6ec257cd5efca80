// A cluster that no human watches: 30 nodes with the default timers, of which one dies and one joins every 10 minutes.
// Two of them run the policy of `--forget-after`. They die like the others, and the next joining node takes their role.
import {
  allCheckers,
  bury,
  Cluster,
  Random,
  type SimNode,
  tellForget,
} from '@hedgerow/core/testing';
import { observationIntervalMs } from '../../packages/node-agent/src/member/forgetting/unattended.ts';
import { createForgetPolicy } from '../../packages/node-agent/src/testing/forgetAfter.ts';

const minute = 60_000;
const roundMs = 10 * minute;
const forgetAfterMs = 30 * minute;
const size = 30;
const operatorCount = 2;
const containersPerNode = 10;
const pool = { name: 'default', prefix: '10.0.0.0/16', blockLength: 26, subnet: 'pool' } as const;
/** The blocks of the pool. */
export const poolBlocks = 1024;

/** The state of the cluster after some hours. */
export interface Sample {
  readonly hours: number;
  /** Dead members that are not forgotten yet. */
  readonly unforgotten: number;
  /** Blocks that running nodes have open or in reserve. */
  readonly usable: number;
  /** Blocks in hold-down. */
  readonly heldDown: number;
  /** Blocks of the dead members that are not forgotten yet. */
  readonly waiting: number;
  /** Entries of the replicated set. */
  readonly entries: number;
  readonly steps: number;
}

/** Runs for so many hours, and reports after each. Throws when an invariant breaks or a running node cannot open a block. */
export function runUnattended(seed: number, hours: number, report: (sample: Sample) => void): void {
  const options = { checkers: allCheckers, pools: [pool], areReplicasShared: true };
  const cluster = new Cluster(seed, size, options);
  const random = new Random(seed, 77);
  const living = (): readonly SimNode[] => cluster.nodes.filter(({ isUp }) => isUp);
  runFor(cluster, 2 * minute);
  // There are no other faults, so L6 watches throughout.
  cluster.heal();
  for (const fault of ['die', 'forget']) cluster.tried.add(fault);
  for (const node of cluster.nodes) startContainers(node);
  const operators = new Set(cluster.nodes.slice(0, operatorCount));
  for (const node of operators) forgetAfter(node);
  for (let round = 1; round <= hours * 6; round += 1) {
    const untilMs = cluster.nowMs + roundMs;
    const victim = living()[random.below(size)] as SimNode;
    bury(victim, 'die');
    const joining = cluster.addNode();
    joining.start();
    runFor(cluster, 15_000);
    // While the victim still counts as a guardian.
    checkBlocksOpen(cluster, living());
    startContainers(joining);
    if (operators.delete(victim)) {
      operators.add(joining);
      forgetAfter(joining);
    }
    runFor(cluster, untilMs - cluster.nowMs);
    // The victim never starts again and no disk is rolled back. A thousand disks with their pasts would fill the memory.
    victim.disk.updates.length = 0;
    for (const { disk } of [victim, ...living()]) (disk.history as unknown[]).length = 0;
    if (round % 6 === 0) report(sampleOf(cluster, round / 6));
  }
}

function runFor(cluster: Cluster, ms: number): void {
  cluster.runUntil(cluster.nowMs + ms);
  const { violation } = cluster;
  if (violation !== undefined)
    throw new Error(`${violation.invariant} at ${violation.atMs} ms: ${violation.message}`);
}

function startContainers({ containers }: SimNode): void {
  for (let count = 0; count < containersPerNode; count += 1) containers.add();
}

/** Every node must open one more block within 15 s. It withdraws the block later, as it stays empty. */
function checkBlocksOpen(cluster: Cluster, nodes: readonly SimNode[]): void {
  const openPrefixes = ({ disk }: SimNode): readonly string[] =>
    disk.register.estate.holdings.flatMap(({ use, prefix }) =>
      use === 'committed' ? [prefix] : [],
    );
  const waiting = new Map(nodes.map((node) => [node, openPrefixes(node)]));
  for (const node of nodes) node.take({ type: 'wanted', pool: pool.name });
  for (let tries = 0; tries < 150 && waiting.size > 0; tries += 1) {
    runFor(cluster, 100);
    for (const [node, before] of waiting) {
      if (openPrefixes(node).some((prefix) => !before.includes(prefix))) waiting.delete(node);
    }
  }
  const failed = nodes.filter((node) => waiting.has(node) || node.containers.failures > 0);
  if (failed.length === 0) return;
  throw new Error(
    `${failed.map(({ name }) => name).join(', ')} opened no block at ${cluster.nowMs} ms`,
  );
}

/** What an agent with `--forget-after` does, for as long as this one runs. */
function forgetAfter(node: SimNode): void {
  const { cluster } = node;
  const dueMembers = createForgetPolicy(node, forgetAfterMs);
  const observe = (): void => {
    if (!node.isUp) return;
    for (const member of dueMembers()) {
      if (cluster.nodesOf(member).some(({ isUp }) => isUp))
        throw new Error(`${node.name} forgets ${member}, which runs`);
      tellForget(node, member, false);
    }
    cluster.after(observationIntervalMs(forgetAfterMs), observe);
  };
  observe();
}

function sampleOf(cluster: Cluster, hours: number): Sample {
  const living = cluster.nodes.filter(({ isUp }) => isUp);
  const holdings = living.flatMap(({ disk }) => disk.register.estate.holdings);
  const countBlocks = (isCounted: (use: string) => boolean): number =>
    holdings
      .filter(({ use }) => isCounted(use))
      .map(({ prefix }) => cluster.space.range(pool.name, prefix))
      .reduce((sum, { from, to }) => sum + to - from, 0);
  const { replica } = living[0] as SimNode;
  const waiting = cluster.nodes
    .filter(({ isUp, member }) => !isUp && replica?.present.has(member))
    .flatMap(({ member }) => [...(replica?.view.ownedBy(member) ?? [])])
    .map(({ prefix }) => cluster.space.range(pool.name, prefix))
    .reduce((sum, { from, to }) => sum + to - from, 0);
  return {
    hours,
    unforgotten: (replica?.present.size ?? 0) - living.length,
    usable: countBlocks((use) => use !== 'resting'),
    heldDown: countBlocks((use) => use === 'resting'),
    waiting,
    entries: replica?.size ?? 0,
    steps: cluster.steps,
  };
}
