/** Answers the polls of listed replicas. The transport has checked that they have the secret. */
import { existsSync } from 'node:fs';
import type { Result } from '@hedgerow/core';
import type { Agent } from '../../contract/agent.ts';
import { formerStatePath } from '../../member/setup/storedMember.ts';
import { checkStateDirUnused } from '../../member/store/index.ts';
import type { PollService } from '../../member/transport/types.ts';
import { withPublicCode } from '../errors.ts';
import { createInvitation } from '../invitation.ts';
import { lostMajorityAdvice, movedVolumeAdvice, needsAloneOption } from '../quorumAdvice.ts';
import type { RunningMember } from '../runningMember.ts';
import { type Answer, type Offer, questionShape } from './messages.ts';
import type { LocalReplica } from './self.ts';

/** Each invitation is a row in the database, so a replica reuses one for this many milliseconds. */
const invitationReuseMs = 60_000;

/** Creates the service that answers for this replica, before and after its agent starts. */
export function pollService(self: LocalReplica): PollService {
  const { start, entries, notes, keys, options, role } = self;
  const invite = createInviter(self);
  function answer(question: unknown): Answer {
    const { member, entry = '', wantsInvitation, offer } = questionShape.parse(question);
    const { running } = self;
    const ownFields = { start, volume: self.member, entries };
    if (running === undefined) {
      if (offer !== undefined) self.offer = { ...self.offer, ...offer };
      const hasOffer = self.offer !== undefined;
      const isEmpty = hasNeverHeldMember(options.stateDir);
      return { ...ownFields, isEmpty, hasOffer, isReplacement: role.isReplacement === true };
    }
    const { agent } = running;
    if (isLeavingOrRemoved(agent)) return { ...ownFields, isEmpty: false };
    if (entries.includes(entry)) recordEntryHolders(self, agent, [member]);
    const clusterAnswer = {
      network: agent.network,
      member: agent.member,
      isFounding: notes.value.isFounding,
      holders: notes.value.holders,
      isAskerGone: hasDeparted(agent, member),
      ...(wantsInvitation && invite(running)),
    };
    return { ...ownFields, isEmpty: false, cluster: clusterAnswer };
  }
  return { keys, answer };
}

/** Remembers that these members have held an entry, and drops those that have been removed. */
export function recordEntryHolders(
  { notes }: LocalReplica,
  agent: Agent,
  members: readonly string[],
): void {
  const allHolders = new Set([...notes.value.holders, ...members]);
  // After a failed write, the other replicas still remember them.
  notes.update({ holders: [...allHolders].filter((member) => !hasDeparted(agent, member)) });
}

/** True if the agent is leaving, or has learned of its removal. */
export function isLeavingOrRemoved(agent: Agent): boolean {
  return agent.leaving().state !== 'no' || isRemoved(agent);
}

/** True if the agent has learned that it was forgotten or revoked. */
export function isRemoved(agent: Agent): boolean {
  return agent.status().alarms.some(({ code }) => code === 'forgotten' || code === 'revoked');
}

function hasNeverHeldMember(stateDir: string): boolean {
  return checkStateDirUnused(stateDir).ok && !existsSync(formerStatePath(stateDir));
}

function hasDeparted(agent: Agent, member: string): boolean {
  const report = agent.aboutForget(member);
  return report.ok && report.value.isGone;
}

function hasQuorum(agent: Agent, { kind }: LocalReplica['role']): boolean {
  const { guardians, sharedNames } = agent.status();
  if (kind === 'peer') return guardians.reachable >= guardians.quorum;
  return sharedNames?.state === 'serving';
}

/** Creates the function that invites a replica, if the cluster has a quorum. */
export function createInviter({ role }: LocalReplica): (running: RunningMember) => Offer {
  let last: Result<string> | undefined;
  let createdAtMs = 0;
  return ({ agent, membership }) => {
    if (!hasQuorum(agent, role)) {
      const advice = needsAloneOption(agent) ? movedVolumeAdvice : lostMajorityAdvice;
      return { obstacle: `The cluster has no quorum. ${advice}` };
    }
    if (!last?.ok || performance.now() - createdAtMs > invitationReuseMs) {
      last = withPublicCode(createInvitation(agent, membership, { ttlMs: 5 * invitationReuseMs }));
      createdAtMs = performance.now();
    }
    return last.ok ? { invitation: last.value } : { obstacle: last.error.message };
  };
}
