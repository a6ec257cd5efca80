/** A step of a migration as a caller writes it, checked against its pool. */
import { checkOptions, type OptionKinds, ok, type Result, refuse } from '@hedgerow/core';
import {
  bitsOf,
  contains,
  enclosingPrefix,
  formatPrefix,
  mergePrefixes,
  overlaps,
  type Prefix,
  parseAddress,
  parsePrefix,
  prefixOf,
} from '@hedgerow/core/address';
import { type FenceStep, within } from '@hedgerow/core/internal/fence';
import type { Pool } from '@hedgerow/core/pool';
import type { MigrationStep } from '../../contract/migrations.ts';

type Kinds = OptionKinds<Readonly<Record<string, unknown>>>;

const fieldsOf: Readonly<Record<MigrationStep['step'], Kinds>> = {
  begin: {
    range: 'a list of texts?',
    isNewPool: 'true or false?',
    isPartial: 'true or false?',
    isImport: 'true or false?',
  },
  imported: { own: 'a list of texts?', held: 'a list of texts?' },
  hold: { held: 'a list of texts' },
  release: { held: 'a list of texts' },
  undo: { range: 'a list of texts', force: 'true or false?' },
  end: { force: 'true or false?', abandon: 'true or false?', ignoreBlind: 'true or false?' },
};

/** `isOperator`: an operator may fence a range of a pool before adding the pool. Codes: `bad-option`, `unknown-pool`. */
export function readStep(
  step: MigrationStep,
  pools: readonly Pool[],
  isOperator: boolean,
): Result<FenceStep> {
  if (!Object.hasOwn(fieldsOf, step.step)) {
    return refuse('bad-option', `step must be one of ${Object.keys(fieldsOf).join(', ')}.`);
  }
  const given = checkOptions<Readonly<Record<string, unknown>>>(step, {
    pool: 'a text',
    step: 'a text',
    ...fieldsOf[step.step],
  });
  if (!given.ok) return given;
  const pool = pools.find(({ name }) => name === step.pool);
  if (pool !== undefined) return inPool(step, prefixOf(pool.prefix));
  if (step.step === 'begin' && step.isNewPool === true && /^[a-z0-9-]{1,63}$/.test(step.pool)) {
    if (isOperator) return inPool(step, undefined);
    return refuse(
      'not-operator',
      'Only an operator may fence a new pool. Run this command on an operator node.',
    );
  }
  const names = pools.map(({ name }) => name).join(', ');
  return refuse('unknown-pool', `No pool is named "${step.pool}". There are: ${names}.`);
}

function inPool(step: MigrationStep, pool: Prefix | undefined): Result<FenceStep> {
  if (step.step === 'end') return ok(step);
  if (step.step === 'begin' || step.step === 'undo') {
    const range = readRange(step.range ?? (pool === undefined ? [] : [formatPrefix(pool)]), pool);
    if (range.ok && range.value.length === 0) return refuse('bad-option', 'The range is empty.');
    return range.ok ? ok({ ...step, range: range.value }) : range;
  }
  const held = readAddresses(step.held ?? [], pool);
  if (!held.ok) return held;
  if (step.step !== 'imported') return ok({ step: step.step, held: held.value });
  const own = readRange(step.own ?? [], pool);
  return own.ok ? ok({ step: 'imported', own: own.value, held: held.value }) : own;
}

function readRange(texts: readonly string[], pool: Prefix | undefined): Result<readonly Prefix[]> {
  const range: Prefix[] = [];
  for (const text of texts) {
    const prefix = parsePrefix(text);
    if (!prefix.ok) return refuse('bad-option', `range: ${prefix.error.message}`);
    if (pool !== undefined && !overlaps(pool, prefix.value)) return outside(text, pool);
    range.push(prefix.value);
  }
  return ok(mergePrefixes(pool === undefined ? range : within(pool, range)));
}

function readAddresses(
  texts: readonly string[],
  pool: Prefix | undefined,
): Result<readonly Prefix[]> {
  const addresses: Prefix[] = [];
  for (const text of texts) {
    const address = parseAddress(text);
    if (!address.ok) return refuse('bad-option', `held: ${address.error.message}`);
    if (pool !== undefined && !contains(pool, address.value)) return outside(text, pool);
    addresses.push(enclosingPrefix(address.value, bitsOf(address.value.family)));
  }
  return ok(addresses);
}

function outside(text: string, pool: Prefix): Result<never> {
  return refuse('bad-option', `${text} is outside the pool, which is ${formatPrefix(pool)}.`);
}
