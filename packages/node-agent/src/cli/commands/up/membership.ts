/** The first step of `up`: create a cluster, join one, or remain a member. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { decodeGenesis } from '@hedgerow/core/membership';
import { decodeToken } from '../../../identity/token/index.ts';
import { checkUnused, openState } from '../../../store/index.ts';
import { initOptions } from '../../config/index.ts';
import { earlierCluster } from '../../earlierCluster.ts';
import { init, parsePools } from '../init.ts';
import { join, memberHere } from '../join.ts';
import type { CommandContext } from '../types.ts';
import { ownPaths } from './ownFiles.ts';
import { checkFree, freePool, hostRanges, type UsedRange } from './ranges.ts';
import { call, type Step } from './steps.ts';
import { findMember } from './takeDown.ts';

/** Ends the refusal of a pool on a host that is a member. */
export const memberOutcome =
  'This host is a member, and no network was created. Repeat "hedgerow up" afterwards, or leave with "hedgerow down".';

/** The refusal on a host that was forgotten or revoked. */
export const removed: Result<never> = refuse(
  'forgotten',
  'This host was removed from its cluster. Remove its containers, run "hedgerow down", and then the line that "hedgerow up" prints on an operator.',
);

/** `networks`: the ranges of other allocators. */
export async function membershipStep(
  context: CommandContext,
  token: string | undefined,
  networks: readonly UsedRange[],
): Promise<Result<Step>> {
  const { config, command, io } = context;
  const read = token === undefined ? undefined : decodeToken(token);
  if (read?.ok === false) return read;
  const member = await memberHere(context);
  if (!member.ok) return member;
  const known = member.value && (await findMember(config));
  if (known?.ok && known.value?.end) return removed;
  // Once an agent has run, the host's routes and containers include its own.
  const hasRun =
    member.value && (ownPaths().length > 0 || earlierCluster(config.run) !== undefined);
  const host = hasRun ? ok([]) : await hostRanges();
  if (!host.ok) return host;
  const used = [...networks, ...host.value];
  const cluster = member.value?.network ?? read?.value.invitation.network;
  if (cluster === undefined) return foundingStep(context, used);
  if (read && read.value.invitation.network !== cluster)
    return refuse(
      'other-network',
      'This host is a member of another cluster. Run "hedgerow down" first. Nothing was changed.',
    );
  for (const { key } of initOptions.filter(({ key }) => key in command.opts()))
    io.err(`warning: --${key} applies only to a new cluster, so it has no effect now`);
  return ok({
    text: `${member.value ? 'Remain a member of' : 'Join'} the cluster ${cluster.slice(0, 19)}`,
    async run() {
      const joined = member.value ? member : await joinWith(context, token ?? '');
      return joined.ok && !hasRun ? checkStoredPools(config.state, used) : joined;
    },
  });
}

async function joinWith(context: CommandContext, token: string): Promise<Result<unknown>> {
  const joined = await call(
    join,
    context,
    { ifNeeded: true, wait: context.command.opts()['wait'] },
    token,
  );
  if (joined.ok || !/^token-(used|expired)$/.test(joined.error.code)) return joined;
  return refuse(
    joined.error.code,
    `${joined.error.message}\nOr repeat "hedgerow up" on the first host or another operator, which prints a new line.`,
  );
}

/** A token does not list the pools, so a host learns them only by joining. */
function checkStoredPools(stateDir: string, used: readonly UsedRange[]): Result<unknown> {
  const state = openState(stateDir);
  if (!state.ok) return state;
  const genesis = decodeGenesis(state.value.store.identity.genesis);
  state.value.store.close();
  return genesis.ok ? checkFree(genesis.value.pools, used, memberOutcome) : genesis;
}

function foundingStep(context: CommandContext, used: readonly UsedRange[]): Result<Step> {
  const { config, io } = context;
  if (!checkUnused(config.state).ok)
    return refuse(
      'left',
      'This host has left its cluster. Run "hedgerow up TOKEN" to join one, or "hedgerow down" before you create one.',
    );
  let { pools } = config.newCluster;
  if (pools.length === 0) {
    const free = freePool(used);
    if (!free.ok) return free;
    pools = [`default=${free.value}`];
  }
  const parsed = parsePools(pools);
  const free = parsed.ok ? checkFree(parsed.value, used, 'Nothing was changed.') : parsed;
  if (!free.ok) return free;
  for (const { user, importer } of used.filter(({ importer }) => importer && importer !== 'docker'))
    io.err(
      `note: ${user} keeps its own allocator. To replace it instead, see "hedgerow import ${importer}"`,
    );
  const founding = { ...config, newCluster: { ...config.newCluster, pools } };
  return ok({
    text: `Create a new cluster with the pool ${pools.join(' and ')}`,
    run: () => call(init, { ...context, config: founding }, {}),
  });
}
