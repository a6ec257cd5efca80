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
import { defineFault } from './define.ts';
import { nodeAt } from './pick.ts';

/** A command's poll interval while it waits for confirmation of its step, and the most polls before it fails. */
const [pollIntervalMs, maxPolls] = [250, 32];
/** The milliseconds between attempts to release held addresses and, once faults have ended, to finish the migration. */
const retryIntervalMs = 30_000;

interface MigrationContext {
  readonly cluster: World;
  readonly oldAllocator: OldAllocator;
  readonly node: Machine;
  /** The old allocator on this node. Undefined if the node never had it. */
  readonly machine: OldMachine | undefined;
  readonly pick: number;
}

/** Nodes on which a command is running: an operator runs one at a time on each. */
const busyNodes = new WeakSet<Machine>();

const migrationActions: readonly (readonly [string, (context: MigrationContext) => void])[] = [
  ['imports', runImport],
  ['imports', runImport],
  ['imports', runImport],
  ['starts old containers', startOldContainers],
  ['starts old containers', startOldContainers],
  ['stops old containers', stopOldContainers],
  ['undoes its import', undoImport],
  ['has an operator begin the migration', beginMigration],
  ['has an operator end the migration', endMigration],
  ['has an operator end the migration', endMigration],
];

/**
 * Takes one step of a migration on one node. The first such event of a run also selects the kind of the old allocator.
 */
export const migrate: FaultEvent = defineFault(
  'migrate',
  (cluster, [nodePick, actionIndex = 0, pick = 0]) => {
    const oldAllocator = OldAllocator.of(cluster) ?? startOldAllocator(cluster, pick % 2 === 1);
    const node = nodeAt(cluster, nodePick);
    const [description, perform] = migrationActions[
      actionIndex % migrationActions.length
    ] as (typeof migrationActions)[number];
    perform(createContext(cluster, oldAllocator, node, pick));
    return `${node.name} ${description}`;
  },
);

function createContext(
  cluster: World,
  oldAllocator: OldAllocator,
  node: Machine,
  pick: number,
): MigrationContext {
  return {
    cluster,
    oldAllocator,
    node,
    machine: oldAllocator.living.find((each) => each.node === node),
    pick,
  };
}

function startOldAllocator(cluster: World, isShared: boolean): OldAllocator {
  const oldAllocator = new OldAllocator(cluster, isShared);
  const runMigrationRound = (): void => {
    for (const node of cluster.nodes) {
      const context = createContext(cluster, oldAllocator, node, 0);
      if (cluster.healedAtMs !== undefined) finishMigration(context);
      releaseStoppedAddresses(context);
    }
    if (cluster.quiet === undefined) cluster.after(retryIntervalMs, runMigrationRound);
  };
  cluster.after(retryIntervalMs, runMigrationRound);
  return oldAllocator;
}

/** The agent's view of the migration. Undefined while it cannot take a step. */
function migrationStateOf({
  node: { state, replica, late },
  oldAllocator,
}: MigrationContext): MigrationFacts | undefined {
  const isIdle =
    state?.booted === true && !state.isInDoubt && !isFencePending(state) && late.size === 0;
  return isIdle && replica !== undefined
    ? migrationState(state, { replica }, oldAllocator.pool.name)
    : undefined;
}

function submitStep({ node, oldAllocator }: MigrationContext, step: FenceStep): void {
  node.take({ type: 'migration', pool: oldAllocator.pool.name, step });
}

/**
 * Runs a migration step that fences a range, and continues once the other members have confirmed the fence. A crash of
 * the agent aborts the command.
 */
function fenceAndWait(
  context: MigrationContext,
  step: Extract<FenceStep, { range: unknown }>,
  onConfirmed: (position: MigrationFacts) => void,
): void {
  const { node, cluster } = context;
  if (busyNodes.has(node) || migrationStateOf(context) === undefined) return;
  const { life } = node;
  busyNodes.add(node);
  submitStep(context, step);
  const poll = (pollsLeft: number): void => {
    const migrationFacts = migrationStateOf(context);
    const isFenced =
      migrationFacts !== undefined && coversAll(migrationFacts.fence?.range ?? [], step.range);
    const isDone =
      isFenced && unconfirmedMembers(migrationFacts, step.step === 'undo').length === 0;
    if (life === node.life && !isDone && pollsLeft > 0)
      return cluster.after(pollIntervalMs, () => poll(pollsLeft - 1));
    busyNodes.delete(node);
    if (life === node.life && isDone) onConfirmed(migrationFacts);
  };
  cluster.after(pollIntervalMs, () => poll(maxPolls));
}

function runImport(context: MigrationContext): void {
  const { oldAllocator, machine } = context;
  if (machine?.isRunning !== true && migrationStateOf(context)?.fence?.state !== 'open') return;
  if (machine === undefined) {
    submitStep(context, { step: 'imported', own: [], held: [] });
    return;
  }
  const range = [machine.range];
  fenceAndWait(
    context,
    { step: 'begin', range, isPartial: !oldAllocator.isShared, isImport: true },
    () => {
      oldAllocator.isGuarded = true;
      machine.isRunning = false;
      submitStep(context, {
        step: 'imported',
        own: oldAllocator.isShared ? [] : range,
        held: oldContainerAddresses(context),
      });
    },
  );
}

function undoImport(context: MigrationContext): void {
  const { machine } = context;
  if (machine === undefined || machine.isRunning) return;
  fenceAndWait(
    context,
    { step: 'undo', range: [machine.range] },
    ({ fence: currentFence, self }) => {
      if (currentFence?.statements.get(self)?.stage === 'returned') machine.isRunning = true;
    },
  );
}

function operatorContext(context: MigrationContext): MigrationContext | undefined {
  const { cluster, oldAllocator, pick } = context;
  const operators = cluster.nodes.filter(({ member, replica }) =>
    replica?.admissions.mayOrder(member),
  );
  const node = operators[pick % Math.max(1, operators.length)];
  return node && createContext(cluster, oldAllocator, node, pick);
}

function beginMigration(context: MigrationContext): void {
  const operator = operatorContext(context);
  const range = context.oldAllocator.machines.slice(0, 1).map((each) => each.range);
  if (operator !== undefined)
    submitStep(operator, { step: 'begin', range, isPartial: !context.oldAllocator.isShared });
}

/**
 * Tries to end the migration. The operator checks only that every machine of the old allocator has joined, and relies
 * on the command to refuse an unsafe end.
 */
function endMigration(context: MigrationContext): void {
  const operator = operatorContext(context);
  const isKnownToOperator = ({ node }: OldMachine): boolean =>
    operator?.node.replica?.members.has(node.member) === true;
  if (operator !== undefined && context.oldAllocator.living.every(isKnownToOperator))
    submitStep(operator, { step: 'end' });
}

/** Starts old containers on unused addresses, but only once the migration has begun and Hedgerow must avoid them. */
function startOldContainers({ cluster, oldAllocator, machine, pick }: MigrationContext): void {
  if (machine?.isRunning !== true || !oldAllocator.isGuarded) return;
  const liveAddresses = new Set([
    ...cluster.nodes.flatMap(({ containers }) =>
      containers.running.flatMap((each) => each.addresses),
    ),
    ...oldAllocator.machines.flatMap(({ containers }) => [...containers]),
  ]);
  const { from, to } = oldAllocator.numbersOf(machine);
  const blockCount = ((to - 1) >> 8) - (from >> 8) + 1;
  // Prefer Hedgerow's open blocks, where a collision is most likely.
  const openBlockNumbers = cluster.nodes
    .flatMap(({ state }) => [...(state?.blocks.values() ?? [])])
    .filter(({ pool }) => pool === oldAllocator.pool.name)
    .map(({ pool, prefix }) => cluster.space.range(pool, prefix).from)
    .filter((block) => block >= from >> 8 && block <= (to - 1) >> 8);
  const block =
    openBlockNumbers[pick % Math.max(1, openBlockNumbers.length)] ??
    (from >> 8) + (pick % blockCount);
  const freeAddresses = cluster.space
    .addressesOf(block)
    .filter((each) => each >= from && each < to && !liveAddresses.has(each));
  for (const address of freeAddresses.filter((_, at) => at % 2 === 0).slice(0, 1 + (pick % 24)))
    machine.containers.add(address);
}

function stopOldContainers({ machine, pick }: MigrationContext): void {
  for (const address of [...(machine?.containers ?? [])].slice(0, 1 + (pick % 8)))
    machine?.containers.delete(address);
}

function oldContainerAddresses({ cluster, machine }: MigrationContext): readonly Prefix[] {
  return [...(machine?.containers ?? [])].map((number) => {
    const address = must(parseAddress(cluster.space.textOf(number)));
    return enclosingPrefix(address, bitsOf(address.family));
  });
}

/** Releases the held addresses whose containers have stopped, as the agent does when it finds them on no interface. */
function releaseStoppedAddresses(context: MigrationContext): void {
  const migrationFacts = migrationStateOf(context);
  const stoppedAddresses = subtractPrefixes(
    migrationFacts?.fence?.held.get(migrationFacts.self) ?? [],
    oldContainerAddresses(context),
  );
  if (stoppedAddresses.length > 0) submitStep(context, { step: 'release', held: stoppedAddresses });
}

/** Once faults have ended, removes the old allocator from all machines, and ends the migration whatever its stage. */
function finishMigration(context: MigrationContext): void {
  for (const machine of context.oldAllocator.machines) {
    machine.isRunning = false;
    machine.containers.clear();
  }
  const migrationFacts = migrationStateOf(context);
  if (
    migrationFacts?.isOperator(migrationFacts.self) === true &&
    migrationFacts.fence !== undefined
  )
    submitStep(context, { step: 'end', abandon: true });
}
