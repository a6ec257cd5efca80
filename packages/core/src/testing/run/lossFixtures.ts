/** Clusters that lose machines permanently, for the tests of censuses. */
import type { Pool } from '../../pool/types.ts';
import { liveOnce } from '../checkers/index.ts';
import { tellGiveUp } from '../events/index.ts';
import type { SimNode } from '../machine/index.ts';
import { Cluster } from '../world/index.ts';

const minute = 60_000;

/** A cluster that has run long enough to spread its space and get guardians. `spare`: addresses for new pools. */
export function settledCluster(size: number, seed = 7, spare?: Pool): Cluster {
  const cluster = new Cluster(seed, size, {
    ...(spare !== undefined && { spare }),
    checkers: () => [liveOnce()],
    tuning: { heartbeatMs: 5_000, reclaimMs: 60 * minute, forgetRestMs: 10 * minute },
  });
  cluster.runUntil(2 * minute);
  if (cluster.violation !== undefined) throw new Error(cluster.violation.message);
  return cluster;
}

/** Powers off these machines permanently, with their containers. */
export function destroyMachines(cluster: Cluster, lost: readonly SimNode[]): void {
  for (const node of lost) {
    node.crash('gone for good', false);
    node.isGone = true;
  }
  cluster.runUntil(cluster.nowMs + 10_000);
  for (const { containers } of lost) while (containers.running.length > 0) containers.del(0);
}

/** Runs `forget --unsafe` on `heir`, and returns the result for each lost member. */
export function forceForget(
  heir: SimNode,
  lost: readonly SimNode[],
  now = false,
): readonly string[] {
  const { cluster } = heir;
  heir.forgotten.length = 0;
  tellGiveUp(
    heir,
    lost.map(({ member }) => member),
    now,
  );
  cluster.runUntil(cluster.nowMs + 2 * minute);
  return heir.forgotten.map(({ outcome, message }) => `${outcome}: ${message}`);
}

/** Lists the blocks that the living nodes do not own exactly once, and any disputes or dead owners in their views. */
export function ownershipProblems(
  { space, poolNames }: Cluster,
  living: readonly SimNode[],
): readonly string[] {
  const owners = new Map<number, string>();
  const problems: string[] = [];
  const recordOwner = (name: string, { pool, prefix }: { pool: string; prefix: string }): void => {
    const { from, to } = space.range(pool, prefix);
    for (let block = from; block < to; block += 1) {
      const other = owners.get(block);
      if (other !== undefined) problems.push(`${space.prefixOf(block)}: ${other} and ${name}`);
      owners.set(block, name);
    }
  };
  for (const { name, member, disk, replica } of living) {
    const { holdings, outbox } = disk.register.estate;
    for (const holding of holdings) recordOwner(name, holding);
    for (const { to, counter, record } of outbox) {
      const recipientEstate = living.find((node) => node.member === to)?.disk.register.estate;
      if ((recipientEstate?.in[member] ?? 0) < counter)
        recordOwner(`${name} gives it`, record.body);
    }
    for (const { prefix } of replica?.view.disputes() ?? []) problems.push(`dispute of ${prefix}`);
    for (const { prefix, owner } of poolNames.flatMap((pool) => [
      ...(replica?.view.pieces(pool) ?? []),
    ])) {
      if (!living.some((node) => node.member === owner)) {
        problems.push(`${name} sees ${prefix} of ${owner}`);
      }
    }
  }
  for (let block = 0; block < space.blocks; block += 1) {
    if (!owners.has(block)) problems.push(`${space.prefixOf(block)}: nobody`);
  }
  return problems;
}

export function nodesOf(cluster: Cluster, ...indexes: readonly number[]): readonly SimNode[] {
  return indexes.map((index) => cluster.nodes[index] as SimNode);
}
