/** The simulator event in which a forgotten node boots alone, with a wrong clock, and allocates from its pinned blocks. */
import { action, type FaultEvent, type Machine, type World } from '@hedgerow/core/testing';
import { isWorking, playAction } from './probes.ts';

const victimSearchRetryMs = 10_000;
const yearMs = 365 * 86_400_000;
/** How far the clock is off at the boot: a year ahead, a year behind, at 1970, or not at all. Milliseconds. */
const clockErrorsMs = [yearMs, -yearMs, -1e12, 0];
/** The node stays off for this long. That outlasts the hold-down of most seeds that have the event. */
const downtimeMs = 240_000;

/** Waits for a node with pins that the cluster can lose. It dies, is forgotten, and later boots without a network. */
export const bootForgottenNode: FaultEvent = {
  name: 'bootForgotten',
  args: [
    { name: 'node', says: 'which of the nodes with pins', least: 0, most: 1023 },
    { name: 'clock', says: 'which error its clock has', least: 0, most: clockErrorsMs.length - 1 },
  ],
  hourly: () => 0,
  draw: (random) => [random.below(1024), random.below(clockErrorsMs.length)],
  play(cluster, [pick = 0, clock = 0]) {
    switchOffPinningNode(cluster, pick, clockErrorsMs[clock] ?? 0);
    return 'a node with pinned blocks is going to be forgotten, and to boot again';
  },
};

function switchOffPinningNode(cluster: World, pick: number, clockErrorMs: number): void {
  if (cluster.healedAtMs !== undefined) return;
  const nodesWithPins = cluster.nodes.filter(
    (node) => isWorking(node) && node.disk.offline?.pinned,
  );
  const victim = nodesWithPins[pick % nodesWithPins.length];
  if (victim) playAction(cluster, action(0, 'die', { node: victim.index }));
  if (!victim?.isDead)
    return cluster.after(victimSearchRetryMs, () =>
      switchOffPinningNode(cluster, pick + 1, clockErrorMs),
    );
  // Try several times, because other faults often make a `forget` fail.
  for (let attempt = 1; attempt <= 6; attempt += 1)
    cluster.after(attempt * victimSearchRetryMs, () => forget(victim, pick + attempt));
  cluster.after(downtimeMs, () => boot(victim, clockErrorMs));
}

function forget(victim: Machine, node: number): void {
  const { cluster } = victim;
  const deadNodes = cluster.nodes.filter(({ member }) =>
    cluster.nodesOf(member).every((each) => each.isDead),
  );
  if (deadNodes.includes(victim))
    playAction(cluster, action(0, 'forget', { node, other: deadNodes.indexOf(victim) }));
}

function boot(victim: Machine, clockErrorMs: number): void {
  const { cluster } = victim;
  const poweredOff = cluster.nodes.filter(
    ({ buriedBy }) => buriedBy !== undefined && buriedBy !== 'revoke',
  );
  if (!poweredOff.includes(victim) || cluster.healedAtMs !== undefined) return;
  playAction(cluster, action(0, 'partition', { apart: [victim.index], lastsMs: downtimeMs }));
  victim.wallErrorMs = clockErrorMs;
  playAction(cluster, action(0, 'revive', { which: poweredOff.indexOf(victim) }));
  for (let round = 1; round <= 6; round += 1) {
    cluster.after(round * victimSearchRetryMs, () => {
      for (const { index } of cluster.nodes) playAction(cluster, action(0, 'add', { node: index }));
    });
  }
}
