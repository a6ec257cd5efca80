/** Checks of the agent: its service, directories, ports, peers, clocks and operators. */

import { riskOf } from '@hedgerow/core/internal/diagnostics';
import type { Status } from '../../contract/status.ts';
import {
  isFullNetwork,
  isHeldWithin,
  isRemoved,
  poolsWithoutAddress,
  servesContainers,
} from '../../member/wording/conditions.ts';
import { absentEphemeralMembers, noticesOf } from '../../member/wording/notices.ts';
import { enableAgentCommand } from '../../runtimes/doctor/services.ts';
import { plural, roundedDurationText } from '../../support/text.ts';
import { checkConnections } from './connections.ts';
import type { AgentFacts, DirectoryFacts, Facts } from './facts.ts';
import { type Finding, okFinding, skippedFinding, toFinding } from './findings.ts';
import { agentFault } from './messages.ts';

/** `doctor` reports a disk with fewer free bytes than this, because a busy node would fill it within hours. */
const minFreeBytes = 100 * 1024 * 1024;
const minFreeInodes = 10_000;
/** A small file system, such as /run on a host with 1 GB, needs only this share of its size free. */
const minFreeShare = 0.1;

/** The tolerated clock difference. Tokens last minutes or longer, and expire by the sponsor's clock. */
const maxSkewMs = 30_000;

/** Waiting codes that other checks report. */
const codesCheckedElsewhere: ReadonlySet<string> = new Set([
  'connection',
  'route',
  'route-refused',
  'forwarding',
  'run-directory',
]);

/** Checks that the agent answers and allocates, and reports its alarms and waiting entries. */
export function checkAgent(facts: Facts): readonly Finding[] {
  const { agent, run, version } = facts;
  const status =
    agent.status && withoutNetworkEffects(withoutQuarantineEffects(agent.status), facts);
  if (agent.removal !== undefined) return [toFinding('problem', agent.removal)];
  if (status === undefined) {
    const downDetails = { hasRunDirectory: run.exists, canAllocate: agent.canAllocate === true };
    if (agent.startCommand !== undefined) {
      const command = enableAgentCommand(facts) ?? agent.startCommand;
      return [agentFault('agent-down', 'stopped', { command, ...downDetails })];
    }
    const detail = agent.problem ?? 'The agent is not responding.';
    if (agent.isLibrary) return [agentFault('agent-down', 'library', { detail })];
    return [agentFault('agent-down', 'no-answer', { detail, ...downDetails })];
  }
  if (isRemoved(status)) return removalFindings(status);
  const isIsolatedHost = status.state === 'isolated' && servesContainers(status);
  const slowNotices = noticesOf(status).host.filter(({ code }) => code === 'slow');
  const faults = [
    ...allocationFaults(status, agent),
    ...(isIsolatedHost ? [agentFault('peer', 'isolated', {})] : []),
    ...unreachableSpaceFaults(status, agent),
    ...status.alarms.map((alarm) => toFinding('problem', alarm)),
    ...status.waiting
      .filter(({ code }) => !codesCheckedElsewhere.has(code))
      .map((each) => waitingFinding(each, status, facts)),
    ...slowNotices.map((each) => toFinding('warning', each)),
  ];
  if (status.version !== version) {
    faults.push(agentFault('version', 'agent', { version: status.version, ownVersion: version }));
  }
  const healthyFinding = okFinding(
    `${status.name} is ${status.state}, up ${roundedDurationText(status.upMs)}`,
  );
  const disabledPoolFindings = status.pools
    .filter((pool) => pool.disabled === true)
    .map(({ name }) => agentFault('pool-disabled', 'disabled', { pool: name }));
  return [...(faults.length > 0 ? faults : [healthyFinding]), ...disabledPoolFindings];
}

/** A quarantined node lacks addresses because of its alarm, so advice on the pool's free space would mislead. */
function withoutQuarantineEffects(status: Status): Status {
  if (status.state !== 'quarantined' || status.alarms.length === 0) return status;
  return { ...status, waiting: status.waiting.filter(({ code }) => code !== 'space') };
}

/** Omits what follows from a full network or one without the driver. The finding that names the network has the remedy. */
function withoutNetworkEffects(status: Status, { packets = [], driverless = [] }: Facts): Status {
  const poolsOfFullNetworks = packets.flatMap(({ fullIn = [] }) => fullIn);
  const driverlessSubnets = driverless.map(({ subnet }) => subnet);
  const waiting = status.waiting
    .filter((each) => !(isFullNetwork(each) && poolsOfFullNetworks.includes(each.pool ?? '')))
    .filter((each) => !isHeldWithin(each, driverlessSubnets));
  return { ...status, waiting };
}

/** The alarms that follow from a removal, and end when the host joins again. */
const alarmsCausedByRemoval: ReadonlySet<string> = new Set(['strays', 'isolated', 'abstains']);

/** On a forgotten or revoked host, the alarm has the only remedy. What the agent waits for never arrives. */
function removalFindings({ alarms }: Status): readonly Finding[] {
  return alarms
    .filter(({ code }) => !alarmsCausedByRemoval.has(code))
    .map((alarm) => toFinding('problem', alarm));
}

/**
 * Turns a waiting entry of the status into a finding. `doctor` does not print the entry's recovery steps, so the
 * finding warns of a risky command only if the message itself names that command.
 */
function waitingFinding(
  { risk: _, ...entry }: Status['waiting'][number],
  status: Status,
  { packets = [] }: Facts,
): Finding {
  const risk = riskOf('waiting', entry);
  const refusesNames = entry.code === 'names' && entry.cause !== 'leaving';
  // `allocationFaults` has the problem if the whole pool lacks addresses. The entry outlasts a repair by some seconds,
  // so it is only a warning if the packet probe has just got an address.
  const explainedPools = [
    ...poolsWithoutAddress(status.waiting, status),
    ...packets.flatMap(({ attachedIn = [] }) => attachedIn),
  ];
  const stopsOneNetwork = isFullNetwork(entry) && !explainedPools.includes(entry.pool ?? '');
  const label = entry.code === 'space' && entry.pool ? `pool ${entry.pool}` : 'waiting';
  return toFinding(refusesNames || stopsOneNetwork ? 'problem' : 'warning', {
    ...entry,
    message: `${label}: ${entry.message}`,
    ...(risk && { risk }),
  });
}

/** Checks the owner, mode and free space of the state and run directories. */
export function checkDirectories({
  agent: { status },
  config,
  state,
  run,
  isUpUnfinished,
}: Facts): readonly Finding[] {
  const creators = { state: '"hedgerow up"', run: 'the agent' };
  return [
    ...(isUpUnfinished ? [agentFault('up-unfinished', 'interrupted', {})] : []),
    ...(status !== undefined && !state.exists
      ? [skippedFinding(`the agent's state directory is not ${config.state}: name it with --state`)]
      : checkDirectory('state directory', config.state, state, creators.state)),
    ...checkDirectory('run directory', config.run, run, creators.run),
  ];
}

function checkDirectory(
  what: string,
  path: string,
  { exists, problem: directoryProblem, disk }: DirectoryFacts,
  creator: string,
): readonly Finding[] {
  if (directoryProblem !== undefined)
    return [agentFault('directory', 'unusable', { detail: directoryProblem })];
  if (!exists)
    return [skippedFinding(`the ${what} ${path} does not exist yet: ${creator} will create it`)];
  const { freeBytes = minFreeBytes, freeFiles = minFreeInodes } = disk ?? {};
  const { totalBytes = Infinity, totalFiles = Infinity } = disk ?? {};
  const lacksBytes = freeBytes < Math.min(minFreeBytes, minFreeShare * totalBytes);
  const lacksFiles = freeFiles < Math.min(minFreeInodes, minFreeShare * totalFiles);
  if (!lacksBytes && !lacksFiles) return [okFinding(`${what} ${path}`)];
  const freeText = lacksFiles ? `${freeFiles} files` : `${freeBytes >> 20} MiB`;
  const cause = freeBytes === 0 || freeFiles === 0 ? 'full' : 'nearly-full';
  return [agentFault('directory', cause, { what, path, left: freeText })];
}

/** Checks that a running agent listens on its ports, and that they are free otherwise. An address that this host lacks comes first. */
export function checkPorts({ ports, agent, foreignListen = [] }: Facts): readonly Finding[] {
  if (foreignListen.length > 0)
    return foreignListen.map((address) => agentFault('port', 'foreign', { address }));
  return ports.map(({ address, answers, lacksIpv6 }) => {
    if (lacksIpv6) return skippedFinding(`${address} is untested, because IPv6 is off on lo`);
    if (agent.status !== undefined) {
      return answers
        ? okFinding(`the agent listens on ${address}`)
        : agentFault('port', 'closed', { address });
    }
    if (!answers) return okFinding(`${address} is free for the agent`);
    return agentFault('port', 'in-use', { address });
  });
}

/** Checks the connections to the other members. */
export function checkPeers(facts: Facts): readonly Finding[] {
  const findings = checkUnconnectedPeers(facts);
  const faults = checkConnections(facts);
  if (faults.length === 0) return findings;
  return [...findings.filter(({ level }) => level !== 'ok'), ...faults];
}

/** Reports members that are not connected. A connection in either direction is enough. */
function checkUnconnectedPeers({ agent, dialAttempts }: Facts): readonly Finding[] {
  const others = agent.nodes?.filter(({ state }) => state !== 'here') ?? [];
  const ephemeral = agent.status && absentEphemeralMembers(agent.status);
  if (agent.status === undefined && dialAttempts.length === 0) {
    return [skippedFinding('the addresses of other hosts are known only while the agent runs')];
  }
  if (dialAttempts.length === 0) {
    const silent = others.filter(
      ({ state, member }) => state === 'silent' && !ephemeral?.has(member),
    );
    const detail = 'it announces no address';
    if (silent.length > 0)
      return silent.map(({ name, member }) =>
        agentFault('peer', 'unreachable', { target: name || member, detail }),
      );
    if (ephemeral?.size) return [okFinding('all lasting hosts are connected')];
    return [
      okFinding(others.length === 0 ? 'no other host is known' : 'all other hosts are connected'),
    ];
  }
  return dialAttempts.map(({ name, address, problem: why }) => {
    const target = name === '' ? address : `${name} at ${address}`;
    const port = Number(address.split(':').at(-1));
    if (why !== undefined) return agentFault('peer', 'unreachable', { target, detail: why, port });
    if (agent.status === undefined) return okFinding(`${target} answers`);
    return agentFault('peer', 'not-connected', { target, detail: lastDialError(agent, name) });
  });
}

/** Why the agent's last dial of the member with this name failed. */
function lastDialError({ status, nodes = [] }: Facts['agent'], name: string): string | undefined {
  const members = nodes.filter((node) => node.name === name).map(({ member }) => member);
  const failed = status?.waiting.find(
    ({ code, args }) => code === 'connection' && members.includes(String(args?.['target'])),
  );
  return failed?.message;
}

/** Compares the members' clocks, which decide when tokens expire. */
export function checkClocks({ agent }: Facts): readonly Finding[] {
  const reportingNodes = agent.nodes?.filter(({ state, told }) => state !== 'here' && told) ?? [];
  if (reportingNodes.length === 0) return [skippedFinding('no other host has reported its time')];
  const skewed = reportingNodes.filter(({ told }) => Math.abs(told?.clockAheadMs ?? 0) > maxSkewMs);
  if (skewed.length === 0)
    return [
      okFinding(`the clock agrees with that of ${plural(reportingNodes.length, 'other host')}`),
    ];
  const offsets = skewed.map(({ name, told }) => {
    const clockAheadMs = told?.clockAheadMs ?? 0;
    return `${name} is ${roundedDurationText(Math.abs(clockAheadMs))} ${clockAheadMs > 0 ? 'ahead' : 'behind'}`;
  });
  // The majority decides which clock is wrong. This node's own clock counts too, so two hosts always tie.
  const agreeingClockCount = reportingNodes.length - skewed.length + 1;
  if (skewed.length === agreeingClockCount) return [agentFault('clock', 'undecided', { offsets })];
  return [agentFault('clock', 'skewed', { offsets, isOwn: skewed.length > agreeingClockCount })];
}

/** Waiting codes under which a node opens no block. */
const noNewBlockWaitCodes: ReadonlySet<string> = new Set(['start', 'quorum', 'storage', 'leaving']);

/** Why new containers get no address. Empty if they do. */
function allocationFaults(status: Status, { unconfirmed }: AgentFacts): readonly Finding[] {
  const { hasOpenBlock, waiting } = status;
  const hasPlan = status.recovery !== undefined;
  if (unconfirmed === true) return [agentFault('no-allocation', 'unconfirmed', { hasPlan })];
  const args = { hasPlan, ...(!servesContainers(status) && { hasNoContainers: true }) };
  if (hasOpenBlock === false && waiting.some(({ code }) => noNewBlockWaitCodes.has(code)))
    return [agentFault('no-allocation', 'no-block', args)];
  return poolsWithoutAddress(waiting, status).map((pool) =>
    agentFault('no-allocation', 'no-address', { pool, ...args }),
  );
}

/** Reports the space that is still owned by members that the recovery plan says to forget. */
function unreachableSpaceFaults(
  { recovery = [] }: Status,
  { nodes = [] }: AgentFacts,
): readonly Finding[] {
  const membersToForget = new Set(
    recovery.flatMap(({ action, members }) =>
      action === 'forget' || action === 'force-forget' ? members : [],
    ),
  );
  const holders = nodes.filter(
    ({ member, owned }) => membersToForget.has(member) && owned.length > 0,
  );
  const byPool = new Map<string, number>();
  for (const { pool, addresses } of holders.flatMap(({ owned }) => owned))
    byPool.set(pool, (byPool.get(pool) ?? 0) + addresses);
  if (byPool.size === 0) return [];
  const pools = Object.fromEntries(byPool);
  return [agentFault('space-unreachable', 'held', { count: holders.length, pools, hasPlan: true })];
}

/** Checks whether membership depends on one node or one key. */
export function checkOperators({ agent: { status } }: Facts): readonly Finding[] {
  if (status === undefined) return [];
  const { membership } = noticesOf(status);
  if (membership.length > 0)
    return membership.map((each) => toFinding(each.severity === 'info' ? 'ok' : 'warning', each));
  if (status.peers.length === 0) return [];
  return [okFinding('membership depends on no single host or key')];
}
