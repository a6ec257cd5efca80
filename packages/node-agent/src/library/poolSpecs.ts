/** Reads the pool definitions that a program passes, and compares them with the pools of its cluster. */
import type { Result } from '@hedgerow/core';
import { covers, prefixOf } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';
import { fixedKeys, splitSettings } from '@hedgerow/core/internal/pool';
import type { PoolReport } from '../contract/pools.ts';

/** How one of the two handles reads a pool's definition. */
export interface PoolKind {
  /** Code: `bad-pool`. */
  parse(spec: string): Result<Pool>;
  /** Adds the handle's defaults that `Agent.planAddition` lacks. */
  complete(spec: string): string;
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
