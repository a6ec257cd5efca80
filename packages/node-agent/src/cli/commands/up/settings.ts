/** The agent's options that `up` stores. They have a file of their own, because config.yaml belongs to the user. */

import { ok, type Result, refuse } from '@hedgerow/core';
import { stringify } from 'yaml';
import {
  defaultUpMode,
  type ScriptState,
  scriptFile,
  scriptState,
} from '../../../network/index.ts';
import {
  commonOptions,
  daemonOptions,
  envVariableName,
  keysOf,
  nodeOptions,
} from '../../config/index.ts';
import {
  clearTextFile,
  defaultConfigFile,
  defaultStateDir,
  upConfigFile,
} from '../../config/paths.ts';
import { camelCase } from '../../options.ts';
import { type Host, systemctl } from '../../system/host.ts';
import { isUserFile, writeOwnFiles } from '../../system/ownFiles.ts';
import { offlineBlockDefaults, offlineBlocksNotice } from './offlineBlocks.ts';
import type { UpRequest } from './request.ts';
import type { Step } from './runner.ts';

const storedOptions = [
  ...commonOptions.filter(({ key }) => key === 'log-level'),
  ...nodeOptions,
  ...daemonOptions,
];

/** These are options of the agent, by their keys in a configuration file. */
export type Settings = Readonly<Record<string, unknown>>;

/** What `up` knows of the user's config.yaml and of its own up.yaml. */
export interface SettingsFacts {
  /** The options in config.yaml. */
  readonly userOptions: Settings;
  /** The options in up.yaml. */
  readonly upOptions: Settings;
  readonly upFileText: string;
  /** True if the user wrote or edited up.yaml. */
  readonly isEdited: boolean;
  /** True if an earlier `up` recorded that the user chose clear text for a public address. */
  readonly acceptsClearText: boolean;
  /** False if `up` has stored options before, or if this member's agent has run without them. */
  readonly isNewHost: boolean;
  /** Whether the firewall script that release 0.2.0 wrote is absent, unedited or edited. */
  readonly script: ScriptState;
}

/** Reads config.yaml, up.yaml and the state of the firewall script of 0.2.0. Code: `config`. */
export function gatherSettings(host: Host): Result<SettingsFacts> {
  const upOptions = host.readConfig(upConfigFile);
  if (!upOptions.ok) return upOptions;
  const userOptions = host.readConfig(defaultConfigFile);
  if (!userOptions.ok) return userOptions;
  return ok({
    userOptions: withCurrentKeys(userOptions.value),
    upOptions: withCurrentKeys(upOptions.value),
    upFileText: host.read(upConfigFile),
    isEdited: isUserFile(host, upConfigFile),
    acceptsClearText: host.exists(clearTextFile),
    isNewHost: !host.exists(upConfigFile) && !(host.node.hasState() && host.node.hasRunSinceBoot()),
    script: scriptState(defaultStateDir, (path) => host.read(path)),
  });
}

/** Replaces each former key, so that `up` neither overlooks nor drops its value. */
function withCurrentKeys(settings: Settings): Settings {
  const currentKey = (key: string): string =>
    storedOptions.find(({ formerKey }) => formerKey === key)?.key ?? key;
  return Object.fromEntries(
    Object.entries(settings).map(([key, value]) => [currentKey(key), value]),
  );
}

/**
 * This step makes the agent manage forwarding if `up` cannot store the option `forwarding`, because the user edited
 * up.yaml. It writes an empty firewall script. The option then defaults to on, as after an upgrade from release 0.2.0.
 */
const forwardingViaScriptStep: Step = {
  title: `Write ${scriptFile}`,
  detail: `, which asks the agent for forwarding, because you edited ${upConfigFile}`,
  run: (host) =>
    writeSettings(
      host,
      scriptFile,
      '# While this file is unchanged, "forwarding" defaults to on.\n',
    ),
};

/** Returns the steps that store the agent's options in up.yaml. There are none if the stored options are current. */
export function settingsSteps(settings: Settings, facts: SettingsFacts): readonly Step[] {
  const isForwardingUnset = !('forwarding' in { ...settings, ...facts.userOptions });
  if (isForwardingUnset && facts.script === 'absent') return [forwardingViaScriptStep];
  const text = settingsText(settings);
  if (facts.upFileText === text || facts.isEdited) return [];
  const values = Object.entries(settings).map(([key, value]) => `${key}: ${value}`);
  const enablesPinning = settings['pin-blocks'] === 'on' && facts.upOptions['pin-blocks'] !== 'on';
  return [
    {
      title: `Write the agent's options to ${upConfigFile}`,
      explanation: ` (${values.join(', ') || 'none'})${enablesPinning ? `. ${offlineBlocksNotice}` : ''}`,
      run: (host) => storeSettings(host, settings),
    },
  ];
}

/** Stops the agent, and writes its options to up.yaml. */
export function storeSettings(host: Host, settings: Settings): Promise<Result<unknown>> {
  return writeSettings(host, upConfigFile, settingsText(settings));
}

async function writeSettings(host: Host, path: string, text: string): Promise<Result<unknown>> {
  // Stop the agent before writing. If `up` were killed after the write, the next `up` could not tell that the agent
  // still runs with the old options.
  const stopped = await systemctl(host, 'stop', 'hedgerow');
  if (!stopped.ok) return stopped;
  const written = writeOwnFiles(host, { [path]: text });
  if (!written.ok) return written;
  if (!(await host.node.isRunning())) return ok(undefined);
  return refuse(
    'agent-runs',
    'The options have changed. Restart "hedgerow agent", and repeat "hedgerow up".',
  );
}

/**
 * Merges the options of this `up` into those of earlier runs. Refuses an option that a file of the user would override.
 */
export function mergeSettings(
  { flags, env }: UpRequest,
  { userOptions, upOptions, isEdited, script, isNewHost }: SettingsFacts,
): Result<Settings> {
  const settings = { ...upOptions };
  if (!('routes' in userOptions)) settings['routes'] ??= defaultUpMode.name;
  if (!('forwarding' in userOptions) && !isEdited && script !== 'edited')
    settings['forwarding'] ??= 'on';
  for (const option of storedOptions) {
    const { key } = option;
    const envValues = keysOf(option).map((each) => env[envVariableName(each)]);
    const value = flags[camelCase(key)] ?? envValues.find(Boolean);
    const userValue = userOptions[key];
    if (value === undefined || `${value}` === `${userValue ?? upOptions[key]}`) continue;
    if (userValue !== undefined || isEdited) {
      const file = userValue === undefined ? upConfigFile : defaultConfigFile;
      return refuse(
        'config',
        `--${key} ${value} differs from ${file}, which you have edited. Set ${key} there instead. Nothing was changed.`,
      );
    }
    settings[key] = value;
  }
  return ok({
    ...settings,
    ...(isNewHost && offlineBlockDefaults({ ...settings, ...userOptions })),
  });
}

/** Returns the text of up.yaml. The same options give the same text, whether they came from flags or from the file. */
function settingsText(settings: Settings): string {
  const entries = storedOptions
    .filter(({ key }) => key in settings)
    .map(({ key, kind }) => [key, kind === 'list' ? [settings[key]].flat() : settings[key]]);
  return `# Written by "hedgerow up". config.yaml overrides it.\n${stringify(Object.fromEntries(entries))}`;
}
