/** Founds, joins or reopens a replica, whichever its state directory needs. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { endOf } from '../agent/runtime/memberEnd.ts';
import type { Agent } from '../contract/agent.ts';
import type { Ipam, IpamOptions, IpamResult } from '../contract/ipam.ts';
import { checkUnused, openState } from '../store/index.ts';
import { nextTurn } from '../support/turns.ts';
import { createAgent } from './createAgent.ts';
import { aborted, removed, withPublicCode } from './errors.ts';
import { joinOrFound } from './firstStart.ts';
import { ipamHandle } from './handle.ts';
import { becomeOperator, type Membership } from './invitation.ts';
import { type Settings, settingsOf } from './options.ts';
import { warnOfPools } from './poolSpecs.ts';

/** A new replica waits this many milliseconds to become part of the quorum. */
const firstStartMs = 60_000;

/**
 * Starts a replica of an allocator inside this program. It reopens the replica in `stateDir`, without waiting for the others. If that
 * directory is empty, it joins with `join` or founds a cluster with `create`, and waits until the replica is part of the quorum.
 * A refusal leaves nothing running, and the call is safe to repeat.
 */
export async function openIpam(options: IpamOptions): Promise<IpamResult<Ipam>> {
  return withPublicCode(await open(options), 'cannot-start');
}

async function open(options: IpamOptions): Promise<Result<Ipam>> {
  const settings = settingsOf(options);
  if (!settings.ok) return settings;
  const { pools, invitation, agent: agentOptions } = settings.value;
  const { stateDir } = agentOptions;
  if (options.signal?.aborted) return aborted();
  const isNew = checkUnused(stateDir).ok;
  if (isNew) {
    const made = await joinOrFound({ ...options, stateDir }, pools, invitation);
    if (!made.ok) return made;
  }
  await nextTurn();
  const membership = loadMembership(settings.value);
  if (!membership.ok) return membership;
  await nextTurn();
  const started = await createAgent(agentOptions);
  if (!started.ok) return started;
  const agent = started.value;
  const ready = isNew ? await untilVoting(agent, options.signal) : ok(undefined);
  if (!ready.ok || options.signal?.aborted) {
    await agent.stop();
    return ready.ok ? aborted() : ready;
  }
  // Ignore a failure, because allocation needs no operator role. `invite` and `remove` try again, and report errors.
  becomeOperator(agent, membership.value);
  warnOfCreate(agent, options);
  if (isNew && options.name) warnOfNamesakes(agent, options.name);
  warnOfPools(agent, membership.value.genesis, options.pools ?? []);
  return ok(ipamHandle(agent, membership.value));
}

/** Reads the genesis, and refuses a removed replica or an invitation to another cluster. */
function loadMembership({ agent: { stateDir }, invitation }: Settings): Result<Membership> {
  const state = openState(stateDir);
  if (!state.ok) return state;
  const { genesis, network } = state.value.store.identity;
  const end = endOf(state.value);
  state.value.store.close();
  if (!end.ok) return end;
  if (end.value !== undefined) return removed();
  if (invitation !== undefined && invitation.network !== network)
    return refuse(
      'cannot-join',
      `The replica in ${stateDir} belongs to another cluster than the invitation. To reopen it, omit \`join\`. To join, use an empty \`stateDir\`.`,
    );
  return ok({ stateDir, genesis });
}

async function untilVoting(agent: Agent, signal: AbortSignal | undefined): Promise<Result<void>> {
  const timeout = AbortSignal.timeout(firstStartMs);
  const ready = await agent.untilReady({ signal: AbortSignal.any([timeout, signal ?? timeout]) });
  if (ready.ok || !timeout.aborted) return ready;
  return refuse(
    'not-ready',
    'This replica has joined, but has not reached a quorum. Check that the other replicas run and can connect to its `listen` or `advertise` address, then open it again.',
  );
}

function warnOfCreate(agent: Agent, { create, join }: IpamOptions): void {
  if (!create || join || agent.members().length < 2) return;
  process.emitWarning(
    'openIpam: this replica already has a cluster, so remove `create`. On an empty volume it could found a second one, which would allocate the same addresses.',
    { code: 'HEDGEROW_CREATE' },
  );
}

/**
 * Warns if another member has this replica's name. A replica that lost its disk joins as a new member, and the old
 * member still counts towards the quorum.
 */
function warnOfNamesakes(agent: Agent, ownName: string): void {
  for (const { member, name, isGone } of agent.members()) {
    if (name !== ownName || isGone || member === agent.member) continue;
    process.emitWarning(
      `openIpam: another replica is also named "${name}". If this one replaces it, call remove('${member}'). Until then, it counts as a replica that is down.`,
      { code: 'HEDGEROW_NAME' },
    );
  }
}
