/**
 * Carries out an import. The order makes it safe to kill at any point and to run again:
 *
 * 1. Fence the old allocator's range on every node.
 * 2. Switch the network's file. Neither allocator allocates in the range on this node now.
 * 3. Wait for ADDs that are under way, then adopt or hold every address in use.
 * 4. Report this node as imported, unless another network still allocates in the range. Only this step shrinks the fence.
 */

import { statSync } from 'node:fs';
import { ok, type Result, refuse } from '@hedgerow/core';
import { recordSandboxes } from '../../containers/leaks/index.ts';
import type { MigrationStep } from '../../contract/migrations.ts';
import { fileErrorText } from '../../support/fileErrorText.ts';
import {
  type ClusterState,
  currentRunPaths,
  locallyHeldAddresses,
  migrate,
  migrationOf,
  ownMigrationStage,
  readCluster,
} from './fence.ts';
import { recordImport } from './otherNetworks.ts';
import { isSameAttachment } from './plan.ts';
import { waitForRunningAdds } from './runningAdds.ts';
import type { ImportPlan, ImportSite, ImportSource, Step } from './types.ts';

/** What an import did. */
export interface Outcome extends ImportPlan {
  /** False while the old allocator still allocates on this machine. */
  readonly isComplete: boolean;
  /** The pools whose migration is still open. */
  readonly fenced: readonly string[];
  /** The pools whose migration this import also ended. */
  readonly ended: readonly string[];
}

/**
 * Carries out an import. If the plan has objections, the network's file stays unchanged. Codes: `busy`, and those of
 * `source.plan` and `migrate`.
 */
export async function applyImport(
  site: ImportSite,
  source: ImportSource,
  plan: ImportPlan,
): Promise<Result<Outcome>> {
  const clusterBefore = await readCluster(site);
  if (!clusterBefore.ok) return clusterBefore;
  const beginResult = await migrate(site, migrationBeginSteps(source, plan, clusterBefore.value));
  const importRecorded =
    beginResult.ok && !plan.isSwitched ? recordImport(site, plan, false) : beginResult;
  const undoDataSaved = importRecorded.ok ? source.saveUndoData(plan) : importRecorded;
  if (!undoDataSaved.ok) return undoDataSaved;
  const fencedCluster = await readCluster(site);
  if (!fencedCluster.ok) return fencedCluster;
  await requestBlocks(site, plan);
  const switched = await switchNetworkFile(site, source, plan);
  if (!switched.ok) return switched;
  const adopted = await adoptLiveAddresses(site, source, fencedCluster.value);
  if (!adopted.ok) return adopted;
  const steps = adopted.value;
  const isOldAllocatorStopped = plan.objections.length === 0 && plan.manualStep === undefined;
  const holdResult = await holdAddresses(site, steps, fencedCluster.value);
  const doneRecorded =
    holdResult.ok && isOldAllocatorStopped ? recordImport(site, plan, true) : holdResult;
  if (!doneRecorded.ok) return doneRecorded;
  const isComplete = isOldAllocatorStopped && (plan.otherNetworks ?? []).length === 0;
  const migratingPools = plan.ranges
    .map(({ pool }) => pool)
    .filter((pool) => ownMigrationStage(fencedCluster.value, pool));
  const poolsToFinish = migratingPools.filter((pool) => {
    const wasBegunHere = isComplete && ownMigrationStage(clusterBefore.value, pool) === undefined;
    return wasBegunHere && isSingleMachine(source, steps, fencedCluster.value, pool);
  });
  const reported = await migrate(site, [
    ...(isComplete ? migrationImportedSteps(source, plan, migratingPools) : []),
    ...poolsToFinish.map((pool) => ({ pool, step: 'end' as const })),
  ]);
  if (!reported.ok) return reported;
  const stillFenced = migratingPools.filter((pool) => !poolsToFinish.includes(pool));
  return ok({ ...plan, steps, isComplete, fenced: stillFenced, ended: poolsToFinish });
}

/**
 * Returns the steps that begin the migration of each pool. If the network already uses Hedgerow, only pools with an
 * open migration get a step. A pool that this node has finished importing then gets one only if other networks of an
 * old allocator still use the range.
 */
function migrationBeginSteps(
  source: ImportSource,
  plan: ImportPlan,
  cluster: ClusterState,
): readonly MigrationStep[] {
  const hasOthers = (plan.otherNetworks ?? []).length > 0;
  const isPartial = source.ranges !== 'shared';
  return plan.ranges
    .filter(({ pool }) => {
      const stage = ownMigrationStage(cluster, pool);
      return !plan.isSwitched || (stage !== undefined && (stage !== 'imported' || hasOthers));
    })
    .map(({ pool, range }) => ({
      pool,
      step: 'begin',
      range,
      isPartial,
      isImport: true,
      ...(plan.hostRanges && { subnets: plan.hostRanges }),
    }));
}

/**
 * Requests blocks from other nodes before the network switches to Hedgerow, to shorten the time without an allocator.
 */
async function requestBlocks(site: ImportSite, { steps }: ImportPlan): Promise<void> {
  const allocator = site.allocatorOf('import');
  const wanted = steps.filter(({ state }) => state === 'adopt').map(({ address }) => address);
  if (allocator.ok) await allocator.value.prepare(wanted);
}

async function switchNetworkFile(
  site: ImportSite,
  source: ImportSource,
  plan: ImportPlan,
): Promise<Result<void>> {
  const { file, objections } = plan;
  if (file !== undefined && objections.length === 0) {
    const mode = (statSync(file.path, { throwIfNoEntry: false })?.mode ?? 0o644) & 0o777;
    const written = site.installFile(file.path, Buffer.from(file.text), mode);
    if (!written.ok) return written;
  }
  return source.ranges === 'unknown' ? ok(undefined) : waitForRunningAdds('hedgerow-ipam');
}

/**
 * Turns the addresses of running containers into allocations where it can. The returned steps mark every other address
 * in use as one to hold.
 */
async function adoptLiveAddresses(
  site: ImportSite,
  source: ImportSource,
  cluster: ClusterState,
): Promise<Result<readonly Step[]>> {
  const planBefore = await source.plan();
  if (!planBefore.ok) return planBefore;
  // Touch existing allocations only while this node is still importing. After that, the plugin manages them.
  const isImporting = ({ pool = '' }: Step): boolean =>
    ownMigrationStage(cluster, pool) === 'importing';
  const wanted = planBefore.value.steps.filter((step) =>
    step.state === 'adopt'
      ? step.from === undefined
      : step.state === 'adopted' && isImporting(step),
  );
  await adoptAddresses(site, wanted);
  const planAfter = await source.plan();
  if (!planAfter.ok) return planAfter;
  const isNew = (address: string): boolean =>
    wanted.some((step) => step.address === address && step.state === 'adopt');
  // If a container may have ended, its address is fenced instead of allocated, because no DEL would release it.
  const isEnded = ({ state, isUncertain }: Step): boolean =>
    state === 'gone' || (isUncertain === true && state !== 'adopted');
  const plannedAddresses = new Set(planAfter.value.steps.map(({ address }) => address));
  releaseEndedContainers(site, [
    ...planAfter.value.steps.filter(
      (step) => isEnded(step) && (isImporting(step) || isNew(step.address)),
    ),
    ...wanted.filter(({ address }) => !plannedAddresses.has(address)),
  ]);
  return ok(planAfter.value.steps.map((step) => stepAfterAdoption(step, isNew(step.address))));
}

function stepAfterAdoption(step: Step, isNew: boolean): Step {
  const { state, from, pool } = step;
  if (state === 'adopted' && isNew) return { ...step, state: 'adopt' };
  if (state === 'refused' && pool !== undefined) return { ...step, state: 'hold' };
  if (state !== 'adopt') return step;
  const reason = from ? `host ${from} did not grant its block` : 'it could not be allocated here';
  return { ...step, state: 'hold', reason };
}

/**
 * Holds the addresses that are in use without an allocation, and releases the held addresses of Docker containers that
 * have ended.
 */
async function holdAddresses(
  site: ImportSite,
  steps: readonly Step[],
  cluster: ClusterState,
): Promise<Result<void>> {
  const runPaths = currentRunPaths(site);
  if (!runPaths.ok) return runPaths;
  const sandboxOnly = steps.filter(
    ({ state, sandboxes }) => sandboxes && ['hold', 'held'].includes(state),
  );
  try {
    for (const [address, group] of Map.groupBy(sandboxOnly, (step) => step.address))
      recordSandboxes(
        runPaths.value,
        address,
        group.flatMap(({ sandboxes = [] }) => sandboxes),
      );
  } catch (error) {
    const why = `Cannot write to ${site.runDir}: ${fileErrorText(error)}`;
    return refuse('io', `${why}. The range stays fenced. Run this command again.`);
  }
  const stepsByPool = (
    step: 'hold' | 'release',
    chosen: readonly Step[],
  ): readonly MigrationStep[] =>
    Array.from(
      Map.groupBy(chosen, ({ pool = '' }) => pool),
      ([pool, group]) => ({ pool, step, held: group.map(({ address }) => address) }),
    );
  const held = locallyHeldAddresses(cluster);
  const endedDockerSteps = steps.filter(
    (each) => each.state === 'gone' && each.network === 'docker' && held.has(each.address),
  );
  return migrate(site, [
    ...stepsByPool(
      'hold',
      steps.filter(({ state }) => state === 'hold'),
    ),
    ...stepsByPool('release', endedDockerSteps),
  ]);
}

function migrationImportedSteps(
  source: ImportSource,
  plan: ImportPlan,
  open: readonly string[],
): readonly MigrationStep[] {
  return plan.ranges
    .filter(({ pool }) => open.includes(pool))
    .map(({ pool, range }) => ({
      pool,
      step: 'imported',
      own: source.ranges === 'per-node' ? range : [],
    }));
}

/** True for a single machine: the cluster has no other member, and whereabouts lists no address on another machine. */
function isSingleMachine(
  source: ImportSource,
  steps: readonly Step[],
  cluster: ClusterState,
  pool: string,
): boolean {
  const isAlone = migrationOf(cluster, pool)?.members.length === 1;
  return (
    source.listsAllNodes === true &&
    isAlone &&
    steps.every(({ state, isUncertain }) => state !== 'gone' && !isUncertain)
  );
}

/**
 * Turns the addresses in these steps into allocations, without changing the containers' interfaces. It allocates all
 * addresses of an attachment or none. The caller plans the import again to learn the outcome, and holds the addresses
 * that got no allocation. Addresses from an earlier run are requested again, in case that run was killed midway.
 */
async function adoptAddresses({ allocatorOf }: ImportSite, steps: readonly Step[]): Promise<void> {
  const groups = Map.groupBy(
    steps,
    (step) => `${step.network}/${step.container}:${step.interface}`,
  );
  for (const group of groups.values()) {
    const [first] = group;
    const allocator = first && allocatorOf(first.network);
    if (first === undefined || !allocator?.ok) continue;
    const { container, netns, name, stickyName } = first;
    await allocator.value.allocate({
      attachment: { container, interface: first.interface },
      netns,
      pools: group.flatMap(({ pool }) => pool ?? []),
      requested: group.map(({ address }) => address),
      ...(name && { pod: name }),
      ...(stickyName && { stickyName }),
    });
  }
}

/** Releases the allocations of containers that ended just before their import, because no DEL will come for them. */
function releaseEndedContainers({ allocatorOf }: ImportSite, steps: readonly Step[]): void {
  for (const step of steps) {
    const allocator = allocatorOf(step.network);
    if (!allocator.ok) continue;
    const holder = allocator.value.holder(step.address);
    if (holder.ok && holder.value !== undefined && isSameAttachment(step, holder.value))
      allocator.value.release({ attachment: holder.value.attachment, address: step.address });
  }
}
