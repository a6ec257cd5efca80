/**
 * Starts and stops one node: the reducer in its shell, the database, the network, the run directory and the routes. A
 * change is stored before it is sent or used, so the node may crash at any point.
 */

import { must, ok, type Result } from '@hedgerow/core';
import { chooseBootId } from '../containers/bootId.ts';
import { runLocation } from '../containers/locations.ts';
import { stopAddTimings } from '../containers/rundir/addTimings.ts';
import { serveLaterPools } from '../containers/serveLaterPools.ts';
import type { Agent, AgentOptions } from '../contract/agent.ts';
import { checkStateKind, OwnRanges } from '../ranges/ownRanges.ts';
import { withMultiaddrs } from '../support/hostPort.ts';
import { nextTurn } from '../support/turns.ts';
import { checkCanListInterfaces } from './machine/host.ts';
import { memberTasks, startTasks } from './memberTasks.ts';
import { agentHandle } from './operations/handle.ts';
import { assembleBase, type BaseParts, openNode } from './runtime/assemble.ts';
import { createEventBuffer } from './runtime/eventBuffer.ts';
import { checkNotLeft, stopReason } from './runtime/memberEnd.ts';
import type { LibraryRole, Parts } from './runtime/parts.ts';
import { checkAgentOptions } from './setup/checkOptions.ts';
import { buildStartInput, loadBootNonces } from './setup/start.ts';
import { type OpenedState, openState, type Store } from './store/index.ts';
import { startReducer } from './tasks/effects.ts';

/**
 * Opens the state directory, starts the agent and connects to the cluster. A refusal leaves nothing running. Codes: `bad-option`,
 * `relative-path`, `state-...`, `storage-...`, `key-...`, `run-directory`, `interfaces`, `left`, `bad-pool`, and the codes for a failure to listen.
 */
export async function createAgent(options: AgentOptions): Promise<Result<Agent>> {
  const started = await startAgent(options);
  return started.ok ? ok(started.value.agent) : started;
}

/** An agent, and the parts of it that the library uses directly. */
interface StartedAgent {
  readonly agent: Agent;
  readonly genesis: Store['identity']['genesis'];
  readonly notes: Pick<Store, 'note' | 'putNotes'>;
  readonly ranges: OwnRanges | undefined;
}

/** Like `createAgent`, but the library can state the member's kind, may refuse its state, and gets a peer's ranges. */
export async function startAgent(
  options: AgentOptions,
  role?: LibraryRole,
  checkState: (state: OpenedState) => Result<void> = () => ok(undefined),
): Promise<Result<StartedAgent>> {
  const checked = checkAgentOptions(options);
  if (!checked.ok) return checked;
  const interfacesCheck = checkCanListInterfaces();
  if (!interfacesCheck.ok) return interfacesCheck;
  const state = openState(options.stateDir);
  if (!state.ok) return state;
  await nextTurn();
  const stateCheck = checkState(state.value);
  const partsResult = stateCheck.ok
    ? await openParts(withMultiaddrs(options), state.value, role)
    : stateCheck;
  if (!partsResult.ok) {
    state.value.store.close();
    return partsResult;
  }
  const parts = partsResult.value;
  const { host, ranges } = parts;
  const notLeftCheck = checkNotLeft(parts);
  if (!notLeftCheck.ok) await host?.routes?.remove();
  const startInput = notLeftCheck.ok ? buildStartInput(parts) : notLeftCheck;
  if (!startInput.ok) {
    await stopParts(parts, startInput.error.message);
    return startInput;
  }
  // Find and withhold the addresses that are live without a claim, before any member can request space.
  host?.tasks.kernel.start?.();
  await host?.tasks.kernel.check();
  // Open no block before the pools have their blackholes. After a boot, containers would otherwise send clear text.
  if (host?.tunnel?.key !== undefined) await host?.routes?.settled();
  await nextTurn();
  await role?.release?.();
  const listenResult = await parts.transport.start();
  const existingBlocks = listenResult.ok
    ? (host?.runDirectory.discoverBlocks() ?? ok([]))
    : listenResult;
  if (!existingBlocks.ok) {
    await stopParts(parts, existingBlocks.error.message);
    return existingBlocks;
  }
  const eventBuffer = createEventBuffer(parts.events);
  const laterPools = serveLaterPools(parts);
  laterPools.start?.();
  const stopTasks = startTasks(parts, () =>
    startReducer(parts, startInput.value, existingBlocks.value),
  );
  eventBuffer.open();
  const agent = agentHandle(parts, eventBuffer, async () => {
    laterPools.stop?.();
    stopTasks();
    await stopParts(parts, stopReason(parts));
  });
  const { store } = state.value;
  return ok({ agent, genesis: store.identity.genesis, notes: store, ranges });
}

/** Builds the parts for the kind of this agent. Nothing runs yet. @internal */
export async function openParts(
  options: AgentOptions,
  state: OpenedState,
  role?: LibraryRole,
): Promise<Result<Parts>> {
  const earlierStarts = loadBootNonces(state.store);
  if (!earlierStarts.ok) return earlierStarts;
  const hasRun = earlierStarts.value.length > 0;
  const kindCheck = checkStateKind(options.stateDir, role?.kind === 'peer', state.store, hasRun);
  if (!kindCheck.ok) return kindCheck;
  const node = openNode(options, state, role?.kind);
  if (!node.ok) return node;
  const chosen = chooseBootId(node.value, hasRun);
  if (!chosen.ok) return chosen;
  const bootId = chosen.value;
  const base = await assembleBase(node.value, role?.polls, () => must(parts));
  if (!base.ok) return base;
  const parts: Result<Parts> =
    bootId === undefined
      ? createReplicaOrPeer(base.value, role)
      : await (await import('../containers/createHost.ts')).createHost(base.value, bootId);
  return parts;
}

function createReplicaOrPeer(base: BaseParts, role: LibraryRole | undefined): Result<Parts> {
  const ranges = role?.kind === 'peer' ? OwnRanges.open(base, role.value) : ok(undefined);
  if (!ranges.ok) return ranges;
  const parts: Parts = {
    ...base,
    ...(ranges.value && { ranges: ranges.value }),
    pools: [],
    get tasks() {
      return tasks;
    },
  };
  const tasks = memberTasks(parts);
  return ok(parts);
}

/** Stops all parts of the agent. From then on, plugins report `why` as the reason when no address is free. */
async function stopParts(parts: Parts, why?: string): Promise<void> {
  const { shell, transport, host, ranges, deferredStore, votes, state } = parts;
  // Tell the guardians, so that they accept this member's next start without waiting for this one to time out.
  shell.dispatch({ type: 'stopping' });
  shell.stop();
  host?.tasks.kernel.stop?.();
  host?.runDirectory.stop(why);
  if (host) stopAddTimings(runLocation(host));
  ranges?.notify();
  await host?.routes?.stop();
  await transport.stop();
  deferredStore.flush();
  votes.save();
  state.store.close();
}
