/** Assembles the public `Agent` from the methods in this folder, and adds the methods for its life cycle. */

import { ok, type Result, refuse } from '@hedgerow/core';
import type { Agent } from '../../contract/agent.ts';
import { checkStrictOptions, optional } from '../../support/options.ts';
import type { EventBuffer } from '../runtime/eventBuffer.ts';
import type { Parts } from '../runtime/parts.ts';
import { allocatesWithoutQuorum, isAllocatingState } from '../status/allocating.ts';
import { addressReportMethods } from './addressReports.ts';
import { checkpointMethods } from './checkpoints.ts';
import { clusterViewMethods } from './clusterView.ts';
import { departureMethods } from './departures.ts';
import { disputeMethods } from './disputes.ts';
import { drainMethods } from './drains.ts';
import { createMethodContext, refuseStopped } from './guard.ts';
import { memberMethods } from './members.ts';
import { poolChangeMethods } from './poolChanges.ts';
import { poolRemovalMethods } from './poolRemoval.ts';
import { poolMethods } from './pools.ts';
import { reconnectMethods } from './reconnect.ts';
import { statusMethods } from './status.ts';
import { tokenMethods } from './tokens.ts';

/** What `createAgent` returns. */
export function agentHandle(
  parts: Parts,
  { on, off }: EventBuffer,
  stop: () => Promise<void>,
): Agent {
  const stopController = new AbortController();
  const context = createMethodContext(parts, stopController.signal);
  let stopping: Promise<void> | undefined;
  const stopOnce = (): Promise<void> => {
    stopController.abort();
    stopping ??= stop();
    return stopping;
  };
  const clusterView = clusterViewMethods(context, parts.tasks);
  const ownMethods: Partial<Agent> = {
    member: parts.state.key.member,
    network: parts.state.store.identity.network,
    listening: parts.transport.addresses(),
    ...statusMethods(context),
    ...addressReportMethods(context),
    ...clusterView,
    ...tokenMethods(context),
    ...reconnectMethods(context, parts.tasks),
    ...memberMethods(context),
    ...poolMethods(context),
    ...poolChangeMethods(context),
    ...poolRemovalMethods(context),
    ...disputeMethods(context),
    ...checkpointMethods(context),
    ...drainMethods(context),
    ...departureMethods(context),
    untilReady: async (options = {}) => {
      const optionsCheck = checkStrictOptions(options, { signal: optional.signal });
      return optionsCheck.ok
        ? untilReady(parts, agent, stopController.signal, optionsCheck.value.signal)
        : optionsCheck;
    },
    on,
    off,
    stop: stopOnce,
    [Symbol.asyncDispose]: stopOnce,
  };
  // The features add the remaining methods. An entry point exposes only those that its features have.
  const agent = ownMethods as Agent;
  for (const feature of parts.features)
    Object.assign(agent, feature.methods?.(stopController.signal, { ...agent }));
  return agent;
}

/** How often `untilReady` looks for the one case that has no event, in milliseconds. */
const pollMs = 250;

/** See `Agent.untilReady`. `stopSignal`: aborted when the agent stops. */
function untilReady(
  parts: Parts,
  agent: Pick<Agent, 'status' | 'on' | 'off'>,
  stopSignal: AbortSignal,
  signal: AbortSignal = stopSignal,
): Promise<Result<void>> {
  return new Promise((resolve) => {
    const finish = (result: Result<void>): void => {
      clearInterval(timer);
      agent.off('ready', onReady);
      for (const each of [stopSignal, signal]) each.removeEventListener('abort', onAbort);
      resolve(result);
    };
    const onReady = (): void => finish(ok(undefined));
    const onAbort = (): void =>
      finish(
        stopSignal.aborted
          ? refuseStopped()
          : refuse('aborted', 'The caller aborted the wait for this host to become ready.'),
      );
    const timer = setInterval(() => allocatesWithoutQuorum(parts) && onReady(), pollMs);
    if (stopSignal.aborted || signal.aborted) return onAbort();
    if (isAllocatingState(agent.status().state)) return onReady();
    agent.on('ready', onReady);
    for (const each of [stopSignal, signal]) each.addEventListener('abort', onAbort);
  });
}
