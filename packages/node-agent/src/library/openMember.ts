/** Founds, joins or reopens a replica of `openIpam` or a peer of `openRanges`, whichever its state directory needs. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Agent } from '../contract/agent.ts';
import type { IpamOptions } from '../contract/ipam.ts';
import { nodeName } from '../member/machine/announcement.ts';
import { checkCanListInterfaces } from '../member/machine/host.ts';
import { checkStateDirUnused } from '../member/store/index.ts';
import { withMultiaddrs } from '../support/hostPort.ts';
import { warnProgram } from '../support/warnProgram.ts';
import { checkCanServe } from './canServe.ts';
import { refuseAborted } from './errors.ts';
import { joinOrFoundCluster } from './firstStart.ts';
import { becomeOperator } from './invitation.ts';
import type { OpenSteps } from './openSteps.ts';
import type { Settings } from './options.ts';
import { type RunningMember, runMember } from './runningMember.ts';
import { withStartLock } from './startLock.ts';
import { openFunctions } from './terms.ts';
import { waitForGuardians } from './untilGuarded.ts';

/** A new replica waits this many milliseconds to become part of the quorum. */
const firstStartTimeoutMs = 60_000;
const nameAdvice = 'Choose a `name` of at most 253 printable ASCII characters, without spaces.';

/** Starts the member. A new replica waits until it is part of the quorum. A refusal leaves nothing running. */
export async function openMember(
  settings: Settings,
  options: IpamOptions,
  steps: OpenSteps,
): Promise<Result<RunningMember>> {
  if (process.platform === 'win32')
    return refuse(
      'cannot-start',
      'Hedgerow does not run on Windows, because its state directory needs POSIX permissions and directory syncs. Run this program in WSL 2 or a Linux container.',
    );
  const interfaces = checkCanListInterfaces();
  if (!interfaces.ok) return interfaces;
  if (options.signal?.aborted) return refuseAborted();
  const nameCheck = checkNewName(settings);
  if (!nameCheck.ok) return nameCheck;
  const running = await withStartLock(settings.agent.stateDir, () =>
    start(settings, options, steps),
  );
  if (!running.ok) return running;
  const { agent, membership } = running.value;
  const createCheck = checkCreateIsNeeded(agent, settings, options);
  if (!createCheck.ok) {
    await agent.stop();
    return createCheck;
  }
  await steps.catchUp?.(running.value, options);
  if (options.signal?.aborted) {
    await agent.stop();
    return refuseAborted();
  }
  // Ignore a failure, because allocation needs no operator role. `invite` and `remove` try again, and report errors.
  becomeOperator(agent, membership);
  warnOfRewrittenName(settings);
  return running;
}

async function start(
  settings: Settings,
  options: IpamOptions,
  steps: OpenSteps,
): Promise<Result<RunningMember>> {
  const { list, agent, role, invitation } = settings;
  const isNew = checkStateDirUnused(agent.stateDir).ok;
  const serverCheck = isNew ? await checkCanServe(settings) : ok(undefined);
  if (!serverCheck.ok) return serverCheck;
  if (list !== undefined) {
    // This module loads the network code, which a static import would add to the start of every program.
    const { openListedReplica } = await import('./replicas/open.ts');
    return openListedReplica(settings, list, options, await steps.listSteps());
  }
  return isNew ? startNewMember(settings, options) : runMember(agent, role, invitation);
}

async function startNewMember(
  settings: Settings,
  options: IpamOptions,
): Promise<Result<RunningMember>> {
  const { invitation, role, agent: agentOptions } = settings;
  const initialized = await joinOrFoundCluster(
    { ...withMultiaddrs(options), stateDir: agentOptions.stateDir },
    settings,
  );
  if (!initialized.ok) return initialized;
  const started = await runMember(agentOptions, { ...role, ...initialized.value }, invitation);
  await initialized.value.release?.();
  // A peer of `openRanges` has no vote to wait for.
  if (!started.ok || role.kind === 'peer') return started;
  const { agent } = started.value;
  const ready = await waitUntilVoting(agent, options.signal);
  if (!ready.ok) {
    await agent.stop();
    return ready;
  }
  await waitForGuardians(agent, options.signal);
  if (options.name) warnOfDuplicateName(started.value, nodeName(options.name));
  return started;
}

async function waitUntilVoting(
  agent: Agent,
  signal: AbortSignal | undefined,
): Promise<Result<void>> {
  const timeout = AbortSignal.timeout(firstStartTimeoutMs);
  const ready = await agent.untilReady({ signal: AbortSignal.any([timeout, signal ?? timeout]) });
  if (ready.ok || !timeout.aborted) return ready;
  return refuse(
    'not-ready',
    'This replica has joined, but has not reached a quorum. Check that the other replicas run and can connect to its `listen` or `advertise` address, then open it again.',
  );
}

/** Refuses a `create` that was left in a deployment, while the volume still shows that. With `join`, it never founds. */
function checkCreateIsNeeded(
  agent: Agent,
  { role: { kind } }: Settings,
  { create, join }: IpamOptions,
): Result<void> {
  const hasOthers = agent
    .members()
    .some(({ member, isGone }) => member !== agent.member && !isGone);
  if (!create || join || !hasOthers) return ok(undefined);
  return refuse(
    'bad-option',
    `Remove \`create\`: the cluster of this ${kind} has other members. If this volume were lost, \`create\` would found a second cluster, which would allocate the same addresses.`,
  );
}

/** Refuses a first start with a name that the others would see changed, because two such names can become one. */
function checkNewName({ agent: { name, stateDir }, role: { kind } }: Settings): Result<void> {
  if (!name || nodeName(name) === name || !checkStateDirUnused(stateDir).ok) return ok(undefined);
  return refuse(
    'bad-option',
    `\`name\` is ${JSON.stringify(name)}, but the others would know this ${kind} as "${nodeName(name)}". ${nameAdvice}`,
  );
}

/** A member that an earlier release started with such a name must still open. */
function warnOfRewrittenName({ agent: { name, log }, role: { kind } }: Settings): void {
  if (!name || nodeName(name) === name) return;
  warnProgram(
    log,
    'HEDGEROW_NAME',
    `${openFunctions[kind]}: the others know this ${kind} as "${nodeName(name)}", not as ${JSON.stringify(name)}, and remove() does not find it by the latter. ${nameAdvice}`,
  );
}

/**
 * Warns if another member has this replica's name. A replica that lost its disk joins as a new member, and the old
 * one stays a member although it loses its vote.
 */
function warnOfDuplicateName({ agent, log }: RunningMember, ownName: string): void {
  for (const { member, name, isGone } of agent.members()) {
    if (name !== ownName || isGone || member === agent.member) continue;
    warnProgram(
      log,
      'HEDGEROW_NAME',
      `openIpam: another replica is also named "${name}". If this one replaces it, call remove('${member}'). Until then, it is reported as unreachable, and no other replica can leave.`,
    );
  }
}
