/** `up` waits here until the kernel has the firewall rules and forwarding settings that the agent wants. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { waitFor } from '../../cli/agentCalls.ts';
import {
  differencesFrom,
  type KernelAccess,
  type KernelPartName,
  publishedState,
  realKernel,
} from '../index.ts';

/**
 * The shortest wait, whatever `--timeout` says. It exceeds the interval at which the agent checks the kernel, because
 * some hosts deliver no kernel events.
 */
export const minWaitMs = 40_000;

const forwardingParts: readonly KernelPartName[] = [
  'IPv4 firewall rules',
  'IPv6 firewall rules',
  'firewalld policy',
  'forwarding settings',
];

/**
 * Waits for the agent's forwarding rules. Writing them takes several calls of `firewall-cmd` where firewalld runs, which
 * can last more than a minute on a busy host. Code: `install`.
 */
export async function waitForForwarding(
  runDir: string,
  timeoutMs: number,
  kernel: KernelAccess = realKernel,
): Promise<Result<void>> {
  const waitMs = Math.max(timeoutMs, minWaitMs);
  const checked = await waitFor(
    async () => ok(await checkForwarding(runDir, kernel, `${Math.round(waitMs / 1000)} s`)),
    (result) => result.ok,
    waitMs,
  );
  return checked.ok ? checked.value : checked;
}

async function checkForwarding(
  runDir: string,
  kernel: KernelAccess,
  waitText: string,
): Promise<Result<void>> {
  const busyHostAdvice = 'If this host is busy, repeat "hedgerow up" with a longer --timeout.';
  // The agent publishes its desired state only after its first attempt to write all of it.
  const published = publishedState(runDir);
  if (published === undefined)
    return refuse(
      'install',
      `The agent has not reported its firewall rules within ${waitText}. ${busyHostAdvice} If the agent runs with earlier options or another version, restart it first.`,
    );
  if (published.state.firewall === undefined)
    return refuse(
      'install',
      'The agent does not manage forwarding, because it runs with earlier options. Restart it, and repeat "hedgerow up".',
    );
  const differences = await differencesFrom(published.state, kernel);
  const missing = differences.find(({ part }) => forwardingParts.includes(part));
  if (missing === undefined) return ok(undefined);
  const failure = published.failures[missing.part] ?? missing.failure;
  if (failure === undefined)
    return refuse(
      'install',
      `The agent has not written the ${missing.part} within ${waitText}. "hedgerow doctor" shows what is missing. ${busyHostAdvice}`,
    );
  return refuse(
    'install',
    `The agent has not written the ${missing.part}: ${failure}. Fix this, and repeat "hedgerow up".`,
  );
}
