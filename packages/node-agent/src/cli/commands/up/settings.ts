/** The agent's options that `up` stores. They have a file of their own, because config.yaml belongs to the user. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { defaultRunDir } from '@hedgerow/core/claims';
import { stringify } from 'yaml';
import { commonOptions, daemonOptions, nodeOptions, variableOf } from '../../config/index.ts';
import { readFileConfig } from '../../config/load.ts';
import { defaultConfigFile, defaultStateDir, upConfigFile } from '../../config/places.ts';
import { camelCase, valuesOf } from '../../options.ts';
import type { CommandContext } from '../types.ts';
import { isUsers } from './ownFiles.ts';

const stored = [
  ...commonOptions.filter(({ key }) => key === 'log-level'),
  ...nodeOptions,
  ...daemonOptions,
];

/** The units and drivers expect the default directories, which only root can read. Codes: `usage`, `install`. */
export function checkPlaces({ config, command, io }: CommandContext): Result<void> {
  const name = `"hedgerow ${command.name()}"`;
  const file = valuesOf(command)['config'] ?? io.env['HEDGEROW_CONFIG'] ?? defaultConfigFile;
  if (
    config.state !== defaultStateDir ||
    config.run !== defaultRunDir ||
    file !== defaultConfigFile
  ) {
    return refuse(
      'usage',
      `${name} manages the whole host, so it needs the defaults of --state, --run and --config. For other paths, use "hedgerow init", "join", "agent" and "leave".`,
    );
  }
  if (process.getuid?.() === 0) return ok(undefined);
  return refuse('install', `${name} needs root. Run it with sudo. Nothing was changed.`);
}

/** The options of earlier runs with those of this one. Refuses one that a file of the user would defeat. Code: `config`. */
export function settingsOf({ command, io }: CommandContext): Result<Record<string, unknown>> {
  const earlier = readFileConfig(upConfigFile, false);
  if (!earlier.ok) return earlier;
  const users = readFileConfig(defaultConfigFile, false);
  if (!users.ok) return users;
  const settings = { ...earlier.value };
  if (!('routes' in users.value)) settings['routes'] ??= 'vxlan';
  for (const { key, sameAs = key } of stored) {
    const value = valuesOf(command)[camelCase(key)] ?? (io.env[variableOf(key)] || undefined);
    const alias = stored.find((option) => option.sameAs === sameAs)?.key ?? key;
    const fixed = users.value[sameAs] ?? users.value[alias];
    if (value === undefined || `${value}` === `${fixed ?? earlier.value[sameAs]}`) continue;
    if (fixed !== undefined || isUsers(upConfigFile)) {
      const file = fixed === undefined ? upConfigFile : defaultConfigFile;
      return refuse(
        'config',
        `--${key} ${value} differs from ${file}, which you have edited. Set ${key} there instead. Nothing was changed.`,
      );
    }
    settings[sameAs] = value;
  }
  return ok(settings);
}

/** The same options give the same text, whether they came from flags or from the file. */
export function settingsText(settings: Readonly<Record<string, unknown>>): string {
  const entries = stored
    .filter(({ key }) => key in settings)
    .map(({ key, kind }) => [key, kind === 'list' ? [settings[key]].flat() : settings[key]]);
  return `# Written by "hedgerow up". config.yaml overrides it.\n${stringify(Object.fromEntries(entries))}`;
}
