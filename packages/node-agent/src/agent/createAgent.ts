/**
 * Starts and stops one node: the reducer in its shell, the database, the network, the run directory and the routes. A
 * change is stored before it is sent or used, so the node may crash at any point.
 */

import { ok, type Result } from '@hedgerow/core';
import type { BlockUsage } from '@hedgerow/core/cluster';
import type { Agent, AgentOptions } from '../contract/agent.ts';
import { checkCanListInterfaces } from '../host/machine/host.ts';
import { noBootId, stopAddTimings } from '../rundir/index.ts';
import { type OpenedState, openState } from '../store/index.ts';
import { nextTurn } from '../support/turns.ts';
import { agentHandle } from './operations/handle.ts';
import { assembleParts, runLocation } from './runtime/assemble.ts';
import { createEventBuffer } from './runtime/eventBuffer.ts';
import { checkNotLeft, stopReason } from './runtime/memberEnd.ts';
import { checkStateKind } from './runtime/ownRanges.ts';
import type { Parts } from './runtime/parts.ts';
import { portSharingOf } from './runtime/portSharing.ts';
import { endRouting } from './runtime/routing.ts';
import type { Task, Tasks } from './runtime/tasks.ts';
import { checkAgentOptions } from './setup/checkOptions.ts';
import { buildStartInput, loadBootNonces, type StartInput } from './setup/start.ts';
import { checkPoolsFitHost } from './status/largeRanges.ts';
import { announceAddresses } from './tasks/announcing.ts';
import { compareArchives } from './tasks/compareArchives.ts';
import { maintainContacts } from './tasks/contacts.ts';
import { watchClonesAndCopies } from './tasks/copies.ts';
import { serveDnsNames } from './tasks/dns.ts';
import { createDrainTask } from './tasks/draining.ts';
import { createDurableTask } from './tasks/durable.ts';
import { runEffects, startReducer } from './tasks/effects.ts';
import { watchIsolation, watchUnreachable } from './tasks/forgetAfter.ts';
import { releaseFormerMemberPins } from './tasks/formerPins.ts';
import { logAllocations } from './tasks/logAllocations.ts';
import { watchStickyNames } from './tasks/names.ts';
import { createOwnerHints } from './tasks/ownerHints.ts';
import { answerRequests, resendKeys } from './tasks/peerMessages.ts';
import { keepPreviousAddresses } from './tasks/previousAddresses.ts';
import { probeHoldDowns } from './tasks/probeHoldDowns.ts';
import { reserveDiskSpace } from './tasks/reserveDiskSpace.ts';
import { replicateNames } from './tasks/sharedNames.ts';
import { createStatusPublisher } from './tasks/statusPublisher.ts';
import { sweepKilledProbes } from './tasks/sweepProbes.ts';
import { watchDuplicates } from './tasks/watchDuplicates.ts';
import { watchHost } from './tasks/watchHost.ts';
import { watchKernel } from './tasks/watchKernel.ts';
import { watchLan } from './tasks/watchLan.ts';
import { watchHeldAddresses, watchOrphans } from './tasks/watchMigrations.ts';
import { watchSlowness } from './tasks/watchSlowness.ts';

/**
 * Opens the state directory, starts the agent and connects to the cluster. A refusal leaves nothing running. Codes: `bad-option`,
 * `relative-path`, `state-...`, `storage-...`, `key-...`, `run-directory`, `interfaces`, `left`, `bad-pool`, and the codes for a failure to listen.
 */
export async function createAgent(options: AgentOptions): Promise<Result<Agent>> {
  const checked = checkAgentOptions(options);
  if (!checked.ok) return checked;
  const interfacesCheck = checkCanListInterfaces();
  if (!interfacesCheck.ok) return interfacesCheck;
  const state = openState(options.stateDir);
  if (!state.ok) return state;
  await nextTurn();
  const partsResult = await openParts(options, state.value);
  if (!partsResult.ok) {
    state.value.store.close();
    return partsResult;
  }
  const parts = partsResult.value;
  const notLeftCheck = checkNotLeft(parts);
  if (!notLeftCheck.ok) await parts.routes?.remove();
  const poolsCheck = notLeftCheck.ok ? checkPoolsFitHost(parts) : notLeftCheck;
  const startInput = poolsCheck.ok ? buildStartInput(parts) : poolsCheck;
  if (!startInput.ok) {
    await stopParts(parts, startInput.error.message);
    return startInput;
  }
  // Find and withhold the addresses that are live without a claim, before any member can request space.
  parts.tasks.kernel.start?.();
  await parts.tasks.kernel.check();
  // Open no block before the pools have their blackholes. After a boot, containers would otherwise send clear text.
  if (parts.tunnel?.key !== undefined) await parts.routes?.settled();
  await nextTurn();
  await portSharingOf(options).release?.();
  const listenResult = await parts.transport.start();
  const existingBlocks = listenResult.ok ? parts.runDirectory.discoverBlocks() : listenResult;
  if (!existingBlocks.ok) {
    await stopParts(parts, existingBlocks.error.message);
    return existingBlocks;
  }
  const eventBuffer = createEventBuffer(parts.events);
  const stopTasks = startTasks(parts, startInput.value, existingBlocks.value);
  eventBuffer.open();
  return ok(
    agentHandle(parts, eventBuffer, async () => {
      stopTasks();
      await stopParts(parts, stopReason(parts));
    }),
  );
}

async function openParts(options: AgentOptions, state: OpenedState): Promise<Result<Parts>> {
  const earlierStarts = loadBootNonces(state.store);
  if (!earlierStarts.ok) return earlierStarts;
  const stateKindCheck = checkStateKind(options, state.store, earlierStarts.value.length > 0);
  return stateKindCheck.ok ? assembleParts(options, state, createTasks) : stateKindCheck;
}

/** Creates the tasks that other code reads or calls. @internal */
export function createTasks(parts: Parts): Tasks {
  const kernelWatcher = watchKernel(parts);
  const statusPublisher = createStatusPublisher(parts);
  const lanWatcher = watchLan(parts, { kernel: kernelWatcher, telling: statusPublisher });
  const announcer = announceAddresses(parts);
  const baseTasks = {
    announcer,
    kernel: kernelWatcher,
    statusPublisher,
    copies: watchClonesAndCopies(parts),
    draining: createDrainTask(parts),
    hints: createOwnerHints(parts),
    lan: lanWatcher,
    names: watchStickyNames(parts),
    dns: serveDnsNames(parts),
    durable: createDurableTask(parts),
    host: watchHost(parts, {
      onScan() {
        lanWatcher.refresh();
        announcer.check();
      },
      onDuplicates: () => statusPublisher.publishSoon(),
      endRouting: () => endRouting(parts),
    }),
    orphans: watchOrphans(parts),
  };
  return {
    ...baseTasks,
    requests: answerRequests(parts, baseTasks),
    effects: runEffects(parts, baseTasks),
    contacts: maintainContacts(parts),
    duplicates: watchDuplicates(parts, baseTasks),
    migrationHolds: watchHeldAddresses(parts),
    unreachable: watchUnreachable(parts),
    isolation: watchIsolation(parts),
  };
}

/** Starts every task but `kernel`, which runs for as long as the shell. Returns the function that stops them. */
function startTasks(
  parts: Parts,
  start: StartInput,
  existingBlocks: readonly BlockUsage[],
): () => void {
  const { tasks } = parts;
  const boot = (): void => {
    tasks.hints.changed();
    startReducer(parts, start, existingBlocks);
    tasks.names.check();
  };
  const startOrder: readonly Task[] = [
    // The following tasks start first, because the reducer's first effect may need them.
    logAllocations(parts),
    keepPreviousAddresses(parts),
    tasks.statusPublisher,
    tasks.hints,
    tasks.requests,
    tasks.lan,
    tasks.names,
    tasks.durable,
    replicateNames(parts, tasks),
    tasks.effects,
    { start: boot },
    // The following tasks need a reducer that has started.
    tasks.contacts,
    tasks.copies,
    tasks.draining,
    tasks.dns,
    tasks.host,
    tasks.announcer,
    tasks.migrationHolds,
    tasks.orphans,
    tasks.duplicates,
    tasks.unreachable,
    tasks.isolation,
    probeHoldDowns(parts),
    releaseFormerMemberPins(parts),
    resendKeys(parts),
    sweepKilledProbes(parts),
    reserveDiskSpace(parts),
    compareArchives(parts),
    watchSlowness(parts),
  ];
  for (const task of startOrder) task.start?.();
  // These tasks stop last, because the reducer's effects call them.
  const lastToStop: readonly Task[] = [
    tasks.statusPublisher,
    tasks.hints,
    tasks.names,
    tasks.host,
    tasks.lan,
  ];
  return () => {
    for (const task of [...startOrder.filter((each) => !lastToStop.includes(each)), ...lastToStop])
      task.stop?.();
  };
}

/** Stops all parts of the agent. From then on, plugins report `why` as the reason when no address is free. */
async function stopParts(parts: Parts, why?: string): Promise<void> {
  const { shell, transport, routes, runDirectory, deferredStore, votes, state } = parts;
  // Tell the guardians, so that they accept this member's next start without waiting for this one to time out.
  shell.dispatch({ type: 'stopping' });
  shell.stop();
  parts.tasks.kernel.stop?.();
  runDirectory.stop(why);
  if (parts.bootId !== noBootId) stopAddTimings(runLocation(parts));
  await routes?.stop();
  await transport.stop();
  deferredStore.flush();
  votes.save();
  state.store.close();
}
