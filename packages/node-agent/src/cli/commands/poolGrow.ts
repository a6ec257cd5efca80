/** `hedgerow pool grow`: a pool gets a wider prefix, on all nodes, while they run. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { formatPrefix } from '@hedgerow/core/address';
import type { Signer } from '@hedgerow/core/crypto';
import { addedPrefixes } from '@hedgerow/core/internal/pool';
import type { Pool } from '@hedgerow/core/pool';
import { callAgent } from '../../api/index.ts';
import type { GrowthPlan } from '../../contract/pools.ts';
import { orUnchanged, say } from '../answer.ts';
import { authorityOf, publish, withAuthorityKey } from '../authority.ts';
import { type Config, parseDuration } from '../config/index.ts';
import { confirm } from '../confirm.ts';
import { hostWarnings } from '../hostWarnings.ts';
import { poolsText } from '../text/poolText.ts';
import { badTimeout, waitFor } from '../waitFor.ts';
import type { CommandSpec } from './types.ts';

/** Publishes the request of the authority, and waits until the pool has grown. */
export const poolGrow: CommandSpec = {
  group: 'pool',
  usage: 'grow <pool> <cidr>',
  help: 'permanently widen a pool on all nodes to a prefix that contains it',
  options: [],
  setUp: (command) => {
    command
      .option('--yes', 'do not ask for confirmation if the new addresses seem to be in use')
      .option('--timeout <time>', 'how long to wait until it has grown, such as 30s or 5m', '30s');
    withAuthorityKey(command);
  },
  async run(context) {
    const { config, command, io } = context;
    const { timeout, yes = false } = command.opts<{ timeout: string; yes?: boolean }>();
    const timeoutMs = parseDuration(timeout);
    if (timeoutMs === undefined) return badTimeout(timeout);
    const signer = await authorityOf(context);
    if (!signer.ok) return signer;
    const [pool = '', prefix = ''] = command.args;
    const query = { pool, prefix, writer: signer.value.member };
    const plan = await callAgent(config.run, 'GET /v1/pools/growth', query);
    if (!plan.ok) return orUnchanged(context, plan);
    const { liveWarnings } = await import('../earlierCluster.ts');
    const added = newParts(plan.value);
    const conflicts = [...(await hostWarnings(added)), ...(await liveWarnings(added))];
    for (const warning of [...conflicts, ...plan.value.warnings]) io.err(`warning: ${warning}`);
    if (conflicts.length > 0 && !yes && !plan.value.isAsked) {
      io.err('A pool cannot shrink later.');
      const meant = await confirm(io, pool);
      if (!meant.ok) return meant;
    }
    const grown = await grow(config, signer.value, plan.value, timeoutMs);
    if (!grown.ok) return grown;
    const pools = await callAgent(config.run, 'GET /v1/pools');
    if (!pools.ok) return pools;
    const now = pools.value.filter(({ name }) => name === pool);
    say(
      context,
      now[0],
      () => `The pool has grown. Other nodes learn of it by gossip:\n${poolsText(now)}`,
    );
    return ok(undefined);
  },
};

/** The addresses that the pool gains, each prefix as if it were a pool: for the checks of a new pool. */
export function newParts({ addition, after }: GrowthPlan): readonly Pool[] {
  const routes = after.routes === 'none' ? ({ routes: 'none' } as const) : {};
  return addedPrefixes(addition).map((prefix) => ({
    ...addition.pool,
    ...routes,
    prefix: formatPrefix(prefix),
  }));
}

/** Signs and publishes the plan, unless that was done, and waits for the result. Codes: `timeout`, `superseded`, and those of the agent. */
export async function grow(
  config: Config,
  signer: Signer,
  { addition, isAsked }: GrowthPlan,
  timeoutMs: number,
): Promise<Result<void>> {
  if (!isAsked) {
    const { signAddition } = await import('@hedgerow/core/entries');
    const published = await publish(config, [signAddition(signer, addition)]);
    if (!published.ok) return published;
  }
  const { name, prefix } = addition.pool;
  const query = { pool: name, prefix, writer: signer.member };
  const ask = () => callAgent(config.run, 'GET /v1/pools/growth', query);
  const isReplaced = (plan: GrowthPlan): boolean =>
    !plan.isAsked &&
    (plan.before.prefix !== addition.grows || plan.addition.sequence > addition.sequence);
  const last = await waitFor(ask, isReplaced, timeoutMs);
  if (!last.ok) return last.error.code === 'same' ? ok(undefined) : last;
  if (isReplaced(last.value)) {
    return refuse(
      'superseded',
      `Another request for pool ${name} replaced this one, and the pool is ${last.value.before.prefix} now. Run the same command again to grow it to ${prefix}.`,
    );
  }
  return refuse(
    'timeout',
    `Pool ${name} has not grown to ${prefix} yet: it waits ${last.value.waits}. The request stays active. Run the same command again to keep waiting.`,
  );
}
