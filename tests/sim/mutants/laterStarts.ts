// Situations in which a machine starts while an order to forget it waits. Each says what is wrong, or nothing.
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { cutLink, minute, nodeAt, type Simulator, startCluster, wait } from './helpers.ts';

interface Stage {
  readonly sim: Simulator;
  readonly cluster: Cluster;
  readonly victim: SimNode;
  readonly operator: SimNode;
}

/** The victim is off. The operator's node either guards its register, or must forward the order. */
function setUp(sim: Simulator, isGuardian: boolean): Stage {
  const cluster = startCluster(sim, 5, 8);
  const victim = nodeAt(cluster, 2);
  const { members } = victim.disk.register.estate.guardians;
  const operator = cluster.nodes.find(
    (node) =>
      node !== victim && members.some(({ member }) => member === node.member) === isGuardian,
  ) as SimNode;
  sim.bury(victim, 'die');
  wait(cluster, minute);
  return { sim, cluster, victim, operator };
}

function cutOff({ cluster, operator }: Stage): void {
  for (const node of cluster.nodes) if (node !== operator) cutLink(cluster, operator, node);
}

function play({ sim, cluster }: Stage, name: string, args: readonly number[]): void {
  cluster.tried.add(name);
  sim.allFaultEvents.find((each) => each.name === name)?.play(cluster, args);
}

/** The victim is switched on and starts a container. Then its agent stops, so that no guardian is in contact with it. */
function runBriefly(stage: Stage): void {
  const { cluster, victim } = stage;
  wait(cluster, 3_000);
  play(stage, 'revive', [0]);
  wait(cluster, 10_000);
  play(stage, 'stop', [victim.index, 60 * minute]);
  wait(cluster, 3_000);
}

/** Reconnects the operator's node, and returns how its last `forget` ended. */
function reconnect({ cluster, operator }: Stage): string {
  cluster.links.mendAll();
  wait(cluster, 2 * minute);
  const { outcome, hasRestarted } = operator.forgotten.at(-1) ?? {};
  return hasRestarted ? 'restarted' : `${outcome}`;
}

/** The waiting order is refused. A new one succeeds once the machine is off, although it has started once more. */
function returnsDuringForget(sim: Simulator, isGuardian: boolean): string | undefined {
  const stage = setUp(sim, isGuardian);
  const { cluster, victim, operator } = stage;
  cutOff(stage);
  sim.tellForget(operator, victim.member, true);
  runBriefly(stage);
  if (victim.containers.running.length === 0) return 'the situation does not come about';
  const first = reconnect(stage);
  if (first !== 'restarted') return cluster.violation?.message ?? `the old order ends as ${first}`;
  cutOff(stage);
  victim.start();
  wait(cluster, 10_000);
  sim.bury(victim, 'die');
  reconnect(stage);
  sim.tellForget(operator, victim.member, true);
  const second = reconnect(stage);
  return second === 'done' ? cluster.violation?.message : `the new order ends as ${second}`;
}

/** A program repeats its order just as its node reconnects. That confirms nothing new. */
function retriedAfterStart(sim: Simulator): string | undefined {
  const stage = setUp(sim, false);
  const { cluster, victim, operator } = stage;
  const { member } = victim;
  cutOff(stage);
  sim.tellForget(operator, member, true);
  wait(cluster, 5 * minute);
  runBriefly(stage);
  if (reconnect(stage) !== 'refused') return 'the situation does not come about';
  const order = cluster.replicas.order(member);
  operator.take({ type: 'forget', member, now: true, order, isRetry: true });
  const outcome = reconnect(stage);
  if (cluster.violation) return cluster.violation.message;
  return outcome === 'restarted' ? undefined : `the retry ends as ${outcome}`;
}

export const laterStartSituations = {
  returnsDuringForget: (sim: Simulator): string | undefined => returnsDuringForget(sim, true),
  returnsDuringForwardedForget: (sim: Simulator): string | undefined =>
    returnsDuringForget(sim, false),
  retriedAfterStart,
};
