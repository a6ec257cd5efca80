/** Turns a pool that a program passes as an object into its text form, which is the only one that the library parses. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { quote } from '@hedgerow/core/address';
import { poolProperties, poolSettings } from '@hedgerow/core/internal/pool';
import * as z from 'zod';
import type { PoolDefinition } from '../contract/ipam.ts';
import {
  checkOptionNames,
  checkOptions,
  type OptionSchemas,
  optional,
} from '../support/options.ts';

/** A comma or an equals sign would begin another setting. */
const word = z
  .string('must be a string')
  .regex(/^[^,=]+$/, 'must be one value, without "," or "="');
const optionalWord = word.optional();
const words = z.array(word, 'must be a list of strings').optional();

const definitionSchemas: OptionSchemas<PoolDefinition> = {
  name: word,
  prefix: word,
  blockLength: optional.number,
  subnet: optionalWord,
  gateway: optionalWord,
  range: words,
  static: words,
  exclude: words,
  zone: words,
  disabled: optional.boolean,
  routes: optionalWord,
  quota: optional.number,
  reserveBlocks: optional.number,
};

/** Returns the text form of a pool, without parsing it. Code: `bad-pool`. */
export function poolSpecOf(pool: string | PoolDefinition): Result<string> {
  if (typeof pool === 'string') return ok(pool);
  if (typeof pool !== 'object' || pool === null || Array.isArray(pool))
    return refuse(
      'bad-pool',
      `A pool must be a string such as "vpn=10.8.0.0/19", or an object with \`name\` and \`prefix\`, not ${quote(pool)}.`,
    );
  // A misnamed key, such as `cidr`, is the cause of the required one that is then missing.
  const named = checkOptionNames(pool, Object.keys(definitionSchemas));
  const checked = named.ok ? checkOptions(pool, definitionSchemas) : named;
  if (!checked.ok)
    return refuse('bad-pool', `In the definition of a pool: ${checked.error.message}`);
  const values: Partial<Record<string, unknown>> = { ...pool };
  const settings = poolSettings.flatMap(({ key, field }) =>
    formatSetting(field, values[field]).map((text) => `${key}=${text}`),
  );
  return ok([`${pool.name}=${pool.prefix}`, ...settings].join(','));
}

function formatSetting(field: string, value: unknown): readonly string[] {
  if (value === undefined) return [];
  if (value === false || (Array.isArray(value) && value.length === 0)) return ['default'];
  return poolProperties.find((each) => each.field === field)?.format(value) ?? [String(value)];
}
