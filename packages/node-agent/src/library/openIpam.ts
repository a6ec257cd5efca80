/** Founds, joins or reopens a replica, whichever its state directory needs. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { withPortSharing } from '../agent/runtime/portSharing.ts';
import type { Agent } from '../contract/agent.ts';
import type { Ipam, IpamOptions, IpamResult } from '../contract/ipam.ts';
import { checkUnused } from '../store/index.ts';
import { aborted, withPublicCode } from './errors.ts';
import { joinOrFound } from './firstStart.ts';
import { ipamHandle } from './handle.ts';
import { becomeOperator } from './invitation.ts';
import { type Settings, settingsOf } from './options.ts';
import { warnOfPools } from './poolSpecs.ts';
import { asSoleStart } from './soleStart.ts';
import { type Running, startMember } from './startMember.ts';
import { untilGuarded } from './untilGuarded.ts';

/** A new replica waits this many milliseconds to become part of the quorum. */
const firstStartMs = 60_000;

/**
 * Starts a replica of an allocator inside this program. It reopens the replica in `stateDir`, without waiting for the others. If that
 * directory is empty, it joins or founds a cluster as `replicas`, `join` or `create` says, and waits until the replica is part of the quorum.
 * A refusal leaves nothing running, and the call is safe to repeat.
 *
 * `Value` is the type of the names' values. Only the compiler checks it.
 */
export async function openIpam<Value = unknown>(
  options: IpamOptions,
): Promise<IpamResult<Ipam<Value>>> {
  return withPublicCode(await open(options), 'cannot-start') as IpamResult<Ipam<Value>>;
}

async function open(options: IpamOptions): Promise<Result<Ipam>> {
  if (process.platform === 'win32')
    return refuse(
      'cannot-start',
      'Hedgerow does not run on Windows, because its state directory needs POSIX permissions and directory syncs. Run this program in WSL 2 or a Linux container.',
    );
  const settings = settingsOf(options);
  if (!settings.ok) return settings;
  if (options.signal?.aborted) return aborted();
  const running = await asSoleStart(settings.value.agent.stateDir, () =>
    start(settings.value, options),
  );
  if (!running.ok) return running;
  const { agent, membership } = running.value;
  if (options.signal?.aborted) {
    await agent.stop();
    return aborted();
  }
  // Ignore a failure, because allocation needs no operator role. `invite` and `remove` try again, and report errors.
  becomeOperator(agent, membership);
  warnOfCreate(agent, options);
  warnOfPools(agent, membership.genesis, options.pools ?? []);
  return ok(ipamHandle(agent, membership));
}

async function start(settings: Settings, options: IpamOptions): Promise<Result<Running>> {
  const { list, agent, invitation } = settings;
  if (list !== undefined) {
    // This module loads the network code, which a static import would add to the start of every program.
    const { openListed } = await import('./replicas/open.ts');
    return openListed(settings, list, options);
  }
  return checkUnused(agent.stateDir).ok
    ? startNew(settings, options)
    : startMember(agent, invitation);
}

async function startNew(settings: Settings, options: IpamOptions): Promise<Result<Running>> {
  const { pools, invitation, agent: agentOptions } = settings;
  const made = await joinOrFound(
    { ...options, stateDir: agentOptions.stateDir },
    pools,
    invitation,
  );
  if (!made.ok) return made;
  const started = await startMember(withPortSharing(agentOptions, made.value), invitation);
  await made.value.release?.();
  if (!started.ok) return started;
  const { agent } = started.value;
  const ready = await untilVoting(agent, options.signal);
  if (!ready.ok) {
    await agent.stop();
    return ready;
  }
  await untilGuarded(agent, options.signal);
  if (options.name) warnOfNamesakes(agent, options.name);
  return started;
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
 * one stays a member although it loses its vote.
 */
function warnOfNamesakes(agent: Agent, ownName: string): void {
  for (const { member, name, isGone } of agent.members()) {
    if (name !== ownName || isGone || member === agent.member) continue;
    process.emitWarning(
      `openIpam: another replica is also named "${name}". If this one replaces it, call remove('${member}'). Until then, it is reported as unreachable, and no other replica can leave.`,
      { code: 'HEDGEROW_NAME' },
    );
  }
}
