/** What `up` does for the encrypted tunnel: it names the option, checks that it can work, and adopts it from other hosts. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { defaultUpMode, routeModeOf } from '../../../host/network/index.ts';
import { envVariableName } from '../../config/index.ts';
import type { Host } from '../../system/host.ts';
import { wireguardObstacle } from '../../system/wireguard.ts';
import type { UpFacts } from './facts.ts';
import { stillMemberText } from './membership.ts';
import type { UpRequest } from './request.ts';
import type { Step } from './runner.ts';
import { mergeSettings, type Settings, storeSettings } from './settings.ts';

function isEncryptedRouteMode(settings: Settings): boolean {
  return routeModeOf({ routes: String(settings['routes']).toLowerCase() }).encrypts;
}

/** True if the host gets the default tunnel, and neither this command nor a file of the user asks for it. */
function usesDefaultRouteMode({ flags, env }: UpRequest, { settings }: UpFacts): boolean {
  const { userOptions, upOptions, isEdited } = settings;
  if (flags['routes'] || env[envVariableName('routes')] || 'routes' in userOptions || isEdited)
    return false;
  return (upOptions['routes'] ?? defaultUpMode.name) === defaultUpMode.name;
}

/** Tells the user about encryption before a new cluster is created without it. */
export function encryptionNotices(request: UpRequest, facts: UpFacts): readonly string[] {
  const isFounding = request.token === undefined && facts.membership.cluster === undefined;
  if (!isFounding || !usesDefaultRouteMode(request, facts)) return [];
  return [
    'note: traffic between hosts will not be encrypted. To encrypt it, run "hedgerow up --routes wireguard"',
  ];
}

/** Refuses the encrypted tunnel if this host or another member cannot run it. It changes nothing. */
export async function checkEncryption(
  host: Host,
  request: UpRequest,
  { settings: facts, membership }: UpFacts,
): Promise<Result<void>> {
  const settings = mergeSettings(request, facts);
  if (!settings.ok) return settings;
  if (!isEncryptedRouteMode({ ...settings.value, ...facts.userOptions })) return ok(undefined);
  const obstacle = await wireguardObstacle(host);
  if (obstacle !== undefined) return refuse('install', `${obstacle} Nothing was changed.`);
  const isModeChange =
    membership.hasAgentRun && !isEncryptedRouteMode({ ...facts.upOptions, ...facts.userOptions });
  if (!isModeChange || (await host.node.mustEncrypt())) return ok(undefined);
  return host.node.checkMembersCanEncrypt();
}

/**
 * Extends the step that starts the agent: if other members encrypt, this host does too. Only the running agent knows
 * that. Until then it sends them no container traffic.
 */
export function withEncryptionIfRequired(
  start: Step,
  settings: Settings,
  request: UpRequest,
  facts: UpFacts,
): Step {
  if (!usesDefaultRouteMode(request, facts)) return start;
  return {
    ...start,
    async run(host) {
      const started = await start.run(host);
      if (!started.ok || !(await host.node.mustEncrypt())) return started;
      host.notify(
        'note: other hosts encrypt their traffic, so this host uses --routes wireguard too',
      );
      const obstacle = await wireguardObstacle(host);
      if (obstacle !== undefined) return refuse('install', `${obstacle} ${stillMemberText}`);
      const stored = await storeSettings(host, { ...settings, routes: 'wireguard' });
      if (!stored.ok) return stored;
      return start.run(host);
    },
  };
}
