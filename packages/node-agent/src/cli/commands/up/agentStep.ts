/** The step of `up` after which the agent runs and the node can allocate. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { version } from '../../../support/version.ts';
import { type Host, hasService } from '../../system/host.ts';
import { removedRefusal } from './membership.ts';
import type { Step } from './runner.ts';

/**
 * Returns the step of `up` that starts the agent and waits until it can allocate. Without the systemd service, the user
 * must start the agent, and Docker's driver if `driverSocket` is given.
 */
export function startAgentStep(
  isService: boolean,
  driverSocket: string | undefined,
  hasDns: boolean,
): Step {
  if (isService)
    return {
      title: 'Start the service hedgerow',
      explanation: ', and wait until the host is ready',
      run: startService,
    };
  return {
    title: 'Check that "hedgerow agent" runs',
    explanation: '; without systemd, you start it',
    run: (host) => checkDaemonsRunning(host, driverSocket, hasDns),
  };
}

async function startService(host: Host): Promise<Result<unknown>> {
  const started = await host.exec('systemctl', 'enable', '--now', 'hedgerow');
  if (!started.ok) return started;
  return waitForReadyAgent(host, ' See "journalctl -u hedgerow", then repeat "hedgerow up".');
}

async function checkDaemonsRunning(
  host: Host,
  driverSocket: string | undefined,
  hasDns: boolean,
): Promise<Result<unknown>> {
  const hasAgent = await host.node.isRunning();
  const needsDriver = driverSocket !== undefined;
  const lacksDriver = needsDriver && !(await host.isListening(driverSocket));
  if (hasAgent && !lacksDriver) return waitForReadyAgent(host);
  const commands = ['agent', ...(needsDriver ? ['docker'] : []), ...(hasDns ? ['dns'] : [])]
    .map((name) => `"hedgerow ${name}"`)
    .join(' and ');
  return refuse(
    'agent-down',
    `This host is a member, but has no systemd service for Hedgerow. Run ${commands} in the background or from your init system. Then repeat "hedgerow up" to finish.`,
  );
}

async function waitForReadyAgent(host: Host, advice = ''): Promise<Result<unknown>> {
  const versionCheck = await checkSameAgentVersion(host);
  if (!versionCheck.ok) return versionCheck;
  const ready = await host.node.waitUntilReady({ unlessStuck: true });
  // An agent that was still starting has not told its version yet.
  if (ready.ok) return checkSameAgentVersion(host);
  if (ready.error.code === 'forgotten') return removedRefusal;
  // The alarm has the next command.
  if (ready.error.code === 'quarantined') return ready;
  return refuse(ready.error.code, `${ready.error.message}${advice}`);
}

/** Refuses an agent of another version, because `up` could never read its report on the firewall rules. */
async function checkSameAgentVersion(host: Host): Promise<Result<void>> {
  const agentVersion = await host.node.agentVersion();
  if (agentVersion === undefined || agentVersion === version) return ok(undefined);
  const restart = hasService(host)
    ? 'Run "systemctl restart hedgerow"'
    : 'Restart "hedgerow agent"';
  return refuse(
    'install',
    `This host's agent has version ${agentVersion}, and this command has ${version}. ${restart}, and repeat "hedgerow up". If they still differ, use the hedgerow program that the agent runs.`,
  );
}
