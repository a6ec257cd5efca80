/** `hedgerow pool`: what pools are like, and how that changes while containers run. */

import { ok, type Result } from '@hedgerow/core';
import {
  checkLengths,
  poolProperties,
  settingsHelp,
  splitSettings,
} from '@hedgerow/core/internal/pool';
import { callAgent } from '../../api/index.ts';
import type { PoolPlan } from '../../contract/pools.ts';
import { orUnchanged, say } from '../answer.ts';
import { authorityOf, publish, withAuthorityKey } from '../authority.ts';
import { withRemainder } from '../text/poolDrain.ts';
import { changedPoolText, poolsText } from '../text/poolText.ts';
import type { CommandContext, CommandSpec } from './types.ts';

const group = 'pool';

/** `hedgerow pool ls` */
const poolLs: CommandSpec = {
  group,
  usage: 'ls',
  help: 'list the pools with their properties, local allocations that they no longer allow, and what is left in disabled pools',
  options: [],
  async run(context) {
    const { run } = context.config;
    const pools = await callAgent(run, 'GET /v1/pools');
    if (!pools.ok) return pools;
    const isDraining = pools.value.some(({ disabled }) => disabled);
    const nodes = isDraining ? await callAgent(run, 'GET /v1/nodes') : ok([]);
    if (!nodes.ok) return nodes;
    return say(
      context,
      pools.value.map((pool) => withRemainder(pool, nodes.value)),
      poolsText,
    );
  },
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
          'exclude=CIDR replaces all exclusions; exclude+=CIDR and exclude-=CIDR add and remove one. The same holds for range and static.',
      );
  },
  run: (context) => setAndSay(context, context.command.args.slice(1)),
};

/** `hedgerow pool disable` */
const poolDisable: CommandSpec = {
  group,
  usage: 'disable <pool>',
  help: 'stop allocating from a pool on all nodes; running containers keep their addresses',
  options: [],
  setUp: (command) => withAuthorityKey(command),
  run: (context) => setAndSay(context, ['disabled=true']),
};

/** `hedgerow pool enable` */
const poolEnable: CommandSpec = {
  group,
  usage: 'enable <pool>',
  help: 'allocate from a disabled pool again',
  options: [],
  setUp: (command) => withAuthorityKey(command),
  run: (context) => setAndSay(context, ['disabled=false']),
};

async function setAndSay(
  context: CommandContext,
  changes: readonly string[],
): Promise<Result<unknown>> {
  const changed = await changePool(context, context.command.args[0] ?? '', changes);
  return changed.ok ? say(context, changed.value, changedPoolText) : orUnchanged(context, changed);
}

/** Signs and publishes `KEY=VALUE` changes of a pool. Codes: those of `authorityOf` and of the agent. */
export async function changePool(
  context: CommandContext,
  pool: string,
  changes: readonly string[],
): Promise<Result<PoolPlan>> {
  const { config } = context;
  // Such a list would not even fit into a request.
  const short = checkLengths(splitSettings(changes));
  if (!short.ok) return short;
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
export const poolCommands: readonly CommandSpec[] = [poolLs, poolSet, poolDisable, poolEnable];
