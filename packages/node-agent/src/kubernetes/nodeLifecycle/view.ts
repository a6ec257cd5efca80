/** What the manager knows about members and Nodes at one moment. */

import { ok, type Result, refuse } from '@hedgerow/core';
import { minSilenceMs } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { callAgent } from '../../api/index.ts';
import type { RemovalReport } from '../../contract/departures.ts';
import type { Nodes } from '../client/index.ts';
import {
  type ClusterObservation,
  deletedMembers,
  type Roster,
  reachableMembers,
  updateRoster,
} from './roster.ts';
import { findUnknownMembers } from './unknownMembers.ts';

/** An observation, and what follows from it. */
export interface ManagerView extends ClusterObservation {
  readonly roster: Roster;
  readonly deleted: ReadonlySet<MemberId>;
}

/** Asks the agent about the members, and compares them with the Nodes. Codes: `other-nodes`, and those of the agent. */
export async function readManagerView(
  runDir: string,
  nodes: Nodes,
  stored: Roster | undefined,
): Promise<Result<ManagerView>> {
  const status = await callAgent(runDir, 'GET /v1/status');
  if (!status.ok) return status;
  const members = await callAgent(runDir, 'GET /v1/members');
  if (!members.ok) return members;
  if (!nodes.has(status.value.name))
    return refuse('other-nodes', `no Node has this agent's name, ${status.value.name}`);
  const snapshot = { status: status.value, members: members.value, nodes: new Map(nodes) };
  const unknown = await findUnknownMembers(runDir, stored, snapshot);
  if (!unknown.ok) return unknown;
  const observation = { ...snapshot, unknown: unknown.value };
  const roster = updateRoster(stored, observation);
  return ok({ ...observation, roster, deleted: deletedMembers(roster, observation) });
}

/** The lists of the drain order. A Node's marks apply only to the members that the roster has for it. */
export function drainOrderOf(
  view: ManagerView,
  leavingOutsiders: ReadonlySet<MemberId>,
): Record<'draining' | 'cordoned' | 'deleted', readonly MemberId[]> {
  const recorded = new Set(view.roster.bindings.map(({ member }) => member));
  const draining: MemberId[] = [];
  const cordoned: MemberId[] = [];
  const deleted: MemberId[] = [];
  for (const { member, name, isGone } of view.members) {
    if (isGone) continue;
    const node = recorded.has(member) ? view.nodes.get(name) : undefined;
    if (view.deleted.has(member) || leavingOutsiders.has(member)) deleted.push(member);
    else if (node?.isDraining) draining.push(member);
    if (node?.isCordoned) cordoned.push(member);
  }
  return { draining, cordoned, deleted };
}

/** The members, also departed ones, that have had time to reconnect and have not. */
export function silentMembers({ status, members }: ClusterObservation): ReadonlySet<MemberId> {
  const reachable = reachableMembers(status);
  const lastContactMs = new Map(status.peers.map((peer) => [peer.member, peer.lastHeardMs]));
  const isSilent = (member: MemberId): boolean =>
    !reachable.has(member) && (lastContactMs.get(member) ?? status.upMs) >= minSilenceMs;
  return new Set(members.map(({ member }) => member).filter(isSilent));
}

/** Asks the agent how to remove these members. Codes: those of the agent. */
export async function readRemovalPlan(
  runDir: string,
  lost: ReadonlySet<MemberId>,
): Promise<Result<RemovalReport>> {
  if (lost.size === 0) return ok({ steps: [], withoutQuorum: [], unknown: [] });
  return callAgent(runDir, 'POST /v1/forget/plan', { lost: [...lost] });
}
