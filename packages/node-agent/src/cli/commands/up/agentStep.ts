/** The step of `up` after which the agent runs and the node can allocate. */
import { type Result, refuse } from '@hedgerow/core';
import { defaultSocket } from '../../../integrations/docker/places.ts';
import type { Host } from '../../system/host.ts';
import type { Runtime } from '../../system/runtime.ts';
import { removed } from './membership.ts';
import type { Step } from './runner.ts';

/**
 * Returns the step of `up` that starts the agent and waits until it can allocate. Without the systemd service, the user
 * must start the agent, and Docker's driver if a runtime needs it.
 */
export function agentStep(
  hasService: boolean,
  runtimes: readonly Runtime[],
  hasDns: boolean,
): Step {
  if (hasService)
    return {
      title: 'Start the service hedgerow',
      explanation: ', and wait until the node is ready',
      run: startService,
    };
  const needsDriver = runtimes.some(({ id }) => id === 'docker');
  return {
    title: 'Check that "hedgerow agent" runs',
    explanation: '; without systemd, you start it',
    run: (host) => checkStarted(host, needsDriver, hasDns),
  };
}

async function startService(host: Host): Promise<Result<unknown>> {
  const started = await host.exec('systemctl', 'enable', '--now', 'hedgerow');
  if (!started.ok) return started;
  return untilReady(host, ' See "journalctl -u hedgerow", then repeat "hedgerow up".');
}

async function checkStarted(
  host: Host,
  needsDriver: boolean,
  hasDns: boolean,
): Promise<Result<unknown>> {
  const hasAgent = await host.node.isRunning();
  const lacksDriver = needsDriver && !(await host.isListening(defaultSocket));
  if (hasAgent && !lacksDriver) return untilReady(host);
  const commands = ['agent', ...(needsDriver ? ['docker'] : []), ...(hasDns ? ['dns'] : [])]
    .map((name) => `"hedgerow ${name}"`)
    .join(' and ');
  return refuse(
    'agent-down',
    `This host is a member, but has no systemd service for Hedgerow. Run ${commands} in the background or from your init system. Then repeat "hedgerow up" to finish.`,
  );
}

async function untilReady(host: Host, advice = ''): Promise<Result<unknown>> {
  const ready = await host.node.waitUntilReady({ unlessRemoved: true });
  if (ready.ok) return ready;
  if (ready.error.code === 'forgotten') return removed;
  return refuse(ready.error.code, `${ready.error.message}${advice}`);
}
