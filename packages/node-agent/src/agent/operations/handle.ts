/** Assembles the public `Agent` from the methods in this folder, and adds the methods for its life cycle. */

import { checkOptions, ok, type Result, refuse } from '@hedgerow/core';
import type { Agent } from '../../contract/agent.ts';
import { warnOfUnknown } from '../../support/unknownOptions.ts';
import type { Outlet } from '../runtime/outlet.ts';
import { withRanges } from '../runtime/ownRanges.ts';
import type { Parts } from '../runtime/parts.ts';
import { isAllocatingState, servesUnconfirmed } from '../status/readiness.ts';
import { addressMethods } from './addresses.ts';
import { checkpointMethods } from './checkpoints.ts';
import { clusterViewMethods } from './clusterView.ts';
import { departureMethods } from './departures.ts';
import { disputeMethods } from './disputes.ts';
import { drainMethods } from './drains.ts';
import { durableMethods } from './durable.ts';
import { withPoolChoice } from './durableChoice.ts';
import { durableFileMethods } from './durableFiles.ts';
import { withSharedNames } from './durableRouting.ts';
import { createBinding, stopped } from './guard.ts';
import { memberMethods } from './members.ts';
import { migrationMethods } from './migrations.ts';
import { poolMethods } from './pools.ts';
import { reconnectMethods } from './reconnect.ts';
import { statusMethods } from './status.ts';
import { tokenMethods } from './tokens.ts';

/** What `createAgent` returns. */
export function agentHandle(parts: Parts, { on, off }: Outlet, stop: () => Promise<void>): Agent {
  const ending = new AbortController();
  const binding = createBinding(parts, ending.signal);
  let stopping: Promise<void> | undefined;
  const end = (): Promise<void> => {
    ending.abort();
    stopping ??= stop();
    return stopping;
  };
  const clusterView = clusterViewMethods(binding, parts.tasks);
  const perNode = withPoolChoice(parts, durableMethods(binding, parts.tasks));
  const durable = withSharedNames(binding, perNode);
  const agent: Agent = {
    member: parts.state.key.member,
    network: parts.state.store.identity.network,
    listening: parts.transport.addresses(),
    ...statusMethods(binding),
    ...addressMethods(binding, parts.tasks),
    ...clusterView,
    ...durable,
    ...durableFileMethods(binding, { ...durable, ...clusterView }),
    ...tokenMethods(binding),
    ...reconnectMethods(binding, parts.tasks),
    ...memberMethods(binding),
    ...poolMethods(binding),
    ...migrationMethods(binding),
    ...disputeMethods(binding),
    ...checkpointMethods(binding),
    ...drainMethods(binding),
    ...departureMethods(binding, parts.tasks),
    untilReady: async (options = {}) => {
      const optionsCheck = checkOptions(options, { signal: 'an AbortSignal?' });
      warnOfUnknown('untilReady', options, ['signal']);
      return optionsCheck.ok
        ? untilReady(parts, agent, ending.signal, optionsCheck.value.signal)
        : optionsCheck;
    },
    on,
    off,
    stop: end,
    [Symbol.asyncDispose]: end,
  };
  return withRanges(agent, parts.ranges);
}

/** How often `untilReady` looks for the one case that has no event, in milliseconds. */
const pollMs = 250;

/** See `Agent.untilReady`. `ending`: aborted when the agent stops. */
function untilReady(
  parts: Parts,
  agent: Pick<Agent, 'status' | 'on' | 'off'>,
  ending: AbortSignal,
  signal: AbortSignal = ending,
): Promise<Result<void>> {
  return new Promise((resolve) => {
    const end = (result: Result<void>): void => {
      clearInterval(timer);
      agent.off('ready', onReady);
      for (const each of [ending, signal]) each.removeEventListener('abort', onAbort);
      resolve(result);
    };
    const onReady = (): void => end(ok(undefined));
    const onAbort = (): void =>
      end(
        ending.aborted
          ? stopped()
          : refuse('aborted', 'The caller aborted the wait for this host to become ready.'),
      );
    const timer = setInterval(() => servesUnconfirmed(parts) && onReady(), pollMs);
    if (ending.aborted || signal.aborted) return onAbort();
    if (isAllocatingState(agent.status().state)) return onReady();
    agent.on('ready', onReady);
    for (const each of [ending, signal]) each.addEventListener('abort', onAbort);
  });
}
