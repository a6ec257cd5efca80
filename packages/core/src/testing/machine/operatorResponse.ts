/** The operators of a simulated cluster: what they do when a node raises an alarm, has left, has forgotten a member, or needs a checkpoint confirmed. */

import { checkpointStatus } from '../../cluster/checkpoints/index.ts';
import type { Alarm, ClusterEvent } from '../../cluster/contract/index.ts';
import type { Machine, TakenCheckpoint, World } from '../contract/index.ts';
import type { MachineInternals } from './inner.ts';
import { publishNames } from './names.ts';
import { publishPools } from './publishPools.ts';
import { compact } from './replicaMemory.ts';

/** How long it takes until a machine that has left, or was forgotten, is switched off, milliseconds. */
const powerOffDelayMs = 1_000;

/** The time after which a refused `forget` has no more messages in flight, in milliseconds. */
export const refusedForgetSettleMs = 60_000;

/**
 * Handles an agent's event: passes alarms to the checkers and pool changes to the plugin. Switches off a node that has
 * left, or reports that it was forgotten while it ran.
 */
export function handleAgentEvent(node: MachineInternals, event: ClusterEvent): void {
  const { cluster } = node;
  if (event.type === 'alarm') {
    cluster.alarmed(node, event.alarm);
    if (event.alarm.code === 'forgotten' && cluster.wronglyForgotten.has(node.member))
      switchOff(node, 'forgotten');
    if (needsConfirmation(event.alarm)) confirmCheckpointLater(node);
  }
  if (event.type === 'checkpoint') onCheckpointTaken(node, event);
  if (event.type === 'pools' || event.type === 'fences') publishPools(node);
  if (event.type === 'clones') node.disk.clones = event.record;
  if (event.type === 'names') publishNames(node);
  if (event.type === 'members') {
    const members = event.members.map(({ member }) => member);
    cluster.links.learned(node, members);
  }
  if (event.type === 'forgotten') {
    node.forgotten.push(event);
    if (event.outcome === 'refused')
      cluster.after(refusedForgetSettleMs, () => clearWrongForget(cluster, event.member));
  }
  if (event.type === 'left' && node.isLeaving) switchOff(node, 'left');
}

/** After a mistaken `forget` was refused without any effect, stops excusing violations for that member. */
function clearWrongForget(cluster: World, member: string): void {
  if (!isForgetUnderWay(cluster, member)) cluster.wronglyForgotten.delete(member);
}

/** The outcomes that a machine's agents have reported for `forget` commands, oldest first. */
export function forgetOutcomes(node: Machine): MachineInternals['forgotten'] {
  return (node as MachineInternals).forgotten;
}

/** True while a node has a `forget` of the member running or queued, or a guardian has accepted the seal. */
export function isForgetUnderWay(cluster: World, member: string): boolean {
  return isForgetOrdered(cluster, member) || isSealAccepted(cluster, member);
}

/** The machines that were switched on during their `forget`, and have not completed a start since. */
const startingDuringForget = new WeakSet<Machine>();

/**
 * Applies the limit for a running node to a machine that is switched on while its `forget` waits, until it completes a
 * start. An order that is still queued on a suspended agent counts as given to a running node.
 */
export function noteSwitchedOn(node: Machine): void {
  const { cluster, member } = node;
  if (!isForgetOrdered(cluster, member) || isSealAccepted(cluster, member)) return;
  if (!cluster.wronglyForgotten.has(member) && !isForgetQueued(cluster, member))
    startingDuringForget.add(node);
  cluster.wronglyForgotten.add(member);
}

/** Ends the exemption of `noteSwitchedOn`, because the machine's register has a new boot nonce. */
export function noteStartCompleted(node: Machine): void {
  if (startingDuringForget.delete(node)) node.cluster.wronglyForgotten.delete(node.member);
}

/** Keeps the exemption of `noteSwitchedOn`, because the member is forgotten again while it runs. */
export function noteForgetOrdered(cluster: World, member: string): void {
  for (const node of cluster.nodesOf(member)) if (!node.isDead) startingDuringForget.delete(node);
}

function isForgetOrdered(cluster: World, member: string): boolean {
  const isRunningOn = ({ state }: Machine): boolean =>
    state?.recoveries.get(member)?.kind === 'forget' ||
    state?.forwardedRequests.get(member)?.kind === 'forget';
  return cluster.nodes.some(isRunningOn) || isForgetQueued(cluster, member);
}

function isForgetQueued({ nodes }: World, member: string): boolean {
  return nodes.some(({ late }) =>
    [...late].some((input) => input.type === 'forget' && input.member === member),
  );
}

function isSealAccepted({ nodes }: World, member: string): boolean {
  return nodes.some(({ disk }) =>
    [...disk.acceptors.values()].some(
      ({ owner, accepted }) => owner === member && accepted?.cell.value.sealed === true,
    ),
  );
}

function switchOff(node: Machine, point: string): void {
  const { life } = node;
  node.cluster.after(powerOffDelayMs, () => {
    if (life === node.life && node.isUp && !node.neglect.isLeftOn) bury(node, point);
  });
}

/** Switches the machine off permanently, which ends its containers. `point` is as for `Machine.crash`. */
export function bury(node: Machine, point: string): void {
  node.crash(point, true);
  node.containers.reboot();
  node.isGone = true;
  node.isDead = true;
  node.buriedBy = point;
}

/** The milliseconds that the operator takes to react to a checkpoint alarm, and between later checks. */
const operatorDelayMs = 120_000;

/** For each machine whose alarm the operator is handling, the agent's start count at that time. */
const startCountWhenHandled = new WeakMap<MachineInternals, number>();

/** Compacts the stored updates after a checkpoint, as the real agent does, and tells the checkers. */
function onCheckpointTaken(node: MachineInternals, taken: TakenCheckpoint): void {
  const { replica, disk, cluster } = node;
  if (replica !== undefined) compact(disk, replica);
  cluster.tookCheckpoint(node, taken);
}

/** True for an alarm whose runbook leads to `checkpoint take`. */
function needsConfirmation({ code, cause }: Alarm): boolean {
  return code === 'checkpoint' && (cause === 'unconfirmed' || cause === 'conflict');
}

/**
 * While an alarm asks for `checkpoint take`, the operator confirms the offered checkpoint if honest nodes have taken it
 * too.
 */
function confirmCheckpointLater(node: MachineInternals): void {
  const { cluster, life } = node;
  if (startCountWhenHandled.get(node) === life) return;
  startCountWhenHandled.set(node, life);
  cluster.after(operatorDelayMs, () => {
    const { state, replica } = node;
    if (life !== node.life || state === undefined || replica === undefined) return;
    startCountWhenHandled.delete(node);
    const { offered } = checkpointStatus(state, { replica });
    if (offered === undefined || ![...state.alarms.values()].some(needsConfirmation)) return;
    confirmCheckpointLater(node);
    if (!cluster.checkpoints?.generations.has(offered.id)) return;
    cluster.checkpoints.confirmed += 1;
    cluster.say(() => `— the operator confirms checkpoint ${offered.generation} on ${node.name}`);
    node.take({ type: 'takeCheckpoint', id: offered.id });
  });
}
