/**
 * Merges the configuration. In order of precedence: flags, the environment, the file and, with the default file, the
 * options that `hedgerow up` stored. Every error names the source and the key.
 *
 * Nothing is silently ignored. An unknown HEDGEROW_ variable is only a warning, because Kubernetes sets
 * HEDGEROW_SERVICE_HOST and the like.
 */
import { issueText, ok, type Refusal, type Result, refuse } from '@hedgerow/core';
import { parseDuration } from '@hedgerow/core/internal/pool';
import { Lexer, parse } from 'yaml';
import { fileErrorText } from '../../support/fileErrorText.ts';
import { readInputText } from '../../support/inputFile.ts';
import { suggest } from '../../support/suggest.ts';
import { shortened } from '../../support/text.ts';
import { installedRoutesVariable, recordedRoutes } from './installedRoutes.ts';
import { allOptions, type Config, envVariableName, keysOf, type OptionSpec } from './options.ts';
import { defaultConfigFile, upConfigFile } from './paths.ts';
import { fileSchema, toConfig } from './schema.ts';
import { canonicalValue } from './values.ts';

/** Where a configuration comes from. */
interface ConfigSources {
  /** Values of flags by option key; an absent flag is absent here. */
  readonly flags: Readonly<Record<string, unknown>>;
  readonly env: Readonly<Record<string, string | undefined>>;
  /**
   * The file that `--config` names. The default is HEDGEROW_CONFIG, and then `defaultConfigFile`, which may be missing.
   */
  readonly file?: string | undefined;
}

/** A configuration and what deserves a warning in it. */
interface LoadedConfig {
  readonly config: Config;
  readonly warnings: readonly string[];
}

/** These variables are known, although they set no option. */
const nonOptionVariables = ['HEDGEROW_CONFIG', 'HEDGEROW_TOKEN', installedRoutesVariable];

/** Each key that a file or the environment may have, with its option. */
const knownKeys = allOptions.flatMap((option) => keysOf(option).map((key) => ({ key, option })));

type RawValues = Record<string, unknown>;

/** An option's value as the user typed it, and the source that it came from. */
interface SourcedValue {
  readonly value: unknown;
  readonly source: string;
}

/** Reads and merges the sources. Refusals: `config`. */
export function loadConfig(sources: ConfigSources): Result<LoadedConfig> {
  const explicitFile = sources.file ?? sources.env.HEDGEROW_CONFIG;
  const file = readFileConfig(explicitFile ?? defaultConfigFile, explicitFile !== undefined);
  if (!file.ok) return file;
  const isDefaultFile = (explicitFile ?? defaultConfigFile) === defaultConfigFile;
  const upFileValues = isDefaultFile ? readFileConfig(upConfigFile, false) : ok({});
  if (!upFileValues.ok) return upFileValues;
  const environment = readEnvironment(sources.env);
  const layers = [
    readConfigLayer(upFileValues.value, (key) => `${key} in ${upConfigFile}`),
    readConfigLayer(file.value, (key) => `${key} in ${explicitFile ?? defaultConfigFile}`),
    readConfigLayer(environment.values, envVariableName),
    readConfigLayer(sources.flags, (key) => `--${key}`),
  ];
  const merged = new Map<string, SourcedValue>();
  for (const layer of layers) {
    if (!layer.ok) return layer;
    for (const [key, entry] of layer.value) merged.set(key, entry);
  }
  const usesInstalledRoutes = merged.get('routes')?.value === 'installed';
  if (usesInstalledRoutes) merged.delete('routes');
  const valid = validate(merged);
  if (!valid.ok) return valid;
  const config = usesInstalledRoutes ? withInstalledRoutes(valid.value, sources.env) : valid.value;
  return ok({ config, warnings: environment.warnings });
}

function withInstalledRoutes(config: Config, env: ConfigSources['env']): Config {
  const routes = recordedRoutes(config.state, env) ?? 'host-gw';
  return { ...config, routes, hasInstalledRoutes: true };
}

/**
 * Reads the options of one configuration source, such as the flags or a file. It refuses if the source gives different
 * values to two names of the same option.
 */
function readConfigLayer(
  values: Readonly<RawValues>,
  describeSource: (key: string) => string,
): Result<ReadonlyMap<string, SourcedValue>> {
  const layer = new Map<string, SourcedValue>();
  const normalize = (value: unknown): unknown => parseDuration(String(value)) ?? value;
  for (const { key, option } of knownKeys) {
    const value = values[key];
    if (value === undefined) continue;
    if (/hedgerow\d+-h[A-Z][\w-]{16}/.test(JSON.stringify(value))) {
      const advice = 'Save it in a file, and pass the path to --token-file or --rejoin.';
      return refuse('config', `${describeSource(key)} does not take a join token. ${advice}`);
    }
    const other = layer.get(option.key);
    if (other !== undefined && normalize(other.value) !== normalize(value)) {
      const conflictText = `${other.source} (${shortened(String(other.value))}) and ${describeSource(key)} (${shortened(String(value))})`;
      return refuse(
        'config',
        `${conflictText} conflict: they are two names of one option. Remove one.`,
      );
    }
    layer.set(option.key, { value, source: describeSource(key) });
  }
  return ok(layer);
}

/** Parses the text of a configuration file into values by option key. Refusals: `config`. */
export function parseConfigFile(text: string, path: string): Result<RawValues> {
  // Replace bare CRs, which the parser does not take for line ends, so that a first comment cannot hide the whole file.
  // Also replace the no-break spaces of text that was copied from a web page.
  const yaml = text
    .replace(/\r(?!\n)/g, '\n')
    .replace(/^\s*-?\u00a0*|:\u00a0/gm, (blanks) => blanks.replaceAll('\u00a0', ' '));
  if (hasTooManyTokens(yaml))
    return refuse(
      'config',
      `${path} has too many entries or lines for a configuration file (over ${maxYamlTokens} YAML tokens). Check that it is the right file.`,
    );
  let data: unknown;
  let valuesAsStrings: RawValues;
  try {
    data = parse(yaml);
    // Also parse with the failsafe schema, which has only strings. As numbers, `zone: 01` and `name: 1.10` lose digits.
    valuesAsStrings = parse(yaml, { schema: 'failsafe', logLevel: 'error' });
  } catch (error) {
    // Keep only the error's first line. The others quote the file, which could be a secret that was named by mistake.
    const [detail = ''] = (error instanceof Error ? error.message : String(error)).split(/:?\n/);
    return refuse('config', `${path} is not valid YAML: ${shortened(detail)}.`);
  }
  if (data === null || data === undefined) return ok({});
  if (typeof data !== 'object' || Array.isArray(data)) {
    return refuse(
      'config',
      `${path} must contain "key: value" lines, such as "run: /run/hedgerow".`,
    );
  }
  const raw: RawValues = {};
  for (const [key, value] of Object.entries(data)) {
    const known = knownKeys.find((each) => normalizeKey(each.key) === normalizeKey(key));
    if (known === undefined) return { ok: false, error: unknownKeyRefusal(shortened(key), path) };
    const { option } = known;
    if (value === null) continue;
    if ([value].flat().some((item) => typeof item === 'object' && item !== null))
      return refuse(
        'config',
        `${known.key} in ${path} has a nested list or mapping. Write a plain value, or a list of plain values.`,
      );
    if (isTooLong(value))
      return refuse(
        'config',
        `${known.key} in ${path} is too long. Check that it is the right file.`,
      );
    if (known.key in raw) return refuse('config', `${path} sets ${known.key} twice. Remove one.`);
    const rawValue = option.kind === 'count' ? value : (valuesAsStrings[key] ?? value);
    raw[known.key] = option.kind === 'list' && typeof rawValue === 'string' ? [rawValue] : rawValue;
  }
  return ok(raw);
}

/** The parser's time and memory grow faster than its input. This many tokens hold a list of 4,000 items. */
const maxYamlTokens = 20_000;

/** Counts the tokens, including comments and line ends, and stops at the limit. */
function hasTooManyTokens(yaml: string): boolean {
  let count = 0;
  for (const _token of new Lexer().lex(yaml)) {
    count += 1;
    if (count > maxYamlTokens) return true;
  }
  return false;
}

const maxValueLength = 256 * 1024;
const maxListItems = 4096;

/** A few tokens can hold a huge value: aliases repeat text, and lists are also split at commas. */
function isTooLong(value: unknown): boolean {
  const items = [value].flat().map(String);
  const length = items.reduce((sum, item) => sum + item.length, 0);
  return length > maxValueLength || items.join(',').split(',').length > maxListItems;
}

/** Normalizes an option's key, so that `log-level`, `log_level` and `logLevel` are the same. */
function normalizeKey(key: string): string {
  return key.toLowerCase().replace(/[-_]/g, '');
}

/** The values in a file by option key. A missing file is an error only with `mustExist`. */
export function readFileConfig(path: string, mustExist: boolean): Result<RawValues> {
  try {
    return parseConfigFile(readInputText(path, 'configuration file'), path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT' && !mustExist) return ok({});
    const why = fileErrorText(error);
    return refuse('config', `Cannot read the configuration file ${path}: ${why}.`);
  }
}

function unknownKeyRefusal(key: string, path: string): Refusal {
  const keys = allOptions.map((spec) => spec.key);
  const guess = suggest(key, keys);
  const hint = guess === undefined ? `Known keys: ${keys.join(', ')}.` : `Did you mean "${guess}"?`;
  return { code: 'config', message: `Unknown key "${key}" in ${path}. ${hint}` };
}

function readEnvironment(env: ConfigSources['env']): {
  readonly values: RawValues;
  readonly warnings: readonly string[];
} {
  const byVariable = new Map(knownKeys.map((known) => [envVariableName(known.key), known]));
  const values: RawValues = {};
  const warnings: string[] = [];
  for (const [variable, text] of Object.entries(env)) {
    if (!variable.startsWith('HEDGEROW_') || nonOptionVariables.includes(variable)) continue;
    if (text === undefined || text === '') continue;
    const known = byVariable.get(variable);
    if (known === undefined) {
      const guess = suggest(
        variable.toLowerCase(),
        allOptions.map(({ key }) => envVariableName(key).toLowerCase()),
      );
      const hint = guess === undefined ? '' : ` Did you mean ${guess.toUpperCase()}?`;
      warnings.push(`Ignored ${variable}: no option has that name.${hint}`);
      continue;
    }
    values[known.key] = known.option.kind === 'list' ? splitEnvList(known.option, text) : text;
  }
  return { values, warnings };
}

/**
 * Splits a list of pools at each space that precedes `NAME=` and does not follow a comma. The text of other list
 * options stays whole, because all lists are split at commas later.
 */
function splitEnvList({ separator }: OptionSpec, text: string): readonly string[] {
  if (separator === undefined) return /[^\s,]/.test(text) ? [text] : [];
  return text
    .trim()
    .split(/(?<![,\s])\s+(?=[\w-]+=)/)
    .filter((entry) => entry !== '');
}

function validate(merged: ReadonlyMap<string, SourcedValue>): Result<Config> {
  const values: RawValues = {};
  for (const option of allOptions) {
    const entry = merged.get(option.key);
    if (entry) values[option.key] = canonicalValue(option, entry.value, values['listen']);
  }
  // Use `jitless`, because generating a parser costs zod more than it saves in one call.
  const parsed = fileSchema.safeParse(values, { error: issueText, jitless: true });
  if (parsed.success) return ok(toConfig(parsed.data));
  const lines = parsed.error.issues.map(({ path, message }) => {
    const key = String(path[0] ?? '');
    const value = path.reduce<unknown>((at, step) => (at as RawValues)?.[String(step)], values);
    return `${merged.get(key)?.source ?? key}: ${message} (got ${shortened(String(JSON.stringify(value)))}).`;
  });
  return refuse('config', lines.join('\n'));
}
