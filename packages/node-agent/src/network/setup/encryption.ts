/** What `up` does for the encrypted tunnel: it chooses it for a public address, checks that it can work, and adopts it from other hosts. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { UpFacts } from '../../cli/commands/up/facts.ts';
import { stillMemberText } from '../../cli/commands/up/membership.ts';
import type { UpRequest } from '../../cli/commands/up/request.ts';
import type { Step } from '../../cli/commands/up/runner.ts';
import { mergeSettings, type Settings, storeSettings } from '../../cli/commands/up/settings.ts';
import { envVariableName } from '../../cli/config/index.ts';
import { clearTextFile } from '../../cli/config/paths.ts';
import type { Host } from '../../cli/system/host.ts';
import { writeOwnFiles } from '../../cli/system/ownFiles.ts';
import { defaultUpMode, routeModeOf } from '../index.ts';
import { wireguardObstacle } from './wireguard.ts';

function isEncryptedRouteMode(settings: Settings): boolean {
  return routeModeOf({ routes: String(settings['routes']).toLowerCase() }).encrypts;
}

/** True if the host gets the default tunnel, and the user has not asked for it, now or earlier. */
function usesDefaultRouteMode({ flags, env }: UpRequest, { settings }: UpFacts): boolean {
  const { userOptions, upOptions, isEdited, acceptsClearText } = settings;
  if (acceptsClearText) return false;
  if (flags['routes'] || env[envVariableName('routes')] || 'routes' in userOptions || isEdited)
    return false;
  return (upOptions['routes'] ?? defaultUpMode.name) === defaultUpMode.name;
}

/** The options that decide which address the tunnel uses. */
const endpointKeys = ['advertise', 'node-address'];

/**
 * Returns the request with `--routes wireguard` if the default tunnel would begin to use a public address. On a host
 * whose agent has run, it refuses instead, because a switch cuts its containers off. Code: `clear-text`.
 */
export function withSafeRouteMode(request: UpRequest, facts: UpFacts): Result<UpRequest> {
  const { publicAddress, flags } = request;
  if (publicAddress === undefined || !usesDefaultRouteMode(request, facts)) return ok(request);
  if (!facts.membership.hasAgentRun)
    return ok({ ...request, flags: { ...flags, routes: 'wireguard' }, needsEncryption: true });
  const settings = mergeSettings(request, facts.settings);
  if (!settings.ok) return settings;
  const isUnchanged = ['routes', ...endpointKeys].every(
    (key) => `${settings.value[key]}` === `${facts.settings.upOptions[key]}`,
  );
  if (isUnchanged) return ok(request);
  return refuse(
    'clear-text',
    `The tunnel would send container traffic in clear text from the public address ${publicAddress}. Repeat this command with --routes wireguard, and switch the other hosts too. To accept clear text, use --routes vxlan. Nothing was changed.`,
  );
}

/** Says why `up` chose WireGuard. */
export function encryptionNotices({
  needsEncryption,
  publicAddress,
}: UpRequest): readonly string[] {
  return needsEncryption
    ? [`note: this host has the public address ${publicAddress}, so it uses --routes wireguard`]
    : [];
}

/** Returns the step that records the user's choice of clear text, so that each later `up` passes it on to the next host. */
export function clearTextSteps(
  settings: Settings,
  request: UpRequest,
  facts: UpFacts,
): readonly Step[] {
  const { routes } = { ...settings, ...facts.settings.userOptions };
  const isChosen = routes === defaultUpMode.name && !usesDefaultRouteMode(request, facts);
  if (request.publicAddress === undefined || !isChosen || facts.settings.acceptsClearText)
    return [];
  const text = '# "hedgerow up" was told to use --routes vxlan on a public address.\n';
  return [
    {
      title: `Record in ${clearTextFile} that you chose clear text`,
      run: async (host) => writeOwnFiles(host, { [clearTextFile]: text }),
    },
  ];
}

/** Refuses the encrypted tunnel if this host cannot run it. It changes nothing. */
export async function checkEncryption(
  host: Host,
  request: UpRequest,
  { settings: facts }: UpFacts,
): Promise<Result<void>> {
  const settings = mergeSettings(request, facts);
  if (!settings.ok) return settings;
  if (!isEncryptedRouteMode({ ...settings.value, ...facts.userOptions })) return ok(undefined);
  const obstacle = await wireguardObstacle(host);
  if (obstacle !== undefined && request.needsEncryption)
    return refuse(
      'install',
      `This host has the public address ${request.publicAddress}, so its container traffic needs encryption. ${obstacle} To accept clear text instead, add --routes vxlan. Nothing was changed.`,
    );
  return obstacle ? refuse('install', `${obstacle} Nothing was changed.`) : ok(undefined);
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
