/** What `hedgerow leave` and `hedgerow down` print while this node leaves. */
import type { Result } from '@hedgerow/core';
import { diagnosticKey } from '@hedgerow/core/internal/diagnostics';
import { callAgent } from '../api/index.ts';
import type { LeaveReport } from '../contract/departures.ts';
import { probeNetwork, tunnelNetwork } from '../support/holderNames.ts';
import { waitFor } from './agentCalls.ts';
import type { CallerContext } from './commands/types.ts';

type WaitReason = LeaveReport['waiting'][number];

/**
 * Polls the leave until it ends or `timeoutMs` has passed, and returns the last report. It prints each reason for
 * waiting once, even if its numbers change. It prints routine reasons only at the timeout.
 */
export async function followLeave(
  { config, io }: CallerContext,
  timeoutMs: number,
): Promise<Result<LeaveReport>> {
  const printed = new Set<string>();
  async function print(reasons: readonly WaitReason[]): Promise<void> {
    for (const reason of reasons) {
      const identity = diagnosticKey(reason);
      if (!printed.has(identity)) io.err(`waiting: ${await reasonText(config.run, reason)}`);
      printed.add(identity);
    }
  }
  async function poll(): Promise<Result<LeaveReport>> {
    const report = await callAgent(config.run, 'GET /v1/leave');
    if (report.ok) await print(report.value.waiting.filter((reason) => !isRoutineWait(reason)));
    return report;
  }
  const lastReport = await waitFor(poll, ({ state }) => state !== 'leaving', timeoutMs);
  if (lastReport.ok) await print(lastReport.value.waiting);
  return lastReport;
}

/** Every leave makes grants, and a connected member normally acknowledges them at once. */
export function isRoutineWait({ code, args }: WaitReason): boolean {
  return code === 'acknowledgement' && args?.['isConnected'] === true;
}

async function reasonText(runDir: string, { code, cause, message }: WaitReason): Promise<string> {
  // The agent reports this cause for any open block, even an empty one.
  const hasOpenBlocks = code === 'leaving' && cause === 'containers';
  return hasOpenBlocks && (await hasNoContainers(runDir))
    ? 'this host is leaving once the cooldown of any released addresses ends'
    : message;
}

/** True if all of this node's addresses are durable or Hedgerow's own. False if the agent cannot list them. */
export async function hasNoContainers(runDir: string): Promise<boolean> {
  const addresses = await callAgent(runDir, 'GET /v1/addresses');
  if (!addresses.ok) return false;
  return addresses.value.every(
    ({ network, durable }) => durable || network === tunnelNetwork || network === probeNetwork,
  );
}
