/** What `up` does for the encrypted tunnel: it names the option, checks that it can work, and adopts it from other hosts. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { modeOfUp, routeModeOf } from '../../../host/network/index.ts';
import { variableOf } from '../../config/index.ts';
import type { Host } from '../../system/host.ts';
import { wireguardObstacle } from '../../system/wireguard.ts';
import type { UpFacts } from './facts.ts';
import { memberOutcome } from './membership.ts';
import type { UpRequest } from './request.ts';
import type { Step } from './runner.ts';
import { type Settings, settingsOf, storeSettings } from './settings.ts';

function encrypts(settings: Settings): boolean {
  return routeModeOf({ routes: String(settings['routes']).toLowerCase() }).encrypts;
}

/** True if the host gets the default tunnel, and neither this command nor a file of the user asks for it. */
function hasDefaultMode({ flags, env }: UpRequest, { settings }: UpFacts): boolean {
  const { users, earlier, isEdited } = settings;
  if (flags['routes'] || env[variableOf('routes')] || 'routes' in users || isEdited) return false;
  return (earlier['routes'] ?? modeOfUp.name) === modeOfUp.name;
}

/** Tells the user about encryption before a new cluster is created without it. */
export function encryptionNotices(request: UpRequest, facts: UpFacts): readonly string[] {
  const isFounding = request.token === undefined && facts.membership.cluster === undefined;
  if (!isFounding || !hasDefaultMode(request, facts)) return [];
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
  const settings = settingsOf(request, facts);
  if (!settings.ok) return settings;
  if (!encrypts({ ...settings.value, ...facts.users })) return ok(undefined);
  const obstacle = await wireguardObstacle(host);
  if (obstacle !== undefined) return refuse('install', `${obstacle} Nothing was changed.`);
  const isSwitch = membership.hasRun && !encrypts({ ...facts.earlier, ...facts.users });
  if (!isSwitch || (await host.node.mustEncrypt())) return ok(undefined);
  return host.node.checkMembersCanEncrypt();
}

/**
 * Extends the step that starts the agent: if other members encrypt, this host does too. Only the running agent knows
 * that. Until then it sends them no container traffic.
 */
export function adoptingEncryption(
  start: Step,
  settings: Settings,
  request: UpRequest,
  facts: UpFacts,
): Step {
  if (!hasDefaultMode(request, facts)) return start;
  return {
    ...start,
    async run(host) {
      const started = await start.run(host);
      if (!started.ok || !(await host.node.mustEncrypt())) return started;
      host.notify(
        'note: other hosts encrypt their traffic, so this host uses --routes wireguard too',
      );
      const obstacle = await wireguardObstacle(host);
      if (obstacle !== undefined) return refuse('install', `${obstacle} ${memberOutcome}`);
      const stored = await storeSettings(host, { ...settings, routes: 'wireguard' });
      if (!stored.ok) return stored;
      return start.run(host);
    },
  };
}
