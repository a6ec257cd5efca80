/** What the manager knows about members and Nodes at one moment. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/crypto';
import { callAgent } from '../../api/index.ts';
import type { MemberReport } from '../../contract/members.ts';
import type { Nodes } from '../kubernetes/index.ts';
import { answeringIn, deletedIn, type Observation, type Roster, updateRoster } from './roster.ts';

/** An observation, and what follows from it. */
export interface View extends Observation {
  readonly roster: Roster;
  readonly deleted: ReadonlySet<MemberId>;
}

/** A running member reconnects within 30 s. Until this much silence, the manager does not count on its absence. */
const settleMs = 35_000;

/** Asks the agent about the members, and compares them with the Nodes. Codes: `other-nodes`, and those of the agent. */
export async function readView(
  runDir: string,
  nodes: Nodes,
  stored: Roster | undefined,
): Promise<Result<View>> {
  const status = await callAgent(runDir, 'GET /v1/status');
  if (!status.ok) return status;
  const members = await callAgent(runDir, 'GET /v1/members');
  if (!members.ok) return members;
  if (!nodes.has(status.value.name))
    return refuse('other-nodes', `no Node has this agent's name, ${status.value.name}`);
  const seen = { status: status.value, members: members.value, nodes: new Map(nodes) };
  const roster = updateRoster(stored, seen);
  return ok({ ...seen, roster, deleted: deletedIn(roster, seen) });
}

/** The members, also departed ones, that have had time to reconnect and have not. */
export function silentIn({ status, members }: Observation): ReadonlySet<MemberId> {
  const answering = answeringIn(status);
  const lastHeard = new Map(status.peers.map((peer) => [peer.member, peer.lastHeardMs]));
  const isSilent = (member: MemberId): boolean =>
    !answering.has(member) && (lastHeard.get(member) ?? status.upMs) >= settleMs;
  return new Set(members.map(({ member }) => member).filter(isSilent));
}

/** The member's guardians among `lost`, if the others are no quorum. Otherwise none. */
export function missedGuardians(
  { guardians, isGone }: MemberReport,
  lost: ReadonlySet<MemberId>,
): readonly MemberId[] {
  if (guardians === undefined || isGone) return [];
  const missed = guardians.members.filter((guardian) => lost.has(guardian));
  return guardians.members.length - missed.length < guardians.quorum ? missed : [];
}

/** The members that one force-forget must name, if a plain `forget` cannot remove `lost` or restore every quorum. Otherwise none. */
export function membersToForce(
  { status, members }: Observation,
  lost: ReadonlySet<MemberId>,
): readonly MemberId[] {
  const current = members.filter(({ isGone, name }) => !isGone && name !== '');
  const absent = current.filter(({ member }) => lost.has(member));
  const causes = [
    ...current.flatMap((each) => missedGuardians(each, lost)),
    ...absent.filter(({ guardians }) => guardians === undefined).map(({ member }) => member),
    ...(status.recovery?.find(({ action }) => action === 'force-forget')?.members ?? []),
  ];
  if (causes.length === 0) return [];
  return [...new Set([...absent.map(({ member }) => member), ...causes])].sort();
}
