/**
 * Compares the pools that a configuration declares with those of the cluster. Like `kubectl apply`, it also knows the previous
 * declaration, so it resets only what was declared before. A property that was only ever set by `hedgerow pool set` stays.
 * A declaration neither removes nor shrinks a pool, but an earlier declaration must still be accepted, because tools roll back to it.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import { covers, formatPrefix, prefixOf, subtract } from '@hedgerow/core/address';
import {
  checkPools,
  type Pool,
  parsePoolSpec,
  poolProperties,
  specifiesBlockLength,
} from '@hedgerow/core/internal/pool';
import type { PoolReport } from '../../contract/pools.ts';

/** What to do for one pool whose declaration in the configuration is new or edited. */
export interface PoolStep {
  /** The declaration as written. */
  readonly spec: string;
  readonly pool: Pool;
  /** The arguments for `pool set`. The pool may have these values already. Absent if the pool must be added. */
  readonly changes?: readonly string[];
  /** The pool must first grow to the declared prefix. */
  readonly isWider?: true;
}

type ExistingPool = Pick<
  PoolReport,
  'name' | 'prefix' | 'blockLength' | 'subnet' | 'exclude' | 'grownFrom' | 'range' | 'disabled'
>;

/**
 * Plans the steps that make the cluster's pools match the declarations in `specs`. `applied` has the last applied
 * declaration of each pool, by name. The whole plan is refused if one declaration is invalid, or changes a fixed
 * property. Codes: `pool-fixed`, and those of `parsePoolSpec` and `checkPools`.
 */
export function planPools(
  specs: readonly string[],
  applied: ReadonlyMap<string, string>,
  existing: readonly ExistingPool[],
): Result<readonly PoolStep[]> {
  const declared: PoolStep[] = [];
  for (const spec of specs) {
    const pool = parsePoolSpec(spec);
    if (!pool.ok) return pool;
    declared.push({ spec, pool: pool.value });
  }
  const problem = existing
    .map((current) => fixedPropertyProblem(current, declared))
    .find((text) => text !== undefined);
  if (problem !== undefined) return refuse('pool-fixed', `${problem} No pool was changed.`);
  const undeclared = existing
    .filter(({ name }) => !declared.some(({ pool }) => pool.name === name))
    .map(({ name, prefix, blockLength, subnet }) => ({ name, prefix, blockLength, subnet }));
  const validated = checkPools([...undeclared, ...declared.map(({ pool }) => pool)]);
  if (!validated.ok) return validated;
  return ok(
    declared.flatMap((step) => {
      const current = existing.find(({ name }) => name === step.pool.name);
      const lastAppliedSpec = applied.get(step.pool.name);
      if (current === undefined) return step;
      if (lastAppliedSpec === step.spec) return [];
      const before = parsePoolSpec(lastAppliedSpec ?? '');
      // Search the text for `disabled=`: `disabled=false` sets no field, but must still undo `hedgerow pool disable`.
      const mustReenable = current.disabled === true && /,\s*disabled\s*=/i.test(step.spec);
      const formerProperties = {
        ...(before.ok && revertibleProperties(before.value, step.pool)),
        ...(mustReenable && { disabled: current.disabled }),
      };
      const changes = changesOf(step.pool, formerProperties, current);
      return {
        ...step,
        changes,
        ...(isWider(step.pool, current) ? { isWider: true as const } : {}),
      };
    }),
  );
}

/** A warning for each pool that stays although it is no longer declared, or stays wider than declared. */
export function unrevertedPoolWarnings(
  specs: readonly string[],
  applied: ReadonlyMap<string, string>,
  existing: readonly ExistingPool[],
): readonly string[] {
  const declared = specs
    .map((spec) => parsePoolSpec(spec))
    .flatMap((pool) => (pool.ok ? pool.value : []));
  return existing.flatMap(({ name, prefix, grownFrom, disabled }) => {
    const pool = declared.find((each) => each.name === name);
    if (pool === undefined && applied.has(name) && !disabled)
      return `Pool ${name} is no longer listed, but stays, because a typo must not remove a pool. To remove it, run "hedgerow pool disable ${name}", and then "hedgerow pool rm ${name}".`;
    if (pool !== undefined && grownFrom?.includes(pool.prefix))
      return `Pool ${name} is listed as ${pool.prefix}, but stays ${prefix}: a pool cannot shrink. To limit it, list a range.`;
    return [];
  });
}

/**
 * Returns the properties of a pool's previous declaration, `last`, that its new declaration may reset. The new one may
 * name the prefix from before the pool grew, but a pool never shrinks. In that case, `range` and the exclusions in the
 * added space must stay, because they protect hosts there.
 */
function revertibleProperties(last: Pool, pool: Pool): Partial<Pool> {
  if (!isWider(last, pool)) return last;
  const { range: _, exclude = [], ...rest } = last;
  const exclusionsInPool = exclude.filter((each) => covers(prefixOf(pool.prefix), prefixOf(each)));
  return { ...rest, ...(exclusionsInPool.length > 0 && { exclude: exclusionsInPool }) };
}

function fixedPropertyProblem(
  current: ExistingPool,
  declared: readonly PoolStep[],
): string | undefined {
  const { pool, spec = '' } = declared.find((step) => step.pool.name === current.name) ?? {};
  if (pool === undefined) return undefined;
  const immutableSettings = [
    [
      'block size',
      `/${current.blockLength}`,
      `/${(specifiesBlockLength(spec) ? pool : current).blockLength}`,
    ],
    ['subnet', current.subnet, pool.subnet],
  ];
  const [property, from, to] = immutableSettings.find(([, one, other]) => one !== other) ?? [];
  if (property === undefined) return prefixProblem(current, pool);
  return (
    `The ${property} of pool ${current.name} cannot change from ${from} to ${to}, because allocated blocks and running pods depend on it. ` +
    'Restore it, and add a pool with another name instead.'
  );
}

function isWider({ prefix }: Pool, current: Pick<ExistingPool, 'prefix'>): boolean {
  return prefix !== current.prefix && covers(prefixOf(prefix), prefixOf(current.prefix));
}

function prefixProblem(current: ExistingPool, pool: Pool): string | undefined {
  const { name, prefix } = current;
  if (pool.prefix === prefix) return undefined;
  if (isWider(pool, current)) {
    // A pool grows a moment before its new `range`, `static` and `exclude` apply. Accept these together with growth
    // only if `disabled` or an existing range prevents allocation in the added space during that moment.
    const isRestricted = current.disabled === true || current.range !== undefined;
    const excludesNew = pool.exclude?.some((each) => !covers(prefixOf(prefix), prefixOf(each)));
    if (isRestricted || !(excludesNew || pool.range || pool.static)) return undefined;
    return (
      `Pool ${name} would allocate any address of ${pool.prefix} before its range, static and exclude apply there. ` +
      `Apply it with the prefix ${prefix} and disabled=true first, and then as it is now.`
    );
  }
  // Accept a prefix that the pool had before it grew. The configuration still declares that prefix after
  // `hedgerow pool grow`, or after it was reverted to an earlier version.
  if (current.grownFrom?.includes(pool.prefix)) return undefined;
  return (
    `The prefix of pool ${name} cannot change from ${prefix} to ${pool.prefix}: a pool can only grow to a prefix that contains it. ` +
    'Restore it, and add a pool with another name instead.'
  );
}

function changesOf(pool: Pool, before: Partial<Pool>, current: ExistingPool): readonly string[] {
  return poolProperties.flatMap(({ key, field, format }) => {
    if (field === 'exclude') return exclusionChanges(pool, before, current);
    const value = pool[field];
    if (value !== undefined) return format(value).map((text) => `${key}=${text}`);
    return before[field] === undefined ? [] : [`${key}=default`];
  });
}

/** Ends only the exclusions that the declaration has dropped, as far as the pool still has them. */
function exclusionChanges(
  { exclude: declared = [] }: Pool,
  before: Partial<Pool>,
  current: ExistingPool,
): readonly string[] {
  const dropped = (before.exclude ?? []).flatMap((each) =>
    subtract(prefixOf(each), declared.map(prefixOf)),
  );
  const ended = current.exclude
    .map(prefixOf)
    .flatMap((each) => subtract(each, subtract(each, dropped)));
  return [
    ...ended.map((each) => `exclude-=${formatPrefix(each)}`),
    ...declared.map((each) => `exclude+=${each}`),
  ];
}
