/**
 * An operator who knows only the recovery steps that nodes report, and which machines are really off. The operator never confirms
 * that a running machine is off, so the safety invariants must hold throughout.
 */
import { hasSynchronized } from '../../cluster/members/index.ts';
import { remediesOf } from '../../cluster/reducer/index.ts';
import type { RecoveryAction, Remedy } from '../../diagnostics/index.ts';
import { Random } from '../chance/index.ts';
import { outOfService } from '../checkers/index.ts';
import type { World } from '../contract/index.ts';
import { tellForget, tellGiveUp } from '../events/index.ts';
import { bury, type SimNode } from '../machine/index.ts';
import { isOff } from '../truth/index.ts';

/** The operator gives up after following one recovery plan per machine, plus this many. */
const extraRecoveryPlans = 8;

/** The time between two checks of the cluster, in milliseconds. */
const checkIntervalMs = 30_000;

/** The longest wait for a command, in milliseconds. */
const commandTimeoutMs = 300_000;

/** The operator gives up if no node reports recovery steps for this many reclaim delays. */
const maxIdleReclaimDelays = 3;

/** Lets virtual milliseconds pass. False once the run has ended. */
type AdvanceTime = (ms: number) => boolean;

/**
 * Follows the recovery steps of randomly chosen nodes until the cluster is in service and no node has any. If that does not happen,
 * the run violates L5. Call it once faults have stopped. It returns early after `maxSteps` steps of the cluster.
 */
export function followAdvice(cluster: World<SimNode>, maxSteps?: number): void {
  const random = new Random(cluster.seed, 12);
  const wait: AdvanceTime = (ms) => cluster.runUntil(cluster.nowMs + ms, maxSteps);
  const reclaimMs = Math.max(0, ...cluster.nodes.map(({ state }) => state?.tuning.reclaimMs ?? 0));
  let plansLeft = cluster.nodes.length + extraRecoveryPlans;
  let lastActionMs = cluster.nowMs;
  let refusal = '';
  // Switch off the machines whose agent can no longer start. The runbook for a damaged database likewise begins by
  // stopping the containers.
  for (const node of cluster.nodes)
    if (node.isGone && !node.isDead && !node.isUp) bury(node, 'advice');
  while (wait(checkIntervalMs)) {
    const nodesWithPlans = cluster.nodes.filter((node) => recoveryPlanOf(node).length > 0);
    const problem = outOfService(cluster);
    if (problem === undefined && nodesWithPlans.length === 0) return;
    const actionableNodes = nodesWithPlans.filter((node) =>
      recoveryPlanOf(node).some((step) => canPerformStep(node, step)),
    );
    const randomNode = actionableNodes[random.below(Math.max(1, actionableNodes.length))];
    const node = actionableNodes.find(({ member }) => missedCensus(refusal, member)) ?? randomNode;
    if (
      plansLeft === 0 ||
      cluster.nowMs - lastActionMs > maxIdleReclaimDelays * reclaimMs + commandTimeoutMs
    ) {
      const advice = nodesWithPlans
        .map((each) => `${each.name}: ${planText(recoveryPlanOf(each))}`)
        .join('; ');
      const violation = problem ?? 'nodes keep advising recovery steps';
      cluster.violated('L5', `${violation}, and the advice is: ${advice || 'none'}`);
      return;
    }
    if (node === undefined) continue;
    plansLeft -= 1;
    const earlierOutcomeCount = node.forgotten.length;
    followPlan(node, wait);
    refusal = node.forgotten.slice(earlierOutcomeCount).at(-1)?.message ?? '';
    lastActionMs = cluster.nowMs;
  }
}

/** True if a census failed because this member did not answer. The operator then looks at that member next. */
function missedCensus(refusal: string, member: string): boolean {
  const [, silent = ''] = /^no complete answer from ([^;]*)/.exec(refusal) ?? [];
  return silent.split(', ').includes(member);
}

function recoveryPlanOf({ state, replica, clock, cluster }: SimNode): readonly Remedy[] {
  if (state === undefined || replica === undefined) return [];
  return remediesOf(state, { replica, nowMs: clock.localMs(cluster.nowMs) });
}

function planText(plan: readonly Remedy[]): string {
  return plan.map(({ action, members }) => [action, ...members].join(' ')).join(', ');
}

/** Takes the steps in order, as `doctor` printed them, without looking at the node in between. */
function followPlan(node: SimNode, wait: AdvanceTime): void {
  const plan = recoveryPlanOf(node);
  node.cluster.say(() => `— the operator reads on ${node.name}: ${planText(plan)}`);
  for (const step of plan) {
    if (canPerformStep(node, step)) recoveryPerformers[step.action](node, step.members, wait);
  }
}

/**
 * True if the operator can take this recovery step. Steps that bring members back never apply, because every machine
 * that can be started is already running.
 */
function canPerformStep({ cluster }: SimNode, { action, members }: Remedy): boolean {
  if (action === 'forget') return members.some((member) => isOff(cluster, member));
  if (action === 'force-forget') return members.every((member) => isOff(cluster, member));
  return action !== 'reconnect' && action !== 'check-others';
}

type RecoveryPerformer = (node: SimNode, members: readonly string[], wait: AdvanceTime) => void;

const recoveryPerformers: Readonly<Record<RecoveryAction, RecoveryPerformer>> = {
  'repair-connection': () => undefined,
  'check-others': () => undefined,
  'catch-up': () => undefined,
  reconnect: () => undefined,
  synchronize: replaceIfClusterKnown,
  'power-off': ({ cluster }, members, wait) => {
    for (const node of members.flatMap((member) => cluster.nodesOf(member))) bury(node, 'advice');
    wait(checkIntervalMs);
  },
  forget: (node, members, wait) => {
    node.cluster.tried.add('forget');
    for (const member of members.filter((each) => isOff(node.cluster, each)))
      runCommand(node, wait, () => tellForget(node, member, false));
  },
  'force-forget': (node, members, wait) => {
    node.cluster.tried.add('forgetUnsafe');
    runCommand(node, wait, () => tellGiveUp(node, members));
    wait(60_000);
  },
  // Simulate this step by a reboot, which stops the containers and clears the loss as the real command does.
  'accept-loss': (node) => {
    node.crash('advice', false);
    node.containers.reboot();
    node.start();
  },
  adopt: restartOriginal,
  'stop-copy': restartOriginal,
  rejoin: replaceMember,
  replace: replaceMember,
};

/** Runs a command, and waits until it reports its result or times out. */
function runCommand(node: SimNode, wait: AdvanceTime, command: () => void): void {
  const { cluster, forgotten } = node;
  const [before, untilMs] = [forgotten.length, cluster.nowMs + commandTimeoutMs];
  command();
  while (forgotten.length === before && cluster.nowMs < untilMs) if (!wait(1_000)) return;
  cluster.say(() => `— the command says: ${forgotten[before]?.message ?? 'nothing yet'}`);
}

function restartOriginal({ cluster, member }: SimNode, _members: unknown, wait: AdvanceTime): void {
  const [original, ...copies] = cluster.nodesOf(member).filter(({ isGone }) => !isGone);
  for (const copy of copies) bury(copy, 'advice');
  original?.crash('advice', false);
  wait(checkIntervalMs);
  const { clones, hasOtherMachine = false } = original?.disk ?? {};
  original?.start({ isAdopted: hasOtherMachine || clones?.isClone === true });
}

/**
 * Replaces this node with a new member. If no running member knows the cluster, nothing joins: a real operator would
 * found a new cluster, which is outside this run.
 */
function replaceIfClusterKnown(node: SimNode): void {
  const { cluster } = node;
  bury(node, 'advice');
  const knowsCluster = ({ state, replica }: SimNode): boolean =>
    state !== undefined && replica !== undefined && hasSynchronized({ state, env: { replica } });
  if (cluster.nodes.some(knowsCluster)) cluster.addNode().start();
}

function replaceMember(node: SimNode): void {
  const { cluster } = node;
  bury(node, 'advice');
  if (cluster.nodes.some(({ isUp }) => isUp)) cluster.addNode().start();
}
