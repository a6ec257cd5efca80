/**
 * `pool.json`: what a plugin must know of a pool. Written by the agent, read by every ADD.
 *
 * `exclude` begins with prefixes that cover whatever `range`, `static` and `disabled` keep from automatic allocation,
 * and `withheld` says how many of them to skip. The plugin of 0.8.0 obeys those three only if `withheld` is present.
 */

import {
  bitsOf,
  formatPrefix,
  mergePrefixes,
  type Prefix,
  parseAddress,
  parseCidr,
  quote,
} from '../../address/index.ts';
import { coarsenPrefixes } from '../../address/sets.ts';
import { withheldSpans } from '../../book/automatic.ts';
import { isPoolRestricted } from '../../book/candidates.ts';
import { bookPool } from '../../book/subnet.ts';
import type { BookPool } from '../../book/types.ts';
import { memoized } from '../../memoized.ts';
import { isIntegerBetween, maxCooldownMs, maxStickyMs } from '../../pool/bounds.ts';
import type { Pool } from '../../pool/types.ts';
import { ok, type Refusal, type Result, refuse } from '../../result.ts';
import { parseSpan, prefixesOf, type Span } from '../../spans/spans.ts';
import type { FileErrorCode, Files } from '../types.ts';
import { isPoolName, layoutVersion, poolsPath, type RunPlace } from './paths.ts';

/** The content of `pool.json`. Reserved addresses are not listed: `core/book` derives them from the pool. */
interface PoolFile extends Pool {
  readonly layout: number;
  /** The cooldown in milliseconds, from 0 to one day: the pool's own, or else the agent's default. */
  readonly restMs: number;
  /** How many prefixes at the end of `exclude` are the fence of a migration. */
  readonly fenced?: number;
  /** How many prefixes at the start of `exclude` only repeat what `range`, `static` and `disabled` say. */
  readonly withheld?: number;
}

/** A pool as the plugin works with it. */
export interface OpenPool extends BookPool {
  readonly restMs: number;
  /** How long a released address is kept for its name, in milliseconds. Default: 0. */
  readonly stickyMs?: number;
  /** The prefixes that the pool had before it grew. */
  readonly grownFrom?: readonly string[];
  /** Present if the pool does not serve this node: the node's zone, or '', and those of the pool. The pool is then disabled too. */
  readonly outsideZone?: { readonly node: string; readonly pool: readonly string[] };
  /** Present if this node cannot isolate the pool. The pool is then disabled too. */
  readonly isUnisolated?: true;
}

/** A file is malformed, or has another layout version. */
export type FileRefusal = Refusal<'bad-file' | 'other-layout'>;

/** The size limit of `pool.json`. It fits a pool's 64 IPv6 exclusions and 512 more that the agent adds. */
export const maxPoolFileBytes = 32_768;

/** Serializes `pool.json`. `restMs`: the cooldown, unless the pool sets its own. */
export function formatPoolFile(pool: Pool, restMs: number): string {
  const file: PoolFile = { layout: layoutVersion, restMs, ...pool };
  const parsed = bookPool(pool);
  if (!isPoolRestricted(parsed)) return poolFileText(file);
  const formatWithExclusions = (list: readonly Prefix[]): string =>
    poolFileText({
      ...file,
      exclude: [...list.map(formatPrefix), ...(pool.exclude ?? [])],
      withheld: list.length,
    });
  const fits = (list: readonly Prefix[]): boolean =>
    list.length <= maxWithheldPrefixes && formatWithExclusions(list).length <= maxPoolFileBytes;
  return formatWithExclusions(
    coarsenPrefixes(parsed.prefix, mergePrefixes(withheldSpans(parsed).flatMap(prefixesOf)), fits),
  );
}

/**
 * `pool.json` repeats a pool's ranges and static area as at most this many excluded
 * prefixes. A longer list is merged into larger prefixes, which exclude more than necessary.
 */
const maxWithheldPrefixes = 128;

function poolFileText(file: PoolFile): string {
  return `${JSON.stringify(file)}\n`;
}

/** Reads and checks the text of a `pool.json`. */
export function parsePoolFile(text: string): Result<OpenPool, FileRefusal> {
  return parsePoolFileCached(text);
}

const parsePoolFileCached = memoized(16, readPoolFile);

function readPoolFile(text: string): Result<OpenPool, FileRefusal> {
  const object = parseLayoutFile('pool.json', text);
  if (!object.ok) return object;
  const { name, prefix, blockLength, subnet, restMs, stickyMs, gateway, exclude } = object.value;
  const parsed = parseCidr(String(prefix));
  if (typeof name !== 'string' || !isPoolName(name)) return refuseField('name');
  if (!parsed.ok) return refuseField('prefix');
  const bits = bitsOf(parsed.value.family);
  const minLength = Math.max(parsed.value.length, subnet === 'block' ? 0 : bits - 8);
  if (!isIntegerBetween(blockLength, minLength, bits)) return refuseField('blockLength');
  if (subnet !== 'pool' && subnet !== 'block') return refuseField('subnet');
  if (!isIntegerBetween(restMs, 0, maxCooldownMs)) return refuseField('restMs');
  if (stickyMs !== undefined && !isIntegerBetween(stickyMs, 0, maxStickyMs))
    return refuseField('stickyMs');
  const stickyMsField = stickyMs === undefined ? {} : { stickyMs };
  const { grownFrom } = object.value;
  const grownFromField = Array.isArray(grownFrom) ? { grownFrom: grownFrom.map(String) } : {};
  const baseFields = { name, prefix: parsed.value, blockLength, subnet } as const;
  const pool: OpenPool = {
    ...baseFields,
    restMs,
    ...stickyMsField,
    ...grownFromField,
    ...readZones(object.value),
    ...(object.value.unisolated === true && { isUnisolated: true }),
  };
  if (gateway === undefined && exclude === undefined) return ok(pool);
  const router = readGateway(gateway);
  if (router === undefined) return refuseField('gateway');
  const excluded = readExclude(exclude, object.value);
  if (excluded === undefined) return refuseField('exclude');
  const restrictions =
    object.value.withheld === undefined ? {} : readPoolRestrictions(object.value);
  return restrictions === undefined
    ? refuseField('range')
    : ok({ ...pool, ...router, ...excluded, ...restrictions });
}

/**
 * The pool as a node in `nodeZone` writes it to `pool.json`. If the pool does not serve that zone, it is marked as
 * disabled.
 */
export function poolInZone<P extends Pool>(pool: P, nodeZone: string): P {
  if (pool.zone === undefined) return pool;
  // Omit the pool's fields that this node does not need, so that `pool.json` stays within its size limit.
  if (pool.zone.includes(nodeZone)) return { ...pool, zone: undefined };
  return { ...pool, range: undefined, static: undefined, disabled: true, nodeZone };
}

/** An isolated pool as a node that cannot isolate it writes it to `pool.json`: marked as disabled, with that reason. */
export function poolWithoutIsolation<P extends Pool>(pool: P): P {
  return pool.disabled ? pool : { ...pool, disabled: true, unisolated: true };
}

function readZones({
  zone,
  nodeZone,
}: Readonly<Record<string, unknown>>): Pick<OpenPool, 'outsideZone'> {
  if (typeof nodeZone !== 'string' || !Array.isArray(zone)) return {};
  return { outsideZone: { node: nodeZone, pool: zone.map(String) } };
}

function readPoolRestrictions(
  file: Readonly<Record<string, unknown>>,
): Pick<OpenPool, 'ranges' | 'statics' | 'isDisabled'> | undefined {
  const [ranges, statics] = [readSpans(file.range), readSpans(file.static)];
  if (ranges === 'bad' || statics === 'bad') return undefined;
  return {
    ...(ranges === undefined ? {} : { ranges }),
    ...(statics === undefined ? {} : { statics }),
    ...(file.disabled === undefined ? {} : { isDisabled: true }),
  };
}

function readSpans(value: unknown): readonly Span[] | 'bad' | undefined {
  if (value === undefined) return undefined;
  if (!Array.isArray(value)) return 'bad';
  const spans: Span[] = [];
  for (const text of value) {
    const parsed = parseSpan(String(text));
    if (!parsed.ok) return 'bad';
    spans.push(parsed.value);
  }
  return spans;
}

function readGateway(value: unknown): Pick<OpenPool, 'gateway'> | undefined {
  if (value === undefined) return {};
  if (value === 'none') return { gateway: value };
  const parsed = parseAddress(String(value));
  return parsed.ok ? { gateway: parsed.value } : undefined;
}

function readExclude(
  value: unknown,
  { fenced, withheld = 0 }: Readonly<Record<string, unknown>>,
): Pick<OpenPool, 'excluded' | 'fenced'> | undefined {
  if (value === undefined) return {};
  if (!Array.isArray(value) || !isIntegerBetween(withheld, 0, value.length)) return undefined;
  const excluded: Prefix[] = [];
  for (const text of value.slice(withheld)) {
    const parsed = parseCidr(String(text));
    if (!parsed.ok) return undefined;
    excluded.push(parsed.value);
  }
  if (!isIntegerBetween(fenced, 1, excluded.length)) return { excluded };
  return { excluded, fenced: excluded.slice(-fenced) };
}

/** Returns the pool with only its own exclusions, without the migration fence. */
export function withoutFence(pool: OpenPool): OpenPool {
  const { fenced, excluded = [], ...rest } = pool;
  return fenced === undefined ? pool : { ...rest, excluded: excluded.slice(0, -fenced.length) };
}

function refuseField(field: string): { readonly ok: false; readonly error: FileRefusal } {
  return refuse(
    'bad-file',
    `pool.json has no valid ${field}: restart the agent, which rewrites it`,
  );
}

/** Parses the JSON object of a file in the run directory, and checks its layout version. */
export function parseLayoutFile(
  what: string,
  text: string,
): Result<Readonly<Record<string, unknown>>, FileRefusal> {
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch {
    return refuse('bad-file', `${what} is not JSON (${quote(text)}): restart the agent`);
  }
  if (typeof parsed !== 'object' || parsed === null || Array.isArray(parsed))
    return refuse('bad-file', `${what} is not a JSON object: restart the agent`);
  const object: Readonly<Record<string, unknown>> = { ...parsed };
  if (!isIntegerBetween(object.layout, 1, Number.MAX_SAFE_INTEGER))
    return refuse('bad-file', `${what} has no layout version: restart the agent`);
  if (object.layout === layoutVersion) return ok(object);
  const newerOrOlder = object.layout > layoutVersion ? 'a newer' : 'an older';
  const versions = `layout ${object.layout}, this program supports ${layoutVersion}`;
  return refuse(
    'other-layout',
    `${what} was written by ${newerOrOlder} version (${versions}): use the same version of the agent and the plugin`,
  );
}

/** The names of all pool directories, including those without a `pool.json`. */
export function listPools(files: Files, place: RunPlace): readonly string[] | FileErrorCode {
  const names = files.readdir(poolsPath(place));
  return typeof names === 'string' ? names : [...names].sort();
}
