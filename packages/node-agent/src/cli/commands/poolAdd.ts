/** `hedgerow pool add`: one more pool, on all nodes, while they run. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { checkLengths, rangeWarnings, splitSettings } from '@hedgerow/core/internal/pool';
import { type Pool, poolWarnings } from '@hedgerow/core/pool';
import { callAgent } from '../../api/index.ts';
import type { MigrationStep } from '../../contract/migrations.ts';
import { orUnchanged, say } from '../answer.ts';
import { authorityOf, publish, withAuthorityKey } from '../authority.ts';
import { parseDuration } from '../config/index.ts';
import { confirm } from '../confirm.ts';
import { strandingNotes } from '../crowdWarnings.ts';
import { hostWarnings } from '../hostWarnings.ts';
import { poolsText } from '../text/poolText.ts';
import { badTimeout, waitFor } from '../waitFor.ts';
import type { CommandSpec } from './types.ts';

interface Flags {
  readonly timeout: string;
  readonly yes?: boolean;
  readonly migrating?: boolean;
}

/** Publishes the wish of the authority, and waits until the pool is there. */
export const poolAdd: CommandSpec = {
  group: 'pool',
  usage: 'add <pool>',
  help: 'permanently add a pool on all nodes: NAME=CIDR[,KEY=VALUE...], as for init',
  options: [],
  setUp: (command) => {
    command
      .option('--yes', 'do not ask for confirmation, even after warnings')
      .option('--migrating', 'another allocator still uses it: fence it until `migration end`')
      .option(
        '--timeout <time>',
        'how long to wait until the pool exists, such as 30s or 5m',
        '30s',
      );
    withAuthorityKey(command);
  },
  async run(context) {
    const { config, command, io } = context;
    const { timeout, yes = false, migrating = false } = command.opts<Flags>();
    const timeoutMs = parseDuration(timeout);
    if (timeoutMs === undefined) return badTimeout(timeout);
    const short = checkLengths(splitSettings(command.args));
    if (!short.ok) return short;
    const signer = await authorityOf(context);
    if (!signer.ok) return signer;
    const query = {
      pool: command.args[0] ?? '',
      writer: signer.value.member,
    };
    const ask = () => callAgent(config.run, 'GET /v1/pools/addition', query);
    const plan = await ask();
    if (!plan.ok) return orUnchanged(context, plan);
    const { addition, isAsked } = plan.value;
    const { pool } = addition;
    const warnings = [...poolWarnings([pool]), ...(await hostWarnings([pool], migrating))];
    const { liveWarnings } = await import('../earlierCluster.ts');
    // These ask for no confirmation, which would stop scripts.
    const live = migrating ? [] : await liveWarnings([pool]);
    for (const note of strandingNotes([pool])) io.err(`note: ${note}`);
    for (const warning of [...rangeWarnings(pool), ...warnings, ...live])
      io.err(`warning: ${warning}`);
    if (!isAsked) {
      if (warnings.length > 0 && !yes) {
        io.err('A pool cannot be removed later, and its prefix can only grow.');
        const meant = await confirm(io, pool.name);
        if (!meant.ok) return meant;
      }
      const fenced = migrating ? await fence(config.run, pool) : ok(undefined);
      if (!fenced.ok) return fenced;
      const { signAddition } = await import('@hedgerow/core/entries');
      const published = await publish(config, [signAddition(signer.value, addition)]);
      if (!published.ok) return published;
    }
    const last = await waitFor(ask, () => false, timeoutMs);
    if (last.ok) {
      return refuse(
        'timeout',
        `Pool ${pool.name} was requested, but was not added within ${timeout}: it waits ${last.value.waits}. ` +
          'The request stays active. Run the same command again to keep waiting.',
      );
    }
    // It is there, or another pool has its name or addresses.
    if (last.error.code !== 'same') return last;
    const pools = await callAgent(config.run, 'GET /v1/pools');
    if (!pools.ok) return pools;
    const added = pools.value.filter(({ name }) => name === pool.name);
    say(
      context,
      added[0],
      () => `Added the pool. Other nodes learn of it by gossip:\n${poolsText(added)}`,
    );
    return ok(undefined);
  },
};

/** All members confirm the fence before the pool exists, so none ever allocates there without it. */
function fence(run: string, { name, prefix }: Pool): Promise<Result<unknown>> {
  const step: MigrationStep = { pool: name, step: 'begin', range: [prefix], isNewPool: true };
  return callAgent(run, 'POST /v1/migrations', step);
}
