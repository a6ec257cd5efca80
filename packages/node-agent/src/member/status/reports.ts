/** The status, read from the parts of a running agent. Changes nothing. */

import {
  alarmsOf,
  guardiansOf,
  knownDurableCount,
  phaseOf,
  turnedAway,
  type Waiting,
  waitingForHoldDowns,
  waitingOf,
} from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import {
  adviceFor,
  shellSafeName,
  type WaitingArguments,
  waiting,
} from '@hedgerow/core/internal/diagnostics';
import type {
  Counts,
  GuardianStatus,
  PeerStatus,
  Status,
  StatusAdvice,
} from '../../contract/status.ts';
import { shortId } from '../../support/text.ts';
import { version } from '../../support/version.ts';
import { listenAddresses } from '../runtime/network.ts';
import { otherClusterAlarms } from '../runtime/otherClusters.ts';
import type { Parts } from '../runtime/parts.ts';
import { machinePools } from '../runtime/poolKinds.ts';
import { voteOf } from '../vote.ts';
import { drainStatus } from './drains.ts';
import { withoutEphemeralDials } from './ephemeral.ts';
import { noticeFields } from './notices.ts';
import { isDepartedWithPins, offlineStatus, pinStatus, waitingForOffline } from './offline.ts';
import { isUnconnectedByDesign, msSinceContact, namedMember } from './peers.ts';
import { poolStatus } from './poolStatus.ts';
import { commandLineName } from './recovery.ts';
import { emptyIfClone, markAsConnecting, summarizeSimilar, waitingForDials } from './waiting.ts';
import { outsideZoneField } from './zones.ts';

/** The parts that the status is read from. */
export type StatusSources = Pick<
  Parts,
  | 'blocks'
  | 'failedChecks'
  | 'env'
  | 'features'
  | 'audience'
  | 'genesis'
  | 'name'
  | 'options'
  | 'shell'
  | 'startedMs'
  | 'state'
  | 'tasks'
  | 'transport'
>;

/** The alarms of all subsystems, each with its advice. Duplicate addresses come first. */
function collectAlarms(
  parts: StatusSources,
  dials: ReturnType<Parts['transport']['dials']>,
): Status['alarms'] {
  return [
    ...alarmsOf(parts.shell.state),
    ...parts.tasks.effects.alarms(),
    ...otherClusterAlarms(dials),
    ...parts.features.flatMap((feature) => feature.alarms?.() ?? []),
    ...parts.tasks.duplicates.alarms(),
  ]
    .sort((a, b) => Number(b.code === 'duplicate') - Number(a.code === 'duplicate'))
    .map(({ member, countsLive, ...each }) => withAdvice(parts, 'alarm', each));
}

/** What `hedgerow status` shows. If `onlyPeers` is given, it lists only those peers. */
export function statusOf(parts: StatusSources, onlyPeers?: ReadonlySet<MemberId>): Status {
  const { shell, env, genesis, state, name } = parts;
  const node = shell.state;
  const others = env.replica.present.size - (env.replica.present.has(node.member) ? 1 : 0);
  const dials = parts.transport.dials();
  const waitingEntries = [
    ...waitingForOffline(parts),
    ...waitingOf(node, env).map((each) =>
      markAsConnecting(dials, withAllocationState(parts, each)),
    ),
    ...voteOf(parts).waiting(),
    ...waitingForHoldDowns(node),
    ...waitingForDials(withoutEphemeralDials(parts, dials), isLastMember(parts)),
    ...parts.features.flatMap((feature) => feature.waiting?.() ?? []),
    ...parts.failedChecks.values(),
  ];
  const status: Status = {
    member: node.member,
    name,
    cluster: genesis.cluster,
    network: state.store.identity.network,
    zone: parts.options.zone ?? '',
    ...(env.replica.admissions.isEphemeral(node.member) && { ephemeral: true }),
    version,
    upMs: Math.round(performance.now() - parts.startedMs),
    listen: listenAddresses(parts.options),
    routes: parts.options.routes ?? 'none',
    state: phaseOf(node, others + 1),
    pools: parts.blocks.pools().map((pool) => ({
      ...poolStatus(parts, pool),
      ...outsideZoneField(parts, pool),
    })),
    guardians: guardianStatus(parts),
    peers: peersOf(parts, onlyPeers),
    waiting: summarizeSimilar(emptyIfClone(node, waitingEntries)).map((each) =>
      withAdvice(
        parts,
        'waiting',
        parts.features.reduce((entry, feature) => feature.extendWaiting?.(entry) ?? entry, each),
      ),
    ),
    alarms: collectAlarms(parts, dials),
    ...noticeFields(parts, onlyPeers === undefined, waitingEntries),
    ...offlineStatus(parts),
    ...pinStatus(parts),
    ...(onlyPeers === undefined && drainStatus(parts)),
    ...(parts.blocks.hasExpired() && { areBlocksExpired: true }),
  };
  return parts.features.reduce((each, feature) => feature.extendStatus?.(each) ?? each, status);
}

/**
 * Corrects the waiting entry `quorum` if no pool serves containers, or plugins have already stopped allocating. Only
 * the block user knows when an earlier start last confirmed the blocks, so the reducer cannot tell.
 */
function withAllocationState(parts: StatusSources, entry: Waiting): Waiting {
  if (entry.code !== 'quorum' || entry.cause !== 'unreachable') return entry;
  const args = entry.args as WaitingArguments['quorum']['unreachable'];
  if (machinePools(parts).length === 0)
    return waiting('quorum', 'unreachable', { ...args, allocation: 'no-containers' });
  if (args.allocation !== 'expires' || !parts.blocks.hasExpired()) return entry;
  return waiting('quorum', 'unreachable', { ...args, allocation: 'expired' });
}

/** Replaces the member ids in the message with names, and adds the advice from the catalogue of diagnostics. */
function withAdvice<Entry extends Waiting>(
  parts: StatusSources,
  kind: 'alarm' | 'waiting',
  entry: Entry,
): Entry & StatusAdvice {
  const { message, ...advice } = parts.audience.explain(kind, entry);
  return {
    ...entry,
    ...adviceFor(kind, entry.code, entry.cause),
    ...advice,
    message: withMemberNames(parts, message),
  };
}

function guardianStatus({ shell, env }: StatusSources): GuardianStatus {
  const { epoch, members, quorum, reachable } = guardiansOf(shell.state);
  const { member: self, peers } = shell.state;
  const connections = members.map((member) => ({
    ...namedMember(env, member),
    connected: member === self || peers.get(member)?.connected === true,
  }));
  return { epoch, members, quorum, reachable, connections };
}

/** The other members. Departed ones are listed only while they are in contact, because an operator must stop them. */
function peersOf(parts: StatusSources, onlyPeers?: ReadonlySet<MemberId>): readonly PeerStatus[] {
  const { shell, env } = parts;
  const { members, present, registers, admissions } = env.replica;
  const { member: self, peers } = shell.state;
  const rejectedPeers = new Set(turnedAway({ state: shell.state, env }));
  const wanted = onlyPeers ?? new Set([...present.keys(), ...peers.keys(), ...rejectedPeers]);
  const known = [...wanted].filter(
    (each) => each !== self && (members.has(each) || peers.has(each)),
  );
  return known.sort().flatMap((member) => {
    const { connected = false } = peers.get(member) ?? {};
    const isDeparted = registers.isGone(member);
    // List a departed member only if it is connected or tries to connect. A member that was revoked and then forgotten
    // cannot connect, but its attempts show that it still runs.
    if (isDeparted && !connected && !rejectedPeers.has(member)) return [];
    const name = members.get(member)?.name ?? '';
    const lastHeardMs = msSinceContact(parts, member);
    const isUnconnected = !connected && isUnconnectedByDesign(parts, member);
    const revoked = !isDeparted && admissions.isRevoked(member);
    const durable = knownDurableCount(parts.shell.state, parts.env, member);
    const flags = {
      ...(durable > 0 && { durable }),
      ...(isDeparted ? { gone: isDeparted } : {}),
      ...(isUnconnected ? { apart: isUnconnected } : {}),
      ...(admissions.isEphemeral(member) && { ephemeral: true as const }),
      ...(revoked ? { revoked } : {}),
    };
    const peer = { member, name, connected, lastHeardMs, ...flags };
    const forgetInMs = parts.tasks.forgetting.forgetInMs?.(peer);
    return [forgetInMs === undefined ? peer : { ...peer, forgetInMs }];
  });
}

/** Matches any member id, known or not. */
const memberIdPattern = /^12D3KooW\w{44}$/;

/**
 * Replaces the member ids in a message with names. An id without a name is shortened, and one whose name is unsafe in a
 * command stays whole. Also applies `reword`, which spells options as the agent's user knows them.
 */
export function withMemberNames(
  { env, options }: Pick<Parts, 'env' | 'options'>,
  message: string,
): string {
  const rewordedMessage = options.reword?.(message) ?? message;
  // Leave ids after `/p2p/` unchanged, because a multiaddr can be dialled only with the whole id.
  return rewordedMessage.replace(/(?<!\/p2p\/)\b\w+/g, (word) => {
    const name = env.replica.members.get(word)?.name;
    // Keep the whole id in a command if the member's name is also its successor's, or no longer known.
    const isInCommand = [`hedgerow forget ${word}`, `remove('${word}')`].some((text) =>
      rewordedMessage.includes(text),
    );
    if (isInCommand || isDepartedWithPins(env, word))
      return commandLineName(env.replica.members, word);
    if (name) return shellSafeName(name, word);
    return memberIdPattern.test(word) ? shortId(word) : word;
  });
}

/** This node's counters of register writes, messages and bytes. */
export function countsOf({ tasks, transport }: Pick<Parts, 'tasks' | 'transport'>): Counts {
  const stats = transport.stats();
  return {
    registerWrites: tasks.effects.registerWrites(),
    messages: { sent: stats.sent + stats.published, received: stats.received + stats.gossiped },
    bytes: { sent: stats.bytesSent, received: stats.bytesReceived },
  };
}

/** True if this node is the last member of a cluster that once had others. */
function isLastMember({ env: { replica }, shell }: StatusSources): boolean {
  const { members, present, admissions } = replica;
  const self = shell.state.member;
  for (const member of present.keys())
    if (member !== self && admissions.isAdmitted(member)) return false;
  return replica.checkpoint !== undefined || members.size > (members.has(self) ? 1 : 0);
}
