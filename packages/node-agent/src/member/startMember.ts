/**
 * Starts and stops one member: the reducer in its shell, the database, the transport, and its features. A change is
 * stored before it is sent or used, so the member may crash at any point.
 */

import { ok, type Result } from '@hedgerow/core';
import type { Agent, AgentOptions } from '../contract/agent.ts';
import { withMultiaddrs } from '../support/hostPort.ts';
import { nextTurn } from '../support/turns.ts';
import { operatorAudience } from './audience.ts';
import type { Feature } from './feature.ts';
import { checkCanListInterfaces } from './machine/host.ts';
import { memberTasks, startTasks } from './memberTasks.ts';
import { agentHandle } from './operations/handle.ts';
import { assembleParts, openNode } from './runtime/assemble.ts';
import { createEventBuffer } from './runtime/eventBuffer.ts';
import { checkNotLeft, stopReason } from './runtime/memberEnd.ts';
import type { LoadNamedRanges } from './runtime/namedRanges.ts';
import type { Parts, StartOptions } from './runtime/parts.ts';
import { checkAgentOptions } from './setup/checkOptions.ts';
import { buildStartInput, loadBootNonces } from './setup/start.ts';
import { type OpenedState, openState } from './store/index.ts';
import { startReducer } from './tasks/effects.ts';
import { checkEphemeralOption } from './wording/ephemeral.ts';

/** An item of the list that `startMember` takes. */
export interface FeatureSpec {
  /** Refuses a state directory before the member changes it. `hasRun` says whether any member has started in it. */
  checkState?(state: OpenedState, options: AgentOptions, hasRun: boolean): Result<void>;
  /** Makes the reducer take a range in each pool that gives hosts ranges, and prefer those that this returns. */
  readonly namedRanges?: LoadNamedRanges;
  /** Builds the feature, and starts nothing. `parts.features` has those before it in the list. */
  open(parts: Parts, hasRun: boolean): Result<Feature> | Promise<Result<Feature>>;
}

/** A member that runs. */
export interface StartedMember {
  readonly agent: Agent;
  readonly parts: Parts;
}

/**
 * Opens the state directory, starts the features and connects to the cluster. A refusal leaves nothing running. Codes:
 * `bad-option`, `relative-path`, `state-...`, `storage-...`, `key-...`, `interfaces`, `left`, those of the features, and the
 * codes for a failure to listen.
 */
export async function startMember(
  options: AgentOptions,
  features: readonly FeatureSpec[],
  setup: StartOptions = {},
): Promise<Result<StartedMember>> {
  const checked = checkAgentOptions(options);
  if (!checked.ok) return checked;
  const interfacesCheck = checkCanListInterfaces();
  if (!interfacesCheck.ok) return interfacesCheck;
  const state = openState(options.stateDir);
  if (!state.ok) return state;
  await nextTurn();
  const parts = await openParts(withMultiaddrs(options), state.value, features, setup);
  if (!parts.ok) {
    state.value.store.close();
    return parts;
  }
  const agent = await run(parts.value, setup);
  if (!agent.ok) {
    await stopParts(parts.value, agent.error.message);
    return agent;
  }
  return ok({ agent: agent.value, parts: parts.value });
}

/** Builds the parts of a member and its features. Nothing runs yet. @internal */
export async function openParts(
  options: AgentOptions,
  state: OpenedState,
  specs: readonly FeatureSpec[],
  setup: StartOptions = {},
): Promise<Result<Parts>> {
  const entryCheck = setup.checkState?.(state);
  if (entryCheck?.ok === false) return entryCheck;
  const earlierStarts = loadBootNonces(state.store);
  if (!earlierStarts.ok) return earlierStarts;
  const hasRun = earlierStarts.value.length > 0;
  for (const spec of specs) {
    const stateCheck = spec.checkState?.(state, options, hasRun);
    if (stateCheck?.ok === false) return stateCheck;
  }
  const loadRanges = specs.find((spec) => spec.namedRanges)?.namedRanges;
  const node = openNode(options, state, setup.audience ?? operatorAudience(), loadRanges);
  if (!node.ok) return node;
  const { env, audience } = node.value;
  const isEphemeral = env.replica.admissions.isEphemeral(state.key.member);
  const markCheck = checkEphemeralOption(options.ephemeral, isEphemeral, audience.terms);
  if (!markCheck.ok) return markCheck;
  const parts = await assembleParts(node.value, setup.polls, memberTasks);
  if (!parts.ok) return parts;
  for (const spec of specs) {
    const feature = await spec.open(parts.value, hasRun);
    if (!feature.ok) return feature;
    parts.value.features.push(feature.value);
    if (feature.value.blocks) parts.value.blocks = feature.value.blocks;
  }
  return parts;
}

async function run(parts: Parts, setup: StartOptions): Promise<Result<Agent>> {
  const notLeftCheck = await checkNotLeft(parts);
  if (!notLeftCheck.ok) return notLeftCheck;
  const startInput = buildStartInput(parts);
  if (!startInput.ok) return startInput;
  // Withhold the addresses that are live without an allocation, before any member can request space.
  parts.blocks.start?.();
  await parts.blocks.scan();
  for (const feature of parts.features) await feature.prepare?.();
  await nextTurn();
  await setup.release?.();
  const listening = await parts.transport.start();
  if (!listening.ok) return listening;
  const existingBlocks = parts.blocks.discover();
  if (!existingBlocks.ok) return existingBlocks;
  const eventBuffer = createEventBuffer(parts.events);
  const stopTasks = startTasks(parts, () =>
    startReducer(parts, startInput.value, existingBlocks.value),
  );
  eventBuffer.open();
  return ok(
    agentHandle(parts, eventBuffer, async () => {
      stopTasks();
      await stopParts(parts, stopReason(parts));
    }),
  );
}

async function stopParts(parts: Parts, reason: string | undefined): Promise<void> {
  const { shell, transport, features, deferredStore, votes, state } = parts;
  // Tell the guardians, so that they accept this member's next start without waiting for this one to time out.
  shell.dispatch({ type: 'stopping' });
  shell.stop();
  await Promise.all(features.map((feature) => feature.close?.(reason)));
  await transport.stop();
  deferredStore.flush();
  votes.save();
  state.store.close();
}
