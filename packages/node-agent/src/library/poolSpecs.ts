/** Reads the pool definitions that a program passes, and compares them with the pools of its cluster. */
import { ok, type Result } from '@hedgerow/core';
import { covers, prefixOf } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';
import { fixedKeys, parseNewPools, splitSettings } from '@hedgerow/core/internal/pool';
import type { PoolReport } from '../contract/pools.ts';
import { fallbackMark, withoutFallbackMark } from '../ipam/files/formats/poolDefinitions.ts';
import { withPublicCode } from './errors.ts';

/** How one of the two handles reads a pool's definition. */
export interface PoolKind {
  /** Code: `bad-pool`. */
  parse(spec: string): Result<Pool>;
  /** Adds the handle's defaults that `Agent.planAddition` lacks. */
  complete(spec: string): string;
}

/** The pools of `openIpam`. */
export const durablePoolKind: PoolKind = {
  parse(spec) {
    const parsed = parseDurablePools([spec]);
    return parsed.ok ? ok(parsed.value[0] as Pool) : parsed;
  },
  complete: withDurableOnly,
};

/** Adds `durable=only` to a definition that lacks it. */
function withDurableOnly(spec: string): string {
  return /,\s*durable=/.test(spec) ? spec : `${spec},durable=only`;
}

/** Parses the option `pools` of `openIpam`, and returns those to found a cluster with. Code: `bad-pool`. */
export function parseFoundingPools(specs: readonly string[]): Result<readonly Pool[]> {
  const pools = parseDurablePools(specs.map(withoutFallbackMark));
  return pools.ok ? ok(pools.value.filter((_, at) => !specs[at]?.includes(fallbackMark))) : pools;
}

/** Parses definitions as those of `durable=only` pools. Code: `bad-pool`. */
function parseDurablePools(specs: readonly string[]): Result<readonly Pool[]> {
  const pools = parseNewPools(specs.map(withDurableOnly));
  if (pools.ok) return pools;
  // Parse the pools again without the added `durable=only`, so that the error quotes what the caller wrote.
  const asWritten = parseNewPools(specs);
  return withPublicCode(asWritten.ok ? pools : asWritten, 'bad-pool');
}

/** The settings of a valid definition that can change later, as `Agent.planPool` takes them. */
export function changeableSettings(spec: string): readonly string[] {
  const [head = '', ...tail] = spec.split(',');
  const [, addresses = ''] = head.split('=');
  const settings = addresses.includes('-') ? [`range=${addresses.split('/')[0]}`, ...tail] : tail;
  const changeable = splitSettings(settings).filter(
    ({ key }) => !fixedKeys.includes(key.toLowerCase()),
  );
  return repeatableSettings(changeable.map(settingText));
}

/** Adds each item before `-=` removes it, because `-=` alone refuses an item that is gone already. */
export function repeatableSettings(settings: readonly string[]): readonly string[] {
  return splitSettings(settings)
    .flatMap((setting) =>
      setting.sign === '-' ? [{ ...setting, sign: '+' as const }, setting] : [setting],
    )
    .map(settingText);
}

/** The definition without its `-=` settings, which apply only to the lists of an existing pool. */
export function withoutRemovals(spec: string): string {
  const [head = '', ...tail] = spec.split(',');
  const kept = splitSettings(tail).filter(({ sign }) => sign !== '-');
  return spec.includes('-=') ? [head, ...kept.map(settingText)].join(',') : spec;
}

function settingText({ key, sign, value }: ReturnType<typeof splitSettings>[number]): string {
  return value === undefined ? key : `${key}${sign ?? ''}=${value}`;
}

/** True if the cluster's pool has the prefix of this definition, or has grown from it or past it. */
export function hasHadPrefix(current: PoolReport, { prefix }: Pool): boolean {
  const [first = current.prefix] = current.grownFrom ?? [];
  return (
    covers(prefixOf(current.prefix), prefixOf(prefix)) && covers(prefixOf(prefix), prefixOf(first))
  );
}
