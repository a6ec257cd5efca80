/**
 * Simulates a migration of the first pool from another allocator. Imports, undos and ends occur in any order, while the
 * old allocator's containers run.
 */
import { bitsOf, enclosingPrefix, type Prefix, parseAddress } from '../../address/index.ts';
import { isFencePending, migrationState } from '../../cluster/fences/index.ts';
import {
  coversAll,
  type FenceStep,
  type MigrationFacts,
  subtractPrefixes,
  unconfirmedMembers,
} from '../../fence/index.ts';
import { must } from '../../result.ts';
import type { FaultEvent, Machine, World } from '../contract/index.ts';
import { OldAllocator, type OldMachine } from '../truth/index.ts';
import { fault } from './define.ts';
import { nodeAt } from './pick.ts';

/** A command's poll interval while it waits for confirmation of its step, and the most polls before it fails. */
const [pollIntervalMs, maxPolls] = [250, 32];
/** The milliseconds between attempts to release held addresses and, once faults have ended, to finish the migration. */
const roundMs = 30_000;

interface Scene {
  readonly cluster: World;
  readonly old: OldAllocator;
  readonly node: Machine;
  /** The old allocator on this node. Undefined if the node never had it. */
  readonly machine: OldMachine | undefined;
  readonly pick: number;
}

/** Nodes on which a command is running: an operator runs one at a time on each. */
const busy = new WeakSet<Machine>();

const deeds: readonly (readonly [string, (scene: Scene) => void])[] = [
  ['imports', importHere],
  ['imports', importHere],
  ['imports', importHere],
  ['starts old containers', startOld],
  ['starts old containers', startOld],
  ['stops old containers', stopOld],
  ['undoes its import', undoHere],
  ['has an operator begin the migration', begin],
  ['has an operator end the migration', end],
  ['has an operator end the migration', end],
];

/**
 * Takes one step of a migration on one node. The first such event of a run also selects the kind of the old allocator.
 */
export const migrate: FaultEvent = fault('migrate', (cluster, [which, deed = 0, pick = 0]) => {
  const old = OldAllocator.of(cluster) ?? appear(cluster, pick % 2 === 1);
  const node = nodeAt(cluster, which);
  const [description, does] = deeds[deed % deeds.length] as (typeof deeds)[number];
  does(sceneOf(cluster, old, node, pick));
  return `${node.name} ${description}`;
});

function sceneOf(cluster: World, old: OldAllocator, node: Machine, pick: number): Scene {
  return { cluster, old, node, machine: old.living.find((each) => each.node === node), pick };
}

function appear(cluster: World, isShared: boolean): OldAllocator {
  const old = new OldAllocator(cluster, isShared);
  const round = (): void => {
    for (const node of cluster.nodes) {
      const scene = sceneOf(cluster, old, node, 0);
      if (cluster.healedAtMs !== undefined) finish(scene);
      releaseEnded(scene);
    }
    if (cluster.quiet === undefined) cluster.after(roundMs, round);
  };
  cluster.after(roundMs, round);
  return old;
}

/** The agent's view of the migration. Undefined while it cannot take a step. */
function positionAt({ node: { state, replica, late }, old }: Scene): MigrationFacts | undefined {
  const isIdle =
    state?.booted === true && !state.isInDoubt && !isFencePending(state) && late.size === 0;
  return isIdle && replica !== undefined
    ? migrationState(state, { replica }, old.pool.name)
    : undefined;
}

function take({ node, old }: Scene, step: FenceStep): void {
  node.take({ type: 'migration', pool: old.pool.name, step });
}

/**
 * Runs a migration step that fences a range, and continues once the other members have confirmed the fence. A crash of
 * the agent aborts the command.
 */
function fence(
  scene: Scene,
  step: Extract<FenceStep, { range: unknown }>,
  confirmed: (position: MigrationFacts) => void,
): void {
  const { node, cluster } = scene;
  if (busy.has(node) || positionAt(scene) === undefined) return;
  const { life } = node;
  busy.add(node);
  take(scene, step);
  const poll = (left: number): void => {
    const position = positionAt(scene);
    const isFenced = position !== undefined && coversAll(position.fence?.range ?? [], step.range);
    const isDone = isFenced && unconfirmedMembers(position, step.step === 'undo').length === 0;
    if (life === node.life && !isDone && left > 0)
      return cluster.after(pollIntervalMs, () => poll(left - 1));
    busy.delete(node);
    if (life === node.life && isDone) confirmed(position);
  };
  cluster.after(pollIntervalMs, () => poll(maxPolls));
}

function importHere(scene: Scene): void {
  const { old, machine } = scene;
  if (machine?.isRunning !== true && positionAt(scene)?.fence?.state !== 'open') return;
  if (machine === undefined) {
    take(scene, { step: 'imported', own: [], held: [] });
    return;
  }
  const range = [machine.range];
  fence(scene, { step: 'begin', range, isPartial: !old.isShared, isImport: true }, () => {
    old.isGuarded = true;
    machine.isRunning = false;
    take(scene, { step: 'imported', own: old.isShared ? [] : range, held: heldBy(scene) });
  });
}

function undoHere(scene: Scene): void {
  const { machine } = scene;
  if (machine === undefined || machine.isRunning) return;
  fence(scene, { step: 'undo', range: [machine.range] }, ({ fence: now, self }) => {
    if (now?.statements.get(self)?.stage === 'returned') machine.isRunning = true;
  });
}

function operatorOf(scene: Scene): Scene | undefined {
  const { cluster, old, pick } = scene;
  const operators = cluster.nodes.filter(({ member, replica }) =>
    replica?.admissions.mayOrder(member),
  );
  const node = operators[pick % Math.max(1, operators.length)];
  return node && sceneOf(cluster, old, node, pick);
}

function begin(scene: Scene): void {
  const operator = operatorOf(scene);
  const range = scene.old.machines.slice(0, 1).map((each) => each.range);
  if (operator !== undefined)
    take(operator, { step: 'begin', range, isPartial: !scene.old.isShared });
}

/**
 * Tries to end the migration. The operator checks only that every machine of the old allocator has joined, and relies
 * on the command to refuse an unsafe end.
 */
function end(scene: Scene): void {
  const operator = operatorOf(scene);
  const isKnown = ({ node }: OldMachine): boolean =>
    operator?.node.replica?.members.has(node.member) === true;
  if (operator !== undefined && scene.old.living.every(isKnown)) take(operator, { step: 'end' });
}

/** Starts old containers on unused addresses, but only once the migration has begun and Hedgerow must avoid them. */
function startOld({ cluster, old, machine, pick }: Scene): void {
  if (machine?.isRunning !== true || !old.isGuarded) return;
  const live = new Set([
    ...cluster.nodes.flatMap(({ containers }) =>
      containers.running.flatMap((each) => each.addresses),
    ),
    ...old.machines.flatMap(({ containers }) => [...containers]),
  ]);
  const { from, to } = old.numbersOf(machine);
  const blocks = ((to - 1) >> 8) - (from >> 8) + 1;
  // Prefer Hedgerow's open blocks, where a collision is most likely.
  const open = cluster.nodes
    .flatMap(({ state }) => [...(state?.blocks.values() ?? [])])
    .filter(({ pool }) => pool === old.pool.name)
    .map(({ pool, prefix }) => cluster.space.range(pool, prefix).from)
    .filter((block) => block >= from >> 8 && block <= (to - 1) >> 8);
  const block = open[pick % Math.max(1, open.length)] ?? (from >> 8) + (pick % blocks);
  const free = cluster.space
    .addressesOf(block)
    .filter((each) => each >= from && each < to && !live.has(each));
  for (const address of free.filter((_, at) => at % 2 === 0).slice(0, 1 + (pick % 24)))
    machine.containers.add(address);
}

function stopOld({ machine, pick }: Scene): void {
  for (const address of [...(machine?.containers ?? [])].slice(0, 1 + (pick % 8)))
    machine?.containers.delete(address);
}

function heldBy({ cluster, machine }: Scene): readonly Prefix[] {
  return [...(machine?.containers ?? [])].map((number) => {
    const address = must(parseAddress(cluster.space.textOf(number)));
    return enclosingPrefix(address, bitsOf(address.family));
  });
}

/** Releases the held addresses whose containers have stopped, as the agent does when it finds them on no interface. */
function releaseEnded(scene: Scene): void {
  const position = positionAt(scene);
  const held = subtractPrefixes(position?.fence?.held.get(position.self) ?? [], heldBy(scene));
  if (held.length > 0) take(scene, { step: 'release', held });
}

/** Once faults have ended, removes the old allocator from all machines, and ends the migration whatever its stage. */
function finish(scene: Scene): void {
  for (const machine of scene.old.machines) {
    machine.isRunning = false;
    machine.containers.clear();
  }
  const position = positionAt(scene);
  if (position?.isOperator(position.self) === true && position.fence !== undefined)
    take(scene, { step: 'end', abandon: true });
}
