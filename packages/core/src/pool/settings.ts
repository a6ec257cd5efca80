/** The `KEY=VALUE` settings of a pool, as typed after its prefix or after `pool set`. */
import { quote } from '../address/index.ts';
import { ok, type Result, refuse } from '../result.ts';
import { splitList } from '../spans/spans.ts';
import { maxExcludedPrefixes } from './exclusions.ts';
import { maxRanges } from './ranges.ts';
import { poolProperties, refuseInvalid, type SettingSyntax } from './table.ts';
import type { Pool } from './types.ts';
import { maxZones } from './zones.ts';

/** A key, and the field of `Pool` that it sets. */
export interface Setting extends SettingSyntax<unknown> {
  readonly field: keyof Pool;
}

/** Settings that are fixed once the pool exists. */
const fixedSettings: readonly Setting[] = [
  {
    key: 'block',
    field: 'blockLength',
    placeholder: 'LEN',
    help: 'prefix length of one block; by default it fits the size of the pool',
    parse: (text) =>
      /^\/?[1-9]\d{0,2}$/.test(text)
        ? ok(Number(text.replace('/', '')))
        : refuseInvalid(text, 'block=26'),
  },
  {
    key: 'subnet',
    field: 'subnet',
    placeholder: 'pool|block',
    help: "the containers' subnet; block gives each host its own range",
    parse: (text) =>
      /^(pool|block)$/i.test(text) ? ok(text.toLowerCase()) : refuseInvalid(text, 'subnet=pool'),
  },
  {
    key: 'durable',
    field: 'durable',
    placeholder: 'only',
    help: 'serve no containers, only durable names that all hosts share',
    parse: (text) => (/^only$/i.test(text) ? ok('only') : refuseInvalid(text, 'durable=only')),
  },
];

/** All settings that may follow the prefix in the definition of a new pool. */
export const poolSettings: readonly Setting[] = [...fixedSettings, ...poolProperties];

/** One setting as typed. `sign` is that of `+=` or `-=`; `value` is absent without `=`. */
export interface RawSetting {
  readonly key: string;
  readonly sign?: '+' | '-';
  readonly value?: string;
}

/** Splits at commas and ignores spaces around keys and values. The items of a list may be separated by commas too. */
export function splitSettings(texts: readonly string[]): readonly RawSetting[] {
  const all: RawSetting[] = [];
  for (const text of texts.flatMap((each) => each.split(',')).map((each) => each.trim())) {
    const [, key, sign, value = ''] = /^([^=]*?)([+-])?=(.*)$/s.exec(text) ?? [];
    const last = all.at(-1);
    if (key !== undefined) {
      const edit = sign === '+' || sign === '-' ? ({ sign } as const) : {};
      all.push({ key: key.trim(), ...edit, value: value.trim() });
    } else if (last?.value !== undefined && /[.:]/.test(text) && findSetting(last.key)?.edit) {
      all[all.length - 1] = { ...last, value: `${last.value} ${text}` };
    } else if (text !== '') all.push({ key: text });
  }
  return all;
}

/**
 * The setting with this key or former key. `low-free`, `low_free` and `lowFree` are the same key, and a list may be named in
 * the plural.
 */
export function findSetting(rawKey: string): Setting | undefined {
  const normalizeKey = (key: string): string => key.toLowerCase().replace(/[-_]/g, '');
  return poolSettings.find(({ key, formerKey = key, edit }) =>
    [key, formerKey, ...(edit ? [`${key}s`] : [])].map(normalizeKey).includes(normalizeKey(rawKey)),
  );
}

/** Each setting as `KEY=FORM`, for messages. */
function usageText(settings: readonly Setting[]): string {
  return settings.map(({ key, placeholder }) => `${key}=${placeholder}`).join(', ');
}

/** The parsed settings, by field of `Pool`. Null stands for `KEY=default`. */
type SettingValues = Partial<Record<keyof Pool, unknown>>;

/**
 * The most items of one list before they are merged. Merging takes quadratic time, and no list may keep nearly as many.
 */
const maxUnmergedItems = 512;

function refuseTooMany(key: string, count: number): Result<never> {
  if (key === 'zone') return refuse('bad-pool', `a pool can have at most ${maxZones} zones`);
  const limitText = key === 'exclude' ? `${maxExcludedPrefixes} prefixes` : `${maxRanges} items`;
  return refuse(
    'bad-pool',
    `${key} has ${count} items, and a pool can have at most ${limitText} there; use fewer, larger ranges`,
  );
}

/** Refuses the settings if a list has more than `maxUnmergedItems` items. It counts the items without parsing them. */
export function checkListLengths(rawSettings: readonly RawSetting[]): Result<void> {
  const itemCountByKey = new Map<string, number>();
  for (const { key, value = '' } of rawSettings)
    itemCountByKey.set(key, (itemCountByKey.get(key) ?? 0) + Math.max(1, splitList(value).length));
  const counts = new Map<string, number>();
  for (const [rawKey, count] of itemCountByKey) {
    const { key, edit } = findSetting(rawKey) ?? {};
    if (key !== undefined && edit !== undefined) counts.set(key, (counts.get(key) ?? 0) + count);
  }
  const tooLong = [...counts].find(([, count]) => count > maxUnmergedItems);
  return tooLong === undefined ? ok(undefined) : refuseTooMany(...tooLong);
}

/** Parses settings, which must be among `allowed`. `+=` and `-=` apply last, in their order, starting from `current`. */
export function parseSettings(
  rawSettings: readonly RawSetting[],
  allowed: readonly Setting[],
  current: SettingValues = {},
): Result<SettingValues> {
  const lengthCheck = checkListLengths(rawSettings);
  if (!lengthCheck.ok) return lengthCheck;
  const values: SettingValues = {};
  const firstSeen = new Map<Setting, RawSetting>();
  for (const each of [
    ...rawSettings.filter(({ sign }) => !sign),
    ...rawSettings.filter(({ sign }) => sign),
  ]) {
    const setting = findSetting(each.key);
    if (setting === undefined || !allowed.includes(setting)) {
      return refuse('bad-pool', `unknown setting ${quote(each.key)}; use ${usageText(allowed)}`);
    }
    const { field } = setting;
    const before = field in values ? values[field] : current[field];
    const value = applySetting(setting, each, firstSeen.get(setting), before);
    if (!value.ok) return value;
    // Check the list's length again after parsing, because one IPv6 range can expand to over 200 prefixes.
    if (Array.isArray(value.value) && value.value.length > maxUnmergedItems)
      return refuseTooMany(setting.key, value.value.length);
    values[field] = value.value;
    if (!firstSeen.has(setting)) firstSeen.set(setting, each);
  }
  return ok(values);
}

/**
 * Applies one `KEY=VALUE` setting to a pool field whose value so far is `before`, and returns the new value. `earlier`
 * is the first setting of the same field, if there was one.
 */
function applySetting(
  setting: Setting,
  raw: RawSetting,
  earlier: RawSetting | undefined,
  before: unknown,
): Result<unknown> {
  const { key, sign, value: text = '' } = raw;
  const withKeyInError = (result: Result<unknown>): Result<unknown> =>
    result.ok ? result : refuse('bad-pool', `${key}: ${result.error.message}`);
  const parsed = !sign && /^default$/i.test(text) ? ok(null) : withKeyInError(setting.parse(text));
  if (!parsed.ok || (sign === undefined && earlier === undefined)) return parsed;
  const editsExistingList = sign !== undefined || (before !== null && parsed.value !== null);
  if (setting.edit !== undefined && editsExistingList) {
    return withKeyInError(setting.edit(before ?? undefined, sign ?? '+', parsed.value));
  }
  if (sign !== undefined) return refuse('bad-pool', `${key} is not a list; write ${key}=${text}`);
  if (earlier === undefined || earlier.key === key) {
    return refuse('bad-pool', `${key} is given twice; keep one`);
  }
  if (before === parsed.value) return parsed;
  const pairText = `${earlier.key}=${earlier.value} and ${key}=${text}`;
  return refuse('bad-pool', `${pairText} conflict: they are two names of one setting; keep one`);
}
