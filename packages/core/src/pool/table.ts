/**
 * The table of pool properties. Parsing, validation, the shapes of the genesis, of signed entries and of the local API,
 * help texts, `pool ls` and the event log all derive from it.
 *
 * To add a property, add its field to `Pool` and its row here. A pool that does not set a property has no such field,
 * so its signed bytes do not change. Agents of an earlier release reject a genesis or an entry that has the new field,
 * so its row needs a feature level that no release has.
 */
import * as z from 'zod';
import {
  bitsOf,
  contains,
  formatAddress,
  formatPrefix,
  lastAddress,
  type Prefix,
  parseAddress,
  parseCidr,
  quote,
  specialRange,
} from '../address/index.ts';
import { ok, type Result, refuse } from '../result.ts';
import { isIntegerBetween, maxCooldownMs, maxStickyMs } from './bounds.ts';
import { durationText, parseDuration } from './duration.ts';
import {
  editExclusions,
  exclusionsProblem,
  maxExcludedPrefixes,
  parseExclusions,
} from './exclusions.ts';
import { editRanges, isCanonicalRange, maxRanges, parseRanges, rangesProblem } from './ranges.ts';
import type { Pool, PropertyName } from './types.ts';
import { defaultWatermarks, highestWatermarks, reserveProblem } from './watermarks.ts';
import { editZones, maxZones, parseZones, zonesProblem } from './zones.ts';

/** The command-line syntax of one `KEY=VALUE` setting. */
export interface SettingSyntax<Value> {
  readonly key: string;
  /** A key that users have stored. It is still read, but never printed. */
  readonly formerKey?: string;
  /** Placeholder of the value in help texts: `TIME`. */
  readonly placeholder: string;
  readonly help: string;
  /** Reads the text after `=`. Bounds are checked later. Null unsets the property. */
  parse(text: string): Result<Value | null>;
  /**
   * Applies `KEY+=` or `KEY-=`, which only lists support. A repeated `KEY=` also adds. A null result is the empty list.
   */
  edit?(current: Value | undefined, sign: '+' | '-', operand: Value): Result<Value | null>;
}

/** One property that an authority can change while the pool is in use. */
interface Property<Value> extends SettingSyntax<Value> {
  /** The lowest feature level whose agents can read the field. It never changes after a release. */
  readonly level: number;
  /** The type of the field in the genesis and in JSON. */
  readonly schema: z.ZodType<Value>;
  /**
   * The value that reports show if neither the pool nor the node sets the property. Without `defaultValue`, reports omit such
   * a property.
   */
  readonly defaultValue?: Value | 'default';
  /**
   * Where `pool ls` prints the property: in a column, one line per item, or below the pool if a property of this group
   * is set.
   */
  readonly listLayout: 'column' | 'lines' | { readonly group: string };
  /** Formats the value in command-line syntax. A list yields one string per item. */
  format(value: Value): readonly string[];
  /**
   * True if the value is within the bounds that apply to every pool, so that a signed entry may carry it. Nodes of all
   * releases must agree on the result.
   */
  isInBounds(value: unknown): boolean;
  /**
   * Why this pool cannot have the value, or undefined. It must not depend on other properties, which change
   * independently.
   */
  problem(value: Value, prefix: Prefix, pool: Pool): string | undefined;
}

type PropertyTable = { readonly [Name in PropertyName]: Property<NonNullable<Pool[Name]>> };

/** The definition of each pool property, by field of `Pool`, in the order in which reports show them. */
const propertyTable: PropertyTable = {
  gateway: {
    level: 0,
    key: 'gateway',
    placeholder: 'ADDRESS|none',
    help: 'the router of containers',
    schema: z.string().max(39),
    listLayout: 'column',
    parse(text) {
      if (meansOff(text)) return ok('none');
      const address = parseAddress(text);
      return address.ok ? ok(formatAddress(address.value)) : address;
    },
    format: (gateway) => [gateway],
    isInBounds: (value) => value === 'none' || isCanonicalAddress(value),
    problem: gatewayProblem,
  },
  range: {
    level: 0,
    ...rangesProperty('range'),
    help: 'the only addresses that are allocated automatically, repeatable',
    edit(current, sign, operand) {
      const edited = editRanges(current, sign, operand);
      if (!edited.ok || edited.value !== null) return edited;
      return refuse(
        'bad-pool',
        'no range would be left; write range=default to allocate from the whole pool, or disabled=true to allocate nothing',
      );
    },
  },
  static: {
    level: 0,
    ...rangesProperty('static'),
    help: 'addresses that are allocated only on request, repeatable',
  },
  exclude: {
    level: 0,
    key: 'exclude',
    placeholder: 'CIDR|FIRST-LAST',
    help: 'addresses that are never allocated, repeatable',
    schema: z.array(z.string().max(49)).max(maxExcludedPrefixes),
    defaultValue: [],
    listLayout: 'lines',
    parse: parseExclusions,
    edit: editExclusions,
    format: (prefixes) => prefixes,
    isInBounds: (value) =>
      Array.isArray(value) && value.length <= maxExcludedPrefixes && value.every(isCanonicalPrefix),
    problem: exclusionsProblem,
  },
  disabled: {
    level: 0,
    ...flagProperty('disabled'),
    help: 'no new addresses are allocated, and running containers keep theirs',
  },
  zone: {
    level: 0,
    key: 'zone',
    placeholder: 'NAME',
    help: 'only hosts in this zone use the pool, repeatable',
    schema: z.array(z.string().max(63)).max(maxZones),
    listLayout: 'lines',
    parse: parseZones,
    edit: editZones,
    format: (zones) => zones,
    isInBounds: (value) => zonesProblem(value) === undefined,
    problem: zonesProblem,
  },
  routes: {
    level: 0,
    key: 'routes',
    placeholder: 'none',
    help: 'agents install no routes for this pool',
    schema: z.literal('none'),
    defaultValue: 'default',
    listLayout: 'column',
    parse: (text) => (meansOff(text) ? ok('none') : refuseInvalid(text, 'routes=none')),
    format: (routes) => [routes],
    isInBounds: (value) => value === 'none',
    problem: (value) => (value === 'none' ? undefined : 'routes must be "none" or absent'),
  },
  isolated: {
    level: 5,
    ...flagProperty('isolated'),
    help: 'hosts drop the traffic between this pool and the other pools',
  },
  restMs: {
    level: 0,
    ...durationProperty('cooldown', 'the address cooldown', maxCooldownMs),
    formerKey: 'rest',
    help: 'how long a host avoids a released address while it has other free ones',
    listLayout: 'column',
  },
  stickyMs: {
    level: 0,
    ...durationProperty('sticky', 'the time for which a name keeps its address', maxStickyMs),
    help: 'how long a released address is kept for the same container name',
    defaultValue: 0,
    listLayout: { group: 'sticky' },
  },
  quota: {
    level: 0,
    ...integerProperty('quota', 'the share of one host', [1, 100], (percent) => `${percent}%`),
    placeholder: 'PERCENT',
    help: 'the largest share of the pool that one host may own',
    listLayout: 'column',
    parse: (text) =>
      /^\d{1,9}\s*%?$/.test(text)
        ? ok(Number.parseInt(text, 10))
        : refuseInvalid(text, 'quota=50%'),
  },
  lowFree: {
    level: 0,
    ...integerProperty('low-free', 'the low watermark', [1, highestWatermarks.lowFree]),
    help: 'a host opens another block below this many free addresses',
    defaultValue: defaultWatermarks.lowFree,
    listLayout: { group: 'watermarks' },
  },
  highFree: {
    level: 0,
    ...integerProperty('high-free', 'the high watermark', [0, highestWatermarks.highFree]),
    help: 'a host closes empty blocks above this many free addresses',
    defaultValue: defaultWatermarks.highFree,
    listLayout: { group: 'watermarks' },
  },
  reserveBlocks: {
    level: 0,
    ...withExtraCheck(
      integerProperty('reserve-blocks', 'the number of spare blocks', [
        0,
        highestWatermarks.reserveBlocks,
      ]),
      reserveProblem,
    ),
    help: 'spare blocks that each host keeps in reserve',
    defaultValue: defaultWatermarks.reserveBlocks,
    listLayout: { group: 'watermarks' },
  },
};

/** The definition of a pool property, with the name of its field. */
export interface PoolProperty extends Property<unknown> {
  readonly field: PropertyName;
}

/** The fields of all properties, in the order of the table. */
export const propertyNames: readonly PropertyName[] = Object.keys(propertyTable) as PropertyName[];

/** The definitions of all pool properties, in the order of the table. */
export const poolProperties: readonly PoolProperty[] = propertyNames.map((field) => ({
  ...propertyTable[field],
  field,
}));

/**
 * Returns the schemas of all properties by field, for use in an object schema. The caller supplies the result's type as
 * `Fields`.
 */
export function propertySchemas<Fields>(wrap: (property: PoolProperty) => z.ZodType): {
  readonly [Name in keyof Fields]-?: undefined extends Fields[Name]
    ? z.ZodExactOptional<z.ZodType<Exclude<Fields[Name], undefined>>>
    : z.ZodType<Fields[Name]>;
} {
  return Object.fromEntries(poolProperties.map((each) => [each.field, wrap(each)])) as never;
}

/** The refusal of a value that cannot be parsed. */
export function refuseInvalid(text: string, example: string): Result<never> {
  return refuse('bad-pool', `${quote(text)} is not valid; write it as in ${example}`);
}

/** True for a prefix in canonical form. */
export function isCanonicalPrefix(text: unknown): boolean {
  return typeof text === 'string' && text.length <= 49 && parseCidr(text).ok;
}

/** True for an address in canonical form. */
export function isCanonicalAddress(text: unknown): boolean {
  if (typeof text !== 'string' || text.length > 45) return false;
  const address = parseAddress(text);
  return address.ok && formatAddress(address.value) === text;
}

function meansOff(text: string): boolean {
  return /^(none|off|false|no)$/i.test(text);
}

/** Defines a property that is either true or unset. */
function flagProperty(key: string): Omit<Property<true>, 'help' | 'level'> {
  return {
    key,
    placeholder: 'true|false',
    schema: z.literal(true),
    listLayout: { group: key },
    parse(text) {
      if (meansOff(text)) return ok(null);
      return /^(true|yes|on)$/i.test(text) ? ok(true) : refuseInvalid(text, `${key}=true`);
    },
    format: () => ['true'],
    isInBounds: (value) => value === true,
    problem: (value) => (value === true ? undefined : `${key} must be true or absent`),
  };
}

/** Defines a property whose value is a list of address ranges. */
function rangesProperty(key: string): Omit<Property<readonly string[]>, 'help' | 'level'> {
  return {
    key,
    placeholder: 'FIRST-LAST|CIDR',
    schema: z.array(z.string().max(79)).max(maxRanges),
    listLayout: 'lines',
    parse: parseRanges,
    edit: editRanges,
    format: (items) => items,
    isInBounds: (value) =>
      Array.isArray(value) && value.length <= maxRanges && value.every(isCanonicalRange),
    problem: (items, prefix) => rangesProblem(key, items, prefix),
  };
}

type NumericProperty = Omit<Property<number>, 'help' | 'level' | 'listLayout'>;

/** Defines a property whose value is an integer between two inclusive bounds. `noun` names it in messages. */
function integerProperty(
  key: string,
  noun: string,
  [min, max]: readonly [number, number],
  show: (value: number) => string = String,
): NumericProperty {
  const isInBounds = (value: unknown): boolean => isIntegerBetween(value, min, max);
  return {
    key,
    placeholder: 'N',
    schema: z.int(),
    parse: (text) => (/^\d{1,9}$/.test(text) ? ok(Number(text)) : refuseInvalid(text, `${key}=16`)),
    format: (value) => [show(value)],
    isInBounds,
    problem(value) {
      if (isInBounds(value)) return undefined;
      const valueText = Number.isInteger(value) ? show(value) : quote(value);
      return `${key}=${valueText} is out of range: ${noun} must be between ${show(min)} and ${show(max)}`;
    },
  };
}

/** Defines a property whose value is a duration from 0 to `maxMs` milliseconds. */
function durationProperty(key: string, noun: string, maxMs: number): NumericProperty {
  const show = (ms: number): string => {
    if (ms % 1000 !== 0) return `${ms}ms`;
    return ms === maxCooldownMs ? '24h' : durationText(ms);
  };
  return {
    ...integerProperty(key, noun, [0, maxMs], show),
    placeholder: 'TIME',
    parse(text) {
      const ms = meansOff(text) ? 0 : parseDuration(text);
      return ms === undefined
        ? refuseInvalid(text, `${key}=90s, ${key}=30m or ${key}=1h30m`)
        : ok(ms);
    },
  };
}

/** Adds a check that runs once the value is within its bounds. */
function withExtraCheck(
  row: NumericProperty,
  problem: NumericProperty['problem'],
): NumericProperty {
  return { ...row, problem: (...args) => row.problem(...args) ?? problem(...args) };
}

/** Why this pool cannot have this gateway, or undefined. */
function gatewayProblem(gateway: string, prefix: Prefix, { subnet }: Pool): string | undefined {
  if (gateway === 'none') return undefined;
  const parsed = parseAddress(gateway);
  if (!parsed.ok) return `gateway: ${parsed.error.message}`;
  const address = parsed.value;
  const text = formatAddress(address);
  if (text !== gateway) return `gateway must be in canonical form: ${text}`;
  if (subnet === 'block') {
    return 'with subnet=block each block has a gateway of its own; remove gateway, or use subnet=pool';
  }
  const { family, length } = prefix;
  const hostPrefix = { ...address, length: bitsOf(address.family) };
  if (family === 6 && specialRange(hostPrefix)?.meaning === 'link-local') return undefined;
  if (address.family !== family || !contains(prefix, address)) {
    const explanation = `containers see ${formatPrefix(prefix)} as their network and could not reach it`;
    return `gateway ${text} is outside the pool: ${explanation}; make the pool cover the whole network, and exclude the addresses of other hosts`;
  }
  const isFirstOrLast =
    address.value === prefix.value || address.value === lastAddress(prefix).value;
  if (family === 4 && length < 31 && isFirstOrLast) {
    return `gateway ${text} is the network or broadcast address; use the address of the router`;
  }
  return undefined;
}
