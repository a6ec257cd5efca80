/** Connects the stages of `up` and `down` to the command line and the real host. */
import type { Result } from '@hedgerow/core';
import { authorityKeyPath } from '../../../member/index.ts';
import { checkEncryption, withSafeRouteMode } from '../../../network/setup/encryption.ts';
import { recordRuntimes } from '../../../runtimes/setup/runtimeRecord.ts';
import { runtimesLeftOut } from '../../../runtimes/setup/steps.ts';
import { printResult } from '../../output.ts';
import type { Host } from '../../system/host.ts';
import { parseReleaseDurable } from '../departures.ts';
import type { CommandContext } from '../types.ts';
import { reclaimCommand } from './abandon.ts';
import { archivePath, planDown } from './downPlan.ts';
import { gatherDownFacts, gatherUpFacts } from './facts.ts';
import { realHost } from './realHost.ts';
import { explainFailure, printUpReport } from './report.ts';
import { readCommonFlags, readUpRequest } from './request.ts';
import { runPlan } from './runner.ts';
import { planUp } from './upPlan.ts';

/** Runs `hedgerow up`. It asks for confirmation only on a terminal, and not with `--yes`. */
export async function bringUp(context: CommandContext): Promise<Result<unknown>> {
  const { config, io } = context;
  const flags = readCommonFlags(context);
  if (!flags.ok) return flags;
  const { timeout, skip, yes, dryRun } = flags.value;
  const asked = await readUpRequest(context);
  if (!asked.ok) return asked;
  const host = realHost(context, timeout);
  const facts = await gatherUpFacts(host, skip);
  if (!facts.ok) return facts;
  const request = withSafeRouteMode(asked.value, facts.value);
  if (!request.ok) return request;
  const plan = planUp(request.value, facts.value);
  if (!plan.ok) return plan;
  const encryption = await checkEncryption(host, request.value, facts.value);
  if (!encryption.ok) return encryption;
  const mustConfirm = !yes && io.ask !== undefined;
  const outcome = await runPlan(host, plan.value, { io, json: config.json, dryRun, mustConfirm });
  if (!outcome.ok) return explainFailure(context, outcome.error);
  if (outcome.value === 'dry-run') return outcome;
  await flushEtcToDisk(host);
  const leftOut = await runtimesLeftOut(host, facts.value.runtimes);
  const runtimes = facts.value.runtimes.filter(({ id }) => !leftOut.includes(id));
  const recorded = recordRuntimes(host, runtimes, [...skip, ...leftOut]);
  if (!recorded.ok) return recorded;
  return printUpReport(context, { ...facts.value, runtimes }, request.value);
}

/** Runs `hedgerow down`. A script must pass --yes. */
export async function takeDown(context: CommandContext): Promise<Result<unknown>> {
  const { config, io } = context;
  const flags = readCommonFlags(context);
  if (!flags.ok) return flags;
  const { timeout, skip, yes, dryRun } = flags.value;
  const request = parseReleaseDurable(context);
  if (!request.ok) return request;
  const host = realHost(context, timeout);
  const { force = false } = context.command.opts<{ force?: boolean }>();
  const facts = await gatherDownFacts(host, skip, force);
  if (!facts.ok) return facts;
  const plan = planDown({ ...request.value, force }, facts.value);
  if (!plan.ok) return plan;
  const mustConfirm = !yes;
  const outcome = await runPlan(host, plan.value, { io, json: config.json, dryRun, mustConfirm });
  if (!outcome.ok) return outcome;
  if (outcome.value === 'dry-run') return outcome;
  if (outcome.value === 'empty')
    return printResult(context, { changed: false }, () => 'This host is already down.');
  await flushEtcToDisk(host);
  const { member, peerCount } = facts.value;
  const lines = ['This host is down.'];
  const archivedKeyPath = member && authorityKeyPath(archivePath(member));
  if (archivedKeyPath && host.exists(archivedKeyPath))
    lines.push(`The cluster's authority key is now ${archivedKeyPath}.`);
  const isAbandoned = force && member && !member.end && peerCount !== 0;
  const forgetCommand = isAbandoned ? reclaimCommand(member, peerCount) : undefined;
  if (forgetCommand)
    lines.push(
      `The other hosts still count it as a member. Unless it was a copy of a host that stays, run on one of them:\n  ${forgetCommand}`,
    );
  return printResult(context, { changed: true, forget: forgetCommand }, () => lines.join('\n'));
}

/** Makes durable what other programs wrote for the steps, such as the links of `systemctl enable` and Podman's network. */
async function flushEtcToDisk(host: Host): Promise<void> {
  const synced = await host.exec('sync', '-f', '/etc');
  if (!synced.ok)
    host.notify(
      `warning: a power cut could undo these changes, because ${synced.error.message}. Run "sync".`,
    );
}
