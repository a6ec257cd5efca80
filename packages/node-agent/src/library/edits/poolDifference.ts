/**
 * Turns an edited pool definition into arguments for `setPool`. They carry only what the edit has changed, so they keep what
 * other replicas and calls have changed since.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import { covers, prefixOf } from '@hedgerow/core/address';
import {
  findSetting,
  fixedKeys,
  type Pool,
  type PoolProperty,
  poolProperties,
  specifiesBlockLength,
  splitSettings,
} from '@hedgerow/core/internal/pool';
import type { Agent } from '../../contract/agent.ts';
import type { PoolReport } from '../../contract/pools.ts';
import { isEmpty, liftedBy, restrictionIn } from '../../member/runtime/restrictions.ts';
import { subtractSpans } from '../../support/addresses.ts';
import {
  changeableSettings,
  hasHadPrefix,
  type PoolKind,
  repeatableSettings,
  withoutRemovals,
} from '../poolSpecs.ts';

/** One definition in the option `pools`, and what it is compared with. */
export interface PoolEdit {
  readonly spec: string;
  readonly wanted: Pool;
  /** The definition at the last start, if that is known. */
  readonly last: Pool | undefined;
  /** The pool at the founding, unless it was added later. */
  readonly founded: Pool | undefined;
}

/** Returns the arguments for `setPool`, in order. There are none if the cluster has the edit already. Code: `bad-pool`. */
export function planPoolEdit(
  agent: Agent,
  kind: PoolKind,
  edit: PoolEdit,
): Result<readonly string[]> {
  const { spec, wanted } = edit;
  const current = agent.pools().find(({ name }) => name === wanted.name);
  if (current === undefined) return ok([spec]);
  const listed = listedProperties(spec);
  const check = checkNothingDropped(current, edit, listed);
  if (!check.ok) return check;
  const fixedSettings = splitSettings(spec.split(',').slice(1))
    .filter(({ key }) => fixedKeys.includes(key.toLowerCase()))
    .map(({ key, value }) => `${key}=${value}`);
  const specWith = (prefix: string, settings: readonly string[]): string =>
    [`${wanted.name}=${prefix}`, ...fixedSettings, ...settings].join(',');
  // `setPool` says why such a pool cannot become the wanted one.
  if (isIncompatible(current, edit)) return ok([specWith(wanted.prefix, [])]);
  const settings = listed
    .map((property) => editedSettings(agent, edit, property))
    .filter((each) => !isInEffect(agent, wanted.name, each))
    .flat();
  const changes = settings.length === 0 ? [] : [specWith(current.prefix, settings)];
  if (hasHadPrefix(current, wanted)) return ok(changes);
  if (changes.every((each) => kind.parse(withoutRemovals(each)).ok))
    return ok([...changes, specWith(wanted.prefix, [])]);
  return refuse(
    'bad-pool',
    `Pool ${wanted.name} would allocate its new addresses before the settings for them apply. Define those addresses as a pool with another name.`,
  );
}

function listedProperties(spec: string): readonly PoolProperty[] {
  const fields = splitSettings(changeableSettings(spec)).map(({ key }) => findSetting(key)?.field);
  return poolProperties.filter(({ field }) => fields.includes(field));
}

/**
 * Refuses a narrower prefix, and a setting that has vanished, which an unset variable can cause. A prefix that the pool has had
 * passes, so that a program can be rolled back. Programs often pass `static` only to found a cluster, so that setting stays in effect.
 */
function checkNothingDropped(
  current: PoolReport,
  { wanted, last }: PoolEdit,
  listed: readonly PoolProperty[],
): Result<void> {
  if (last === undefined) return ok(undefined);
  if (!hasHadPrefix(current, wanted) && !covers(prefixOf(wanted.prefix), prefixOf(last.prefix)))
    return refuse(
      'bad-pool',
      `Pool ${wanted.name} can only grow, and ${wanted.prefix} does not contain ${last.prefix}. Write ${last.prefix}, and limit the pool with \`range\`.`,
    );
  const dropped = poolProperties.find(
    (each) => last[each.field] !== undefined && each.field !== 'static' && !listed.includes(each),
  );
  if (dropped === undefined) return ok(undefined);
  return refuse(
    'bad-pool',
    `Pool ${wanted.name} had the setting \`${dropped.key}\` at the last start. To unset it, write ${dropped.key}=default.`,
  );
}

function isIncompatible(current: PoolReport, { spec, wanted }: PoolEdit): boolean {
  if (specifiesBlockLength(spec) && wanted.blockLength !== current.blockLength) return true;
  if (wanted.subnet !== current.subnet || wanted.durable !== current.durable) return true;
  return (
    !hasHadPrefix(current, wanted) && !covers(prefixOf(wanted.prefix), prefixOf(current.prefix))
  );
}

/**
 * The settings that carry out the edit of one property. Without the last definition, an edit looks like an outdated option. It
 * then only withholds more addresses, or changes what the cluster has not changed since its founding.
 */
function editedSettings(agent: Agent, edit: PoolEdit, property: PoolProperty): readonly string[] {
  const { wanted, last, founded } = edit;
  const { key, field } = property;
  const base = last ?? founded;
  if (field === 'exclude' || field === 'static') {
    const added = subtractSpans(wanted[field], base?.[field]);
    const removed = subtractSpans(last?.[field], wanted[field]);
    return [...added.map((item) => `${key}+=${item}`), ...removed.map((item) => `${key}-=${item}`)];
  }
  const [before, after] = [settingsOf(base, property), settingsOf(wanted, property)];
  if (before.join() === after.join()) return [];
  return last !== undefined || isInEffect(agent, wanted.name, before) ? after : [];
}

function settingsOf(
  pool: Pool | undefined,
  { key, field, format }: PoolProperty,
): readonly string[] {
  const value = pool?.[field];
  return (value === undefined ? ['default'] : format(value)).map((item) => `${key}=${item}`);
}

/** Asks this member's copy of the pool, so that an edit which another member has applied needs no quorum. */
function isInEffect(agent: Agent, name: string, settings: readonly string[]): boolean {
  if (settings.length === 0) return true;
  // An edit that is undone must also withdraw the restriction that this member has yet to publish.
  const { unconfirmed } = agent.pools().find((pool) => pool.name === name) ?? {};
  if (unconfirmed && !isEmpty(liftedBy(restrictionIn(unconfirmed), settings))) return false;
  const plan = agent.planPool(
    name,
    repeatableSettings(settings),
    agent.authorities().authorities[0]?.key ?? '',
  );
  return !plan.ok && plan.error.code === 'same';
}
