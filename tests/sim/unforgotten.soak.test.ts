// So many members are dead and not forgotten that their guardians reach too few members to reclaim a reserve. Take-backs and leaves,
// which deprive no member of space, must still complete.
import { allCheckers, bury, Cluster, type SimNode } from '@hedgerow/core/testing';
import { describe, expect, it } from 'vitest';

const minute = 60_000;
/** How long a long run may take on a busy machine. */
const patienceMs = 1_800_000;
const reclaimMs = 5 * minute;
const tuning = { heartbeatMs: 10_000, reclaimMs, forgetRestMs: 5 * minute, reserveBlocks: 1 };

/** Runs the cluster until the condition holds, checking it after each step. */
function runUntil(cluster: Cluster, isSo: () => boolean, withinMs: number): void {
  const untilMs = cluster.nowMs + withinMs;
  while (!isSo() && cluster.nowMs < untilMs) cluster.runUntil(untilMs, cluster.steps + 1);
  expect(isSo()).toBe(true);
}

function die(node: SimNode): void {
  bury(node, 'die');
  node.cluster.tried.add('die');
}

/** Takes the containers off a machine and tells it to leave. */
function leave(node: SimNode): void {
  node.isLeaving = true;
  node.cluster.tried.add('leave');
  while (node.containers.running.length > 0) node.containers.del(0);
  node.take({ type: 'leave' });
}

/** The living donor of a pending grant to this node. */
function giverTo({ cluster, member }: SimNode): SimNode | undefined {
  const isGiving = (node: SimNode): boolean =>
    cluster.registers.of(node.member).some(({ outbox }) => outbox.some(({ to }) => to === member));
  return cluster.nodes.find((node) => !node.isDead && isGiving(node));
}

interface Played {
  readonly cluster: Cluster;
  readonly giver: SimNode;
  readonly leavers: readonly SimNode[];
}

/**
 * Of sixteen, five are dead. A sixth dies with a pending grant, whose recipient leaves without accepting it. Then
 * all guardians of the sixth leave. Three members remain.
 */
function play(seed: number): Played {
  const cluster = new Cluster(seed, 16, { checkers: allCheckers, tuning });
  cluster.runUntil(2 * minute);
  const recipient = cluster.nodes[15] as SimNode;
  for (const node of cluster.nodes.slice(1, 6)) {
    die(node);
    cluster.runUntil(cluster.nowMs + 2 * reclaimMs);
  }
  // Use up the recipient's reserve, which is large if it has reclaimed space from dead members.
  for (let pod = 0; pod < 2_000 && giverTo(recipient) === undefined; pod += 1) {
    recipient.containers.add();
    const untilMs = cluster.nowMs + 200;
    while (giverTo(recipient) === undefined && cluster.nowMs < untilMs)
      cluster.runUntil(untilMs, cluster.steps + 1);
  }
  const donor = giverTo(recipient) as SimNode;
  die(donor);
  leave(recipient);
  const isSealed = (): boolean => cluster.registers.of(recipient.member)[0]?.sealed === true;
  runUntil(cluster, isSealed, 4 * minute);
  expect(cluster.registers.of(donor.member)[0]?.outbox).toMatchObject([{ to: recipient.member }]);
  const [set] = cluster.registers.setsOf(donor.member);
  const keepers = (set?.members ?? []).flatMap(({ member }) => cluster.nodesOf(member));
  const leavers = [...new Set([recipient, ...keepers])];
  cluster.runUntil(cluster.nowMs + minute);
  for (const node of keepers) if (node !== recipient) leave(node);
  return { cluster, giver: donor, leavers };
}

describe('a pending grant of a dead donor that was not forgotten', () => {
  // In the seeds that are left out, the recipient accepts the grant before it has left, so nothing remains to take back.
  it.each([1, 3, 5, 6, 7, 10, 11, 12, 14])(
    "is taken back although its recipient and all the donor's guardians leave, seed %i",
    (seed) => {
      const { cluster, giver, leavers } = play(seed);
      cluster.runUntil(cluster.nowMs + 6 * reclaimMs);
      expect(cluster.registers.of(giver.member)[0]?.outbox).toEqual([]);
      for (const node of leavers) expect(node.isGone).toBe(true);
      expect(cluster.nodes.filter(({ isUp }) => isUp).length).toBeGreaterThanOrEqual(3);
      cluster.heal();
      cluster.runUntil(cluster.nowMs + 2 * reclaimMs);
      cluster.quiet = { sent: cluster.links.sent, steps: cluster.steps, sinceMs: cluster.nowMs };
      cluster.runUntil(cluster.nowMs + 10 * minute);
      cluster.settled();
      expect(cluster.violation).toBe(undefined);
    },
    patienceMs,
  );
});
