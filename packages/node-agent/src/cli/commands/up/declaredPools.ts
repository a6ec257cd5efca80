/** The last step of `up` on a member. `up` changes no pool, so it fails if the cluster lacks what `--pool` asks for. */

import { ok, type Result, refuse } from '@hedgerow/core';
import { covers, prefixOf } from '@hedgerow/core/address';
import {
  findSetting,
  type Pool,
  specifiesBlockLength,
  splitSettings,
} from '@hedgerow/core/internal/pool';
import type { PoolReport } from '../../../contract/pools.ts';
import { changeableSettings, hasHadPrefix } from '../../../library/poolSpecs.ts';
import { shellQuote } from '../../../support/text.ts';
import type { LocalNode } from '../../system/host.ts';
import { parsePools } from '../init.ts';
import type { Step } from './runner.ts';

/** Plans the comparison of `specs` with the cluster's pools. Codes: those of `parsePools`, and `pool-differs` of the step. */
export function declaredPoolSteps(specs: readonly string[]): Result<readonly Step[]> {
  if (specs.length === 0) return ok([]);
  const pools = parsePools(specs);
  if (!pools.ok) return pools;
  return ok(
    pools.value.map((pool, at) => ({
      title: `Check that the cluster has the pool ${specs[at]}`,
      run: ({ node }) => checkPoolExists(node, pool, specs[at] ?? ''),
    })),
  );
}

async function checkPoolExists(node: LocalNode, pool: Pool, spec: string): Promise<Result<void>> {
  const { name, prefix } = pool;
  const all = await node.pools();
  if (!all.ok) return all;
  const current = all.value.find((each) => each.name === name);
  if (current === undefined)
    return refuseDifference(`The cluster has no pool ${name}`, ['add', spec]);
  const isWider = !hasHadPrefix(current, pool);
  if (
    hasOtherLayout(current, pool, spec) ||
    (isWider && !covers(prefixOf(prefix), prefixOf(current.prefix)))
  )
    return refuse(
      'pool-differs',
      `Pool ${name} is ${current.prefix} with ${layoutText(current)}, which cannot become ${spec}. Correct or omit --pool.`,
    );
  if (isWider) return refuseDifference(`Pool ${name} is ${current.prefix}`, ['grow', name, prefix]);
  const missing: string[] = [];
  for (const settings of settingsByProperty(spec)) {
    const isInEffect = await node.hasPoolSettings(name, settings);
    if (!isInEffect.ok) return isInEffect;
    if (!isInEffect.value) missing.push(...settings);
  }
  if (missing.length === 0) return ok(undefined);
  return refuseDifference(`Pool ${name} has other settings`, ['set', name, ...missing]);
}

function hasOtherLayout(current: PoolReport, pool: Pool, spec: string): boolean {
  const isResized = specifiesBlockLength(spec) && pool.blockLength !== current.blockLength;
  return isResized || pool.subnet !== current.subnet || pool.durable !== current.durable;
}

function layoutText({ durable, blockLength, subnet }: PoolReport): string {
  return durable ? 'durable=only' : `block=${blockLength} and subnet=${subnet}`;
}

/** The pool may withhold more addresses than its definition lists, so these lists are only added to. */
function settingsByProperty(spec: string): Iterable<readonly string[]> {
  const groups = Map.groupBy(
    splitSettings(changeableSettings(spec)),
    ({ key }) => findSetting(key)?.field,
  );
  return groups.entries().map(([field, settings]) =>
    settings.map(({ key, sign = '', value }) => {
      const isAdded = (field === 'exclude' || field === 'static') && value !== 'default';
      return `${key}${sign || (isAdded ? '+' : '')}=${value}`;
    }),
  );
}

function refuseDifference(difference: string, words: readonly string[]): Result<never> {
  return refuse(
    'pool-differs',
    `${difference}, and "up" changes no pool of an existing cluster. Correct --pool, or run: hedgerow pool ${words.map(shellQuote).join(' ')}`,
  );
}
