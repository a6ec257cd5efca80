/**
 * Tells the manager's agent about the members that it cannot find by itself, so that it dials them: those whose Node has a new
 * address, and those that joined while its node was off. It removes no member until it knows the latter.
 */
import { isIP } from 'node:net';
import { ok, type Result } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { callAgent } from '../../api/index.ts';
import type { MemberReport } from '../../contract/members.ts';
import type { RosterMember } from '../../contract/tokens.ts';
import {
  type ClusterObservation,
  lacksNodeAddress,
  type Roster,
  unlistedBindings,
} from './roster.ts';

/** More members would not fit into one request. */
const maxMembersPerRequest = 256;

/** Returns the roster's members that still have their Node, and that the agent does not know. Codes: those of the agent. */
export async function findUnknownMembers(
  runDir: string,
  stored: Roster | undefined,
  observation: ClusterObservation,
): Promise<Result<readonly MemberId[]>> {
  // All agents listen on one port.
  const port = /\/tcp\/(\d+)/.exec(observation.status.listen.join())?.[1];
  const unlisted = unlistedBindings(stored, observation).slice(-maxMembersPerRequest);
  const members = [...unlisted, ...shuffled(movedMembers(observation))]
    .slice(0, maxMembersPerRequest)
    .map(({ member, name }): RosterMember => {
      const host = observation.nodes.get(name)?.address;
      return host && port
        ? { member, address: `/ip${isIP(host)}/${host}/tcp/${port}` }
        : { member };
    });
  const unknown = await callAgent(runDir, 'POST /v1/roster', { members });
  // During an upgrade, the agent may lack this route.
  if (!unknown.ok && unknown.error.code === 'not-found')
    return ok(unlisted.map(({ member }) => member));
  return unknown;
}

/** The members that are not connected, and whose Node has an address that they have not announced. */
function movedMembers({ members, nodes }: ClusterObservation): readonly MemberReport[] {
  return members.filter((each) => !each.connected && !each.isGone && lacksNodeAddress(each, nodes));
}

/** The agent dials only a few members at a time, so those that never answer must not always be among them. */
function shuffled<T>(items: readonly T[]): readonly T[] {
  const ranked = items.map((item) => ({ item, rank: Math.random() }));
  return ranked.sort((one, other) => one.rank - other.rank).map(({ item }) => item);
}
