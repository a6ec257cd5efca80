/** `hedgerow pool`: what pools are like, and how that changes while containers run. */

import type { Result } from '@hedgerow/core';
import { poolProperties, settingsHelp } from '@hedgerow/core/internal/pool';
import { callAgent } from '../../api/index.ts';
import { changedPoolText, type PoolPlan, poolsText } from '../../report/index.ts';
import { orUnchanged, say } from '../answer.ts';
import { authorityOf, publish, withAuthorityKey } from '../authority.ts';
import { show } from './ask.ts';
import type { CommandContext, CommandSpec } from './types.ts';

const group = 'pool';

/** `hedgerow pool ls` */
const poolLs: CommandSpec = {
  group,
  usage: 'ls',
  help: 'list the pools with their properties, and local allocations that they no longer allow',
  options: [],
  run: (context) => show(context, callAgent(context.config.run, 'GET /v1/pools'), poolsText),
};

/** `hedgerow pool set` */
const poolSet: CommandSpec = {
  group,
  usage: 'set <pool> <key=value...>',
  help: 'change the properties of a pool on all nodes',
  options: [],
  setUp(command) {
    withAuthorityKey(command);
    command
      .summary(command.description())
      .description(
        `${command.description()}: ${settingsHelp(poolProperties)}. KEY=default unsets a property. ` +
          'exclude=CIDR replaces all exclusions; exclude+=CIDR and exclude-=CIDR add and remove one.',
      );
  },
  async run(context) {
    const [pool = '', ...changes] = context.command.args;
    const changed = await changePool(context, pool, changes);
    return changed.ok
      ? say(context, changed.value, changedPoolText)
      : orUnchanged(context, changed);
  },
};

/** Signs and publishes `KEY=VALUE` changes of a pool. Codes: those of `authorityOf` and of the agent. */
export async function changePool(
  context: CommandContext,
  pool: string,
  changes: readonly string[],
): Promise<Result<PoolPlan>> {
  const { config } = context;
  const signer = await authorityOf(context);
  if (!signer.ok) return signer;
  const writer = signer.value.member;
  const query = { pool, set: changes.join('\n'), writer };
  const plan = await callAgent(config.run, 'GET /v1/pools/change', query);
  if (!plan.ok) return plan;
  const { signProperties } = await import('@hedgerow/core/entries');
  const published = await publish(config, [signProperties(signer.value, plan.value.change)]);
  return published.ok ? plan : published;
}

/** The commands of this file, in the order of the help. */
export const poolCommands: readonly CommandSpec[] = [poolLs, poolSet];
