/** Chooses the MTU of the networks that `up` creates. A container with a larger one than the tunnel loses its first large datagram. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { callAgent } from '../../api/index.ts';
import { waitFor } from '../../cli/agentCalls.ts';
import { publishedState, realKernel } from '../index.ts';
import { readShowCommandRows } from '../kernel/access.ts';
import { defaultMtu, type LinkRow, mtuOf } from '../tunnel/device.ts';
import { minWaitMs } from './forwardingWait.ts';

/** Returns the MTU of the agent's tunnel, or undefined if there is none or the runtimes' default fits. Code: `install`. */
export async function networkMtu(
  runDir: string,
  timeoutMs: number,
): Promise<Result<number | undefined>> {
  const status = await callAgent(runDir, 'GET /v1/status');
  if (!status.ok) return status;
  if (status.value.tunnel === undefined) return ok(undefined);
  // A node can be ready before its agent has set up the tunnel.
  const published = await waitFor(
    async () => ok(publishedState(runDir)),
    Boolean,
    Math.max(timeoutMs, minWaitMs),
  );
  const device = published.ok ? published.value?.state.tunnel?.device : undefined;
  if (device === undefined)
    return refuse(
      'install',
      'The agent has not set up its tunnel in time. Repeat "hedgerow up" with a longer --timeout.',
    );
  const mtu = mtuOf(device, await readShowCommandRows<LinkRow>(realKernel, 'ip address show'));
  return ok(mtu < defaultMtu ? mtu : undefined);
}
