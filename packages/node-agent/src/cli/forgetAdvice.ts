/**
 * Checks whether a dead member needs `forget` or a force-forget, and refuses a command that would fail before the
 * operator is asked to confirm it.
 */
import { existsSync } from 'node:fs';
import { ok, type Result, refuse } from '@hedgerow/core';
import { forgetRefusalText } from '@hedgerow/core/internal/diagnostics';
import { lostMemberNamed } from '@hedgerow/core/internal/membership';
import { callAgent } from '../api/index.ts';
import type { ForgetReport } from '../contract/departures.ts';
import { forceCommand, keyLostText } from '../member/wording/removals.ts';
import { nameOrId } from '../support/text.ts';
import type { CallerContext, CommandContext } from './commands/types.ts';
import { mountedKeyFile } from './config/paths.ts';
import { runbookPath } from './manual.ts';

/** Every message about a force-forget includes this on a host that lacks the authority key. */
export const keyNeededAdvice: string =
  'This host has no authority key. To forget a dead host, pass your saved copy of authority.key, from the first host, with --authority-key FILE.';

/** Says what still works if no copy of the authority key exists. */
export function keyLostAdvice(): string {
  return keyLostText(runbookPath);
}

/** Returns the path of the authority key, if the state directory has one. */
export async function storedKeyPath({ config }: CallerContext): Promise<string | undefined> {
  const { authorityKeyPath } = await import('../member/index.ts');
  const path = authorityKeyPath(config.state);
  return existsSync(path) ? path : undefined;
}

/** Returns the key that a force-forget uses without `--authority-key`: the stored one, or that of the manager's pod. */
export async function forceForgetKeyPath(caller: CallerContext): Promise<string | undefined> {
  const stored = await storedKeyPath(caller);
  return stored ?? (existsSync(mountedKeyFile) ? mountedKeyFile : undefined);
}

/**
 * Finds the member to forget by its name or id. If several current members share the name, as after a machine was
 * replaced, the name selects the only one that is not connected.
 */
export async function findMemberToForget(
  runDir: string,
  text: string,
): Promise<Result<ForgetReport>> {
  const found = await callAgent(runDir, 'GET /v1/forget', { member: text });
  if (found.ok || found.error.code !== 'ambiguous') return found;
  const members = await callAgent(runDir, 'GET /v1/members');
  if (!members.ok) return found;
  const lost = lostMemberNamed(text, members.value, (id) =>
    members.value.some(({ member, connected }) => member === id && !connected),
  );
  if (lost === undefined || !(await doConnectedAnswer(runDir, text))) return found;
  return callAgent(runDir, 'GET /v1/forget', { member: lost });
}

/** Each request waits a second for the members' answers, which a busy host may miss. */
const maxNodeRequests = 10;

/** After a power cut, the lost member seems connected for a while, and the unreachable one may be its replacement. */
async function doConnectedAnswer(runDir: string, name: string): Promise<boolean> {
  for (let request = 0; request < maxNodeRequests; request += 1) {
    const nodes = await callAgent(runDir, 'GET /v1/nodes');
    if (!nodes.ok) return false;
    const unanswered = nodes.value.filter(
      (node) => node.name === name && node.state !== 'gone' && node.told === undefined,
    );
    if (unanswered.length === 1) return true;
  }
  return false;
}

/** Refuses a plain `forget` that has no quorum. The message gives the force-forget command to run instead. */
export async function checkQuorum(
  context: CommandContext,
  report: ForgetReport,
): Promise<Result<void>> {
  const { preview } = report;
  const { yes, authorityKey } = context.command.opts<{ yes?: boolean; authorityKey?: string }>();
  if (preview === undefined || preview.forceWith.length === 0) return ok(undefined);
  // Do not refuse with `--yes`, because a script may start a `forget` that waits for the guardians to return.
  if (yes && preview.hasGuardians) return ok(undefined);
  const isKeyStored = (await forceForgetKeyPath(context)) !== undefined;
  const command = forceCommand(preview.forceWith, isKeyStored);
  const why = forgetRefusalText('needs-force', { member: nameOrId(report), command });
  // In any pod, the advised command runs in the manager's, which has the key.
  if (isKeyStored || authorityKey || context.io.env['KUBERNETES_SERVICE_HOST'])
    return notForgottenRefusal(report, why);
  return refuse(
    'refused',
    `${nameOrId(report)} was not forgotten. ${keyNeededAdvice}\n${why}. Nothing was changed.\n${keyLostAdvice()}`,
  );
}

/** Refuses a `forget` for which the agent's preview reports an obstacle. The preview covers only a single member. */
export function checkForgetPreview(
  [report, ...others]: readonly ForgetReport[],
  { unsafe, releaseDurable }: { readonly unsafe: boolean; readonly releaseDurable?: number },
): Result<void> {
  if (report?.preview === undefined || others.length > 0) return ok(undefined);
  const obstacle = unsafe ? report.preview.forceObstacle : report.preview.obstacle;
  if (obstacle !== undefined) return notForgottenRefusal(report, obstacle);
  if (report.durable === undefined || releaseDurable !== undefined) return ok(undefined);
  if (report.keepsDurable && !unsafe) return ok(undefined);
  return notForgottenRefusal(
    report,
    forgetRefusalText('durable', { members: [nameOrId(report)], count: report.durable }),
  );
}

/**
 * Refuses, before the confirmation, if this node may not order a `forget`. If the agent does not report the roles, the
 * check passes, and the agent decides later.
 */
export async function checkOperator(
  { config }: CommandContext,
  lost: ForgetReport,
): Promise<Result<void>> {
  const status = await callAgent(config.run, 'GET /v1/status');
  const members = await callAgent(config.run, 'GET /v1/members');
  const keys = await callAgent(config.run, 'GET /v1/authorities');
  if (!status.ok || !members.ok || !keys.ok) return ok(undefined);
  const self = status.value.member;
  const liveOperators = members.value.filter(({ role, isGone }) => role === 'operator' && !isGone);
  if (
    liveOperators.some(({ member }) => member === self) ||
    keys.value.authorities.some(({ key }) => key === self)
  )
    return ok(undefined);
  const operators = liveOperators.filter(({ member }) => member !== lost.member).map(nameOrId);
  return notForgottenRefusal(lost, forgetRefusalText('not-operator', { operators }));
}

/**
 * Refuses a signer that is not a current authority. If the agent does not list the authorities, the check passes, and
 * the agent decides later.
 */
export async function checkAuthority(
  { config }: CallerContext,
  signer: string | undefined,
): Promise<Result<void>> {
  const report = await callAgent(config.run, 'GET /v1/authorities');
  if (!report.ok || report.value.authorities.some(({ key }) => key === signer))
    return ok(undefined);
  return refuse(
    'not-authority',
    `The key ${signer} is not an authority of this cluster. Pass the correct file with --authority-key. Nothing was changed.`,
  );
}

function notForgottenRefusal(report: ForgetReport, why: string): Result<never> {
  return refuse('refused', `${nameOrId(report)} was not forgotten: ${why}. Nothing was changed.`);
}
