/**
 * The simulator event in which a machine returns while its `forget` waits. Random faults seldom do that in the order that
 * matters.
 */
import {
  type Action,
  action,
  type FaultEvent,
  type Machine,
  type Random,
  type World,
} from '@hedgerow/core/testing';
import { isWorking, playAction } from './probes.ts';

const victimSearchRetryMs = 10_000;
/** The times of the steps, in milliseconds after the machine has died. */
const [orderAtMs, returnAtMs, stopAtMs, healAtMs] = [5_000, 10_000, 25_000, 30_000];
const agentDowntimeMs = 240_000;

/**
 * A machine dies, and a node that is cut off is told to forget it. The machine is switched on and starts containers. Its
 * agent is stopped just before that node reconnects.
 */
export const returnDuringForget: FaultEvent = {
  name: 'returnDuringForget',
  args: [{ name: 'node', says: 'which of the working nodes', least: 0, most: 1023 }],
  hourly: () => 0,
  draw: (random) => [random.below(1024)],
  play(cluster, [pick = 0]) {
    switchOff(cluster, pick);
    return 'a machine is going to return while its forget waits';
  },
};

/** Draws the event's action for one seed. */
export function returnDuringForgetActions(random: Random): readonly Action[] {
  return [action(20_000 + random.below(200_000), returnDuringForget, { node: random.below(1024) })];
}

function switchOff(cluster: World, pick: number): void {
  if (cluster.healedAtMs !== undefined) return;
  const working = cluster.nodes.filter(isWorking);
  const [victim, operator] = [pick, pick + 1].map((each) => working[each % working.length]);
  if (victim) playAction(cluster, action(0, 'die', { node: victim.index }));
  if (!victim?.isDead || operator === undefined)
    return cluster.after(victimSearchRetryMs, () => switchOff(cluster, pick + 1));
  playAction(cluster, action(0, 'partition', { apart: [operator.index], lastsMs: healAtMs }));
  cluster.after(orderAtMs, () => forget(operator, victim));
  cluster.after(returnAtMs, () => switchOn(victim));
  cluster.after(stopAtMs, () =>
    playAction(cluster, action(0, 'stop', { node: victim.index, downMs: agentDowntimeMs })),
  );
}

function forget({ cluster, index }: Machine, victim: Machine): void {
  const other = cluster.nodes
    .filter(({ member }) => cluster.nodesOf(member).every(({ isDead }) => isDead))
    .indexOf(victim);
  if (other >= 0) playAction(cluster, action(0, 'forget', { node: index, other, now: 1 }));
}

function switchOn(victim: Machine): void {
  const { cluster } = victim;
  const which = cluster.nodes
    .filter(({ buriedBy }) => buriedBy !== undefined && buriedBy !== 'revoke')
    .indexOf(victim);
  if (which >= 0) playAction(cluster, action(0, 'revive', { which, count: 1 }));
}
