/** What pools are like, and how an authority changes them while they are in use. */
import { must, ok, type Result, refuse } from '@hedgerow/core';
import {
  contains,
  formatAddress,
  formatPrefix,
  type Prefix,
  parseAddress,
  prefixOf,
  sizeNumber,
  subtract,
} from '@hedgerow/core/address';
import { blockOf, bookPool, gatewayOf, reservedReason, usableCount } from '@hedgerow/core/book';
import { watermarksOf } from '@hedgerow/core/cluster';
import type { MemberId } from '@hedgerow/core/crypto';
import { levelOfPool } from '@hedgerow/core/internal/levels';
import {
  addedPrefixes,
  findSetting,
  fixedKeys,
  formatSpan,
  Pools,
  parseSpan,
  poolProperties,
  rangeWarnings,
  splitSettings,
  withoutSpans,
} from '@hedgerow/core/internal/pool';
import { isQuotaWaived } from '@hedgerow/core/internal/quota';
import {
  type Pool,
  type Properties,
  type PropertyName,
  parseProperties,
} from '@hedgerow/core/pool';
import type { AddressReport } from '../../contract/addresses.ts';
import type { PoolPlan, PoolReport } from '../../contract/pools.ts';
import { suggest } from '../../support/suggest.ts';
import { checkLevel } from '../admission/levels.ts';
import { restMsOf } from '../runtime/assemble.ts';
import type { Parts } from '../runtime/parts.ts';
import { checkAuthority } from './authorities.ts';

const keys = poolProperties.flatMap(({ key, alias }) => (alias === undefined ? key : [alias, key]));
const keysText = `The properties are: ${keys.join(', ')}.`;

/** See `Agent.pools`. */
export function listPools(parts: Parts): readonly PoolReport[] {
  return parts.pools.map((pool) => reportOf(parts, pool));
}

/** See `Agent.planPool`. */
export function planPool(
  parts: Parts,
  name: string,
  changes: readonly string[],
  writer: MemberId,
): Result<PoolPlan> {
  const pool = parts.pools.find((each) => each.name === name);
  if (pool === undefined) return unknownPool(parts, name);
  const known = checkKeys(changes);
  if (!known.ok) return known;
  const properties = parseProperties(pool, changes);
  if (!properties.ok) return unchanged(properties.error.code, `${properties.error.message}.`);
  const { admissions, pools } = parts.env.replica;
  const allowed = checkAuthority(admissions.authorities.current, writer);
  if (!allowed.ok) return allowed;
  const next = Pools.preview(pools, pool, properties.value);
  const [before, after] = [reportOf(parts, pool), reportOf(parts, next)];
  if (JSON.stringify(before) === JSON.stringify(after)) {
    const kept =
      pool.grownFrom === undefined
        ? ''
        : ' A pool that has grown always keeps its default gateway, and excludes the addresses that its earlier subnets reserved.';
    return unchanged('same', `Pool ${name} already has these properties.${kept}`);
  }
  // What a grown pool keeps counts against the limit on exclusions.
  const sound = parseProperties(next, []);
  if (!sound.ok) return unchanged(sound.error.code, `${sound.error.message}.`);
  const [lost] = ownerless(parts, pool, next);
  if (lost !== undefined) {
    const text = formatPrefix(lost);
    return unchanged(
      'ownerless',
      `${text} was excluded when pool ${name} was created, so no node owns it or can allocate from it. Keep it excluded: add exclude+=${text}.`,
    );
  }
  const readable = checkSettings(parts, properties.value);
  if (!readable.ok) return readable;
  const { network } = parts.state.store.identity;
  const sequence = pools.nextSequence(pool);
  const change = { network, pool: name, sequence, properties: properties.value };
  return ok({
    change,
    before,
    after,
    warnings: [
      ...warningsOf(before, next),
      ...newRangeWarnings(pool, next),
      ...droppedWarnings(pool, next, changes),
    ],
  });
}

/** Refuses settings that some member's agent could not read, and names them. Codes: those of `checkLevel`. */
export function checkSettings(parts: Parts, settings: Pool | Properties): Result<void> {
  const newer = poolProperties
    .filter(({ field }) => field in settings && levelOfPool({ [field]: null }) > 0)
    .map(({ key }) => `"${key}"`);
  return checkLevel(parts, levelOfPool(settings), `Setting ${newer.join(' and ')}`);
}

/** The refusal of a name that no pool has. */
export function unknownPool({ pools }: Parts, name: string): Result<never> {
  const names = pools.map((pool) => pool.name);
  const guess = suggest(name, names);
  const meant = guess === undefined ? '' : ` Did you mean "${guess}"?`;
  return unchanged(
    'unknown-pool',
    `No pool is named "${name}".${meant} There are: ${names.join(', ')}.`,
  );
}

/** Which keys there are is said before anything about their values. `parseProperties` knows what cannot change. */
function checkKeys(changes: readonly string[]): Result<void> {
  const settings = splitSettings(changes);
  if (settings.length === 0) return unchanged('bad-pool', `Specify a change. ${keysText}`);
  for (const { key, value } of settings) {
    if (value === undefined) {
      return unchanged('bad-pool', `"${key}" is not KEY=VALUE, as in gateway=192.0.2.254.`);
    }
    if (findSetting(key) !== undefined || fixedKeys.includes(key)) continue;
    const guess = suggest(key, keys);
    const meant = guess === undefined ? '' : ` Did you mean "${guess}"?`;
    return unchanged('bad-pool', `Unknown pool property "${key}".${meant} ${keysText}`);
  }
  return ok(undefined);
}

function unchanged(code: string, message: string): Result<never> {
  return refuse(code, `${message} Nothing was changed.`);
}

/** The pool as this node sees it. */
export function reportOf(parts: Parts, pool: Pool): PoolReport {
  const { name, prefix, blockLength, subnet } = pool;
  const { state } = parts.shell;
  const router = pool.gateway === 'none' ? undefined : gatewayOf(bookPool(pool));
  // Values in which this node has a say.
  const local: Partial<Record<PropertyName, unknown>> = {
    gateway: router === undefined ? undefined : formatAddress(router),
    restMs: restMsOf(parts.options, pool),
    quota: pool.quota ?? Math.round(state.tuning.quota * 100),
    ...watermarksOf(state, pool),
  };
  const { disabled: _, ...enabled } = pool;
  const properties = poolProperties
    .map(({ field, unset }) => [field, local[field] ?? pool[field] ?? unset])
    .filter(([, value]) => value !== undefined);
  return {
    ...{ name, prefix, blockLength, subnet },
    ...(pool.grownFrom && { grownFrom: pool.grownFrom }),
    ...Object.fromEntries(properties),
    ...(isQuotaWaived(state, enabled) && { isQuotaWaived: true }),
    kept: keptIn(parts, pool),
  };
}

/** Held addresses that the pool would not allocate now. Blocks that have no such address are not read. */
function keptIn({ runDirectory }: Parts, pool: Pool): readonly AddressReport[] {
  const book = bookPool(pool);
  return runDirectory.addresses((name, prefix) => {
    if (name !== pool.name) return false;
    if (!contains(book.prefix, prefix)) return true;
    if (sizeNumber(prefix) > 1) return usableCount(book, prefix) < sizeNumber(prefix);
    return reservedReason(book, blockOf(book, prefix), prefix) !== undefined;
  });
}

/** True for an address that containers may get. */
function isGiven(pool: Pool, text: string): boolean {
  const book = bookPool(pool);
  const address = parseAddress(text);
  if (!address.ok || !contains(book.prefix, address.value)) return false;
  return reservedReason(book, blockOf(book, address.value), address.value) === undefined;
}

/** What would not be excluded any more, and is nobody's: the pool was made without it. */
function ownerless(parts: Parts, before: Pool, after: Pool): readonly Prefix[] {
  const { genesis, env } = parts;
  const born = genesis.founders
    .flatMap(({ prefixes }) => prefixes)
    .filter(({ pool }) => pool === before.name)
    .map(({ prefix }) => prefixOf(prefix));
  const added = env.replica.view.added
    .map(({ addition }) => addition.body)
    .filter(({ pool }) => pool.name === before.name);
  const owned = [...born, ...added.flatMap(addedPrefixes)];
  const excluded = (after.exclude ?? []).map(prefixOf);
  return (before.exclude ?? [])
    .map(prefixOf)
    .flatMap((prefix) => subtract(prefix, [...excluded, ...owned]));
}

function newRangeWarnings(before: Pool, after: Pool): readonly string[] {
  const known = rangeWarnings(before);
  return rangeWarnings(after)
    .filter((warning) => !known.includes(warning))
    .map((warning) => `warning: ${warning}`);
}

const droppedMeans = {
  range: 'no longer allocated automatically',
  static: 'no longer static',
  exclude: 'no longer excluded',
} as const;

/** `KEY=` replaces a whole list, and is easily typed for `KEY+=`: names what that drops. */
function droppedWarnings(before: Pool, after: Pool, changes: readonly string[]): readonly string[] {
  const replaced = splitSettings(changes)
    .filter(({ sign, value }) => sign === undefined && value !== 'default')
    .map(({ key }) => findSetting(key)?.key);
  return (['range', 'static', 'exclude'] as const).flatMap((key) => {
    if (!replaced.includes(key) || after[key] === undefined) return [];
    const spansOf = (pool: Pool) => (pool[key] ?? []).map((item) => must(parseSpan(item)));
    const dropped = withoutSpans(spansOf(before), spansOf(after)).map(formatSpan);
    if (dropped.length === 0) return [];
    const undo = dropped.map((item) => `${key}+=${item}`).join(' ');
    return [
      `warning: ${key}= replaced the whole list, so these addresses are ${droppedMeans[key]}: ${dropped.join(', ')}. To put them back, run: hedgerow pool set ${before.name} ${undo}`,
    ];
  });
}

/** Containers that run use the gateway that they were told, whatever the pool says later. */
function warningsOf({ name, gateway = 'none' }: PoolReport, next: Pool): readonly string[] {
  if (gateway === 'none' || !isGiven(next, gateway)) return [];
  return [
    `${gateway} was the gateway, and running containers still use it. Until they have stopped, prevent its allocation with "hedgerow pool set ${name} exclude+=${gateway}".`,
  ];
}
