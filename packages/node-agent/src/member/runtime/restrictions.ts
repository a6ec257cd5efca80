/**
 * Keeps the restrictions of pools that this member obeys although no majority has confirmed them. They lie in a note, and never
 * in the replicated set: a property is one whole value there, so a stale list could replace a confirmed one.
 */
import { ok, type Result } from '@hedgerow/core';
import type { PoolRestriction } from '@hedgerow/core/internal/cluster';
import { findSetting, splitSettings } from '@hedgerow/core/internal/pool';
import type { PoolPlan } from '../../contract/pools.ts';
import { subtractSpans } from '../../support/addresses.ts';
import type { Store } from '../store/index.ts';

const noteName = 'pool restrictions';
const lists = ['exclude', 'static'] as const;

/** The restriction that changes nothing. */
export const noRestriction: PoolRestriction = { exclude: [], static: [], disabled: false };

/** This member's unconfirmed restrictions, by pool. */
export class Restrictions {
  readonly #store: Pick<Store, 'putNotes'>;
  #byPool: ReadonlyMap<string, PoolRestriction>;

  private constructor(store: Store, byPool: ReadonlyMap<string, PoolRestriction>) {
    this.#store = store;
    this.#byPool = byPool;
  }

  /** Codes: `storage-...`. */
  static load(store: Store): Result<Restrictions> {
    const note = store.note(noteName);
    return note.ok ? ok(new Restrictions(store, new Map(JSON.parse(note.value ?? '[]')))) : note;
  }

  /** A new object after each change. */
  get byPool(): ReadonlyMap<string, PoolRestriction> {
    return this.#byPool;
  }

  /** Stores a pool's restriction. Codes: `storage-...`. */
  set(pool: string, restriction: PoolRestriction): Result<void> {
    const next = new Map(this.#byPool).set(pool, restriction);
    if (isEmpty(restriction)) next.delete(pool);
    const text = next.size === 0 ? undefined : JSON.stringify([...next]);
    const stored = this.#store.putNotes({ [noteName]: text });
    if (stored.ok) this.#byPool = next;
    return stored;
  }
}

/** True if the restriction changes nothing. */
export function isEmpty(restriction: PoolRestriction): boolean {
  return settingsOf(restriction).length === 0;
}

/** The settings of `pool set` that add the restriction. */
export function settingsOf(restriction: PoolRestriction): readonly string[] {
  return [
    ...lists.flatMap((key) => restriction[key].map((item) => `${key}+=${item}`)),
    ...(restriction.disabled ? ['disabled=true'] : []),
  ];
}

/** The inverse of `settingsOf`. */
export function restrictionIn(settings: readonly string[]): PoolRestriction {
  const valuesOf = (key: string): readonly string[] =>
    splitSettings(settings).flatMap((each) => (each.key === key && each.value) || []);
  return {
    exclude: valuesOf('exclude'),
    static: valuesOf('static'),
    disabled: valuesOf('disabled').length > 0,
  };
}

/** What a plan withholds. Undefined if it also does anything else. */
export function restrictionOf({ before, after, change }: PoolPlan): PoolRestriction | undefined {
  const isOtherChange = (field: string): boolean =>
    !['exclude', 'static', 'disabled'].includes(field) &&
    JSON.stringify(Reflect.get(before, field)) !== JSON.stringify(Reflect.get(after, field));
  if (Object.keys(change.properties).some(isOtherChange)) return undefined;
  if (before.disabled && !after.disabled) return undefined;
  if (lists.some((key) => subtractSpans(before[key], after[key]).length > 0)) return undefined;
  return {
    exclude: subtractSpans(after.exclude, before.exclude),
    static: subtractSpans(after.static, before.static),
    disabled: !before.disabled && after.disabled === true,
  };
}

/** Both restrictions together. */
export function joined(one: PoolRestriction, other: PoolRestriction): PoolRestriction {
  const added = without(other, one);
  return {
    exclude: [...one.exclude, ...added.exclude],
    static: [...one.static, ...added.static],
    disabled: one.disabled || other.disabled,
  };
}

/** The part of `one` that `other` lacks. */
export function without(one: PoolRestriction, other: PoolRestriction): PoolRestriction {
  return {
    exclude: subtractSpans(one.exclude, other.exclude),
    static: subtractSpans(one.static, other.static),
    disabled: one.disabled && !other.disabled,
  };
}

/** The part of a restriction that these settings end on purpose: by `-=`, by `=default`, or by enabling the pool. */
export function liftedBy(
  restriction: PoolRestriction,
  changes: readonly string[],
): PoolRestriction {
  const kept = { ...restriction };
  for (const { key, sign, value = '' } of splitSettings(changes)) {
    const setting = findSetting(key);
    const parsed = value.toLowerCase() === 'default' ? ok(null) : setting?.parse(value);
    if (setting === undefined || !parsed?.ok) continue;
    const { field } = setting;
    if (field === 'disabled' && parsed.value === null) kept.disabled = false;
    if (field !== 'exclude' && field !== 'static') continue;
    if (sign === undefined && parsed.value === null) kept[field] = [];
    if (sign === '-' && Array.isArray(parsed.value))
      kept[field] = subtractSpans(kept[field], parsed.value);
  }
  return without(restriction, kept);
}

/** Adds the lifted items before `-=` removes them, because `-=` refuses an item that the published list lacks. */
export function withLiftedItems(
  lifted: PoolRestriction,
  changes: readonly string[],
): readonly string[] {
  const settings = splitSettings(changes);
  const added = lists
    .filter((list) =>
      settings.some(({ key, sign }) => sign === '-' && findSetting(key)?.field === list),
    )
    .flatMap((list) => lifted[list].map((item) => `${list}+=${item}`));
  return [...added, ...changes];
}
