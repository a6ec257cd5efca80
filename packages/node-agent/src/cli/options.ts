/** Turns the table of options into flags, and flags into a configuration. */
import { ok, type Result } from '@hedgerow/core';
import { type Command, Option } from 'commander';
import {
  type Config,
  commonOptions,
  defaultConfigFile,
  defaultText,
  loadConfig,
  type OptionSpec,
} from './config/index.ts';
import type { Io } from './io.ts';

/** Adds a flag to the command for each of these configuration options. */
export function addOptions(command: Command, options: readonly OptionSpec[]): Command {
  for (const spec of options) command.addOption(flagOf(spec));
  return command;
}

/** Adds the flags that all commands take. */
export function addCommonOptions(command: Command): Command {
  command.option('--config <file>', `configuration file (default: ${defaultConfigFile})`);
  return addOptions(command, commonOptions);
}

function flagOf(spec: OptionSpec): Option {
  const { key, kind, value, help } = spec;
  const defaultValue = defaultText(spec);
  const text = defaultValue === undefined ? help : `${help} (default: ${defaultValue})`;
  // Give the parser no default, because it would override the environment and the file.
  const option = new Option(kind === 'switch' ? `--${key}` : `--${key} <${value}>`, text);
  if (kind === 'list') option.argParser(collectRepeatedFlag);
  return option;
}

/**
 * Returns the command's option values together with those of its parent commands, because common options may also
 * precede the command's name.
 */
export function optionValues(command: Command): Readonly<Record<string, unknown>> {
  const inherited = command.parent === null ? {} : optionValues(command.parent);
  return { ...inherited, ...command.opts() };
}

/** Loads the configuration of a command that takes these options, and prints its warnings. Refusals: `config`. */
export function loadCommandConfig(
  command: Command,
  options: readonly OptionSpec[],
  io: Io,
): Result<Config> {
  const values = optionValues(command);
  const flags: Record<string, unknown> = {};
  for (const { key } of [...options, ...commonOptions]) {
    const value = values[camelCase(key)];
    if (value !== undefined) flags[key] = value;
  }
  const file = typeof values['config'] === 'string' ? values['config'] : undefined;
  const loaded = loadConfig({ flags, env: io.env, file });
  if (!loaded.ok) return loaded;
  for (const warning of loaded.value.warnings) io.err(`warning: ${warning}`);
  return ok(loaded.value.config);
}

/** The name under which commander keeps an option. */
export function camelCase(key: string): string {
  return key.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
}

/** The parser of a repeatable flag. */
export function collectRepeatedFlag(
  text: string,
  before: readonly string[] = [],
): readonly string[] {
  return [...before, text];
}
