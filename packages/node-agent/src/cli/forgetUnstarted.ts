/** `forget` removes a host that never started by revoking it. The command signs, because the agent may lack the key. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Signer } from '@hedgerow/core/internal/crypto';
import { callAgent } from '../api/index.ts';
import type { ForgetReport } from '../contract/departures.ts';
import { nameOrId } from '../support/text.ts';
import { waitFor } from './agentCalls.ts';
import { loadCurrentAuthority, publishEntries } from './authority.ts';
import type { CommandContext } from './commands/types.ts';

/** The authority that revokes the host. Undefined if only the agent has the key. Codes: those of a key file. */
export async function loadRevoker(
  context: CommandContext,
  report: ForgetReport,
): Promise<Result<Signer | undefined>> {
  const signer = await loadCurrentAuthority(context);
  if (signer.ok || signer.error.code !== 'key-missing') return signer;
  if (report.preview?.obstacle === undefined) return ok(undefined);
  return refuse(
    'key-missing',
    `${nameOrId(report)} joined but never started, so only an authority can remove it. Nothing was changed. Run "hedgerow forget ${report.member} --authority-key FILE".`,
  );
}

/** Revokes the host, unless it has started during the prompt, and waits until the agent has stored that. */
export async function revokeUnstarted(
  { config }: CommandContext,
  member: string,
  authority: Signer,
  timeoutMs: number,
): Promise<Result<unknown>> {
  const fetchReport = () => callAgent(config.run, 'GET /v1/forget', { member });
  const report = await fetchReport();
  if (!report.ok || report.value.isGone) return report;
  if (!report.value.preview?.isUnstarted)
    return refuse(
      'refused',
      `${nameOrId(report.value)} has started meanwhile. Nothing was changed.`,
    );
  const plan = await callAgent(config.run, 'GET /v1/members/revocation', { member });
  if (!plan.ok) return plan;
  const { signRevocation } = await import('@hedgerow/core/internal/entries');
  const published = await publishEntries(config, [
    signRevocation(authority, plan.value.revocation),
  ]);
  return published.ok ? waitFor(fetchReport, ({ isGone }) => isGone, timeoutMs) : published;
}
