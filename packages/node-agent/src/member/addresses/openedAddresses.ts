/** Refuses a new, wider or changed pool that would allocate an address which a container of another allocator has. */
import { must, ok, type Result, refuse } from '@hedgerow/core';
import {
  contains,
  formatPrefix,
  type Prefix,
  parseAddress,
  prefixOf,
} from '@hedgerow/core/address';
import { bookPool, withheldSpans } from '@hedgerow/core/internal/book';
import { addedPrefixes } from '@hedgerow/core/internal/entries';
import { subtractPrefixes } from '@hedgerow/core/internal/fence';
import type { Pool } from '@hedgerow/core/internal/pool';
import { prefixesOf } from '@hedgerow/core/internal/spans';
import type { Agent } from '../../contract/agent.ts';
import type { LiveAddressReport } from '../../contract/clusterView.ts';
import type { AdditionPlan, GrowthPlan, PoolPlan } from '../../contract/pools.ts';
import { formatList, nameOrId } from '../../support/text.ts';
import { isAllocatable, poolAfterAddition } from '../machine/poolAddresses.ts';
import { isInMigration } from '../status/unavailable.ts';
import type { QueryParts } from './addressQueries.ts';
import { findLiveAddresses } from './liveAddresses.ts';

const maxListed = 8;

/** Asks the hosts that this member reaches, if the change ends an exclusion, widens a range or enables the pool. Code: `live-addresses`. */
export async function checkOpenedUnused(
  parts: QueryParts,
  { change }: PoolPlan,
): Promise<Result<unknown>> {
  const { pools } = parts.env.replica;
  const before = pools.current.get(change.pool);
  if (before === undefined || before.durable) return ok(undefined);
  const after = pools.preview(before, change.properties);
  const opened = subtractPrefixes(withheldPrefixes(before), withheldPrefixes(after));
  if (opened.length === 0) return ok(undefined);
  const report = await findLiveAddresses(parts, [after.prefix]);
  if (!report.ok) return report;
  const fence = parts.shell.state.fences.get(after.name);
  const used = report.value.addresses.filter((each) => {
    const address = must(parseAddress(each.address));
    const isOpened = opened.some((prefix) => contains(prefix, address));
    return isOpened && isAllocatable(after, address) && !isInMigration(fence, address);
  });
  const [first] = used;
  if (first === undefined) return ok(undefined);
  const exclude = `first exclude their addresses, as with exclude+=${first.address}, and keep them excluded`;
  return refuseUsed(after, used, exclude);
}

/** Asks the hosts that the agent reaches about the addresses that a new or wider pool gains. Code: `live-addresses`. */
export async function checkAddedUnused(
  agent: Agent,
  plan: AdditionPlan | GrowthPlan,
): Promise<Result<void>> {
  const pool = poolAfterAddition(plan);
  if (pool.durable || pool.disabled) return ok(undefined);
  const report = await agent.findLiveAddresses(addedPrefixes(plan.addition).map(formatPrefix));
  if (!report.ok) return report;
  const used = report.value.addresses.filter(({ address }) =>
    isAllocatable(pool, must(parseAddress(address))),
  );
  const [first] = used;
  if (first === undefined) return ok(undefined);
  const alternative =
    'after' in plan
      ? 'add another pool instead'
      : `exclude their addresses, as with exclude=${first.address}`;
  return refuseUsed(pool, used, alternative);
}

function refuseUsed(
  pool: Pool,
  used: LiveAddressReport['addresses'],
  alternative: string,
): Result<never> {
  const texts = used.map(
    ({ address, namespace, node }) => `${address} (${namespace} on ${nameOrId(node)})`,
  );
  return refuse(
    'live-addresses',
    `Containers already have addresses that pool ${pool.name} (${pool.prefix}) would allocate again: ${formatList(texts, maxListed)}. Stop these containers, or ${alternative}. Nothing was changed.`,
  );
}

/** The addresses that the pool does not allocate automatically. */
function withheldPrefixes(pool: Pool): readonly Prefix[] {
  if (pool.disabled) return [prefixOf(pool.prefix)];
  const layout = bookPool(pool);
  return [...(layout.excluded ?? []), ...withheldSpans(layout).flatMap(prefixesOf)];
}
