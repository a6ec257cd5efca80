/** Starts the agent of a replica whose state directory has a member. */

import { must, ok, type Result, refuse } from '@hedgerow/core';
import { decodeGenesis } from '@hedgerow/core/membership';
import { withLibraryMarker } from '../agent/runtime/audience.ts';
import { readMembershipEnd } from '../agent/runtime/memberEnd.ts';
import { isOpenedByOpenRanges } from '../agent/runtime/ownRanges.ts';
import type { Agent, AgentOptions } from '../contract/agent.ts';
import { openState } from '../store/index.ts';
import { detach } from '../support/bugs.ts';
import { nextTurn } from '../support/turns.ts';
import { createAgent } from './createAgent.ts';
import { refusePeerRemoved, refuseRemoved } from './errors.ts';
import type { Invitation, Membership } from './invitation.ts';
import { libraryWordingFor } from './terms.ts';

/** A replica whose agent has started. */
export interface RunningMember {
  readonly agent: Agent;
  readonly membership: Membership;
}

/** Starts the agent. Codes: `left`, `cannot-join`, and those of `createAgent`. */
export async function startMember(
  options: AgentOptions,
  invitation?: Invitation,
): Promise<Result<RunningMember>> {
  await nextTurn();
  const membership = loadMembership(options, invitation);
  if (!membership.ok) return membership;
  await nextTurn();
  const started = await createAgent(withLibraryMarker(options));
  if (!started.ok) return started;
  started.value.on('failed', (error) => warnOfFailure(options, error));
  if (invitation !== undefined) detach(started.value.reconnect(invitation.token));
  return ok({ agent: started.value, membership: membership.value });
}

function warnOfFailure(options: AgentOptions, { stack = '' }: Error): void {
  const { openFunction, noun } = libraryWordingFor(options);
  process.emitWarning(
    `${openFunction}: this ${noun} stopped after an internal failure. Call close(), and open it again. Please report this.`,
    { code: 'HEDGEROW_FAILED', detail: stack },
  );
}

/** Reads the genesis, and refuses a removed replica or an invitation to another cluster. */
function loadMembership(
  options: AgentOptions,
  invitation: Invitation | undefined,
): Result<Membership> {
  const { stateDir } = options;
  const state = openState(stateDir);
  if (!state.ok) return state;
  const { genesis, network } = state.value.store.identity;
  const departure = readMembershipEnd(state.value);
  state.value.store.close();
  if (!departure.ok) return departure;
  if (departure.value !== undefined)
    return isOpenedByOpenRanges(options) ? refusePeerRemoved() : refuseRemoved();
  if (invitation !== undefined && invitation.network !== network)
    return refuse(
      'cannot-join',
      `The ${libraryWordingFor(options).noun} in ${stateDir} belongs to another cluster than the invitation. To reopen it, omit \`join\`. To join, use an empty \`stateDir\`.`,
    );
  // Refuse before the agent starts, because it would become a voter that the replicas need.
  if (
    isOpenedByOpenRanges(options) &&
    must(decodeGenesis(genesis)).pools.every(({ durable }) => durable)
  )
    return refuse(
      'cannot-join',
      `${stateDir} belongs to a cluster of openIpam, whose pools have no ranges. Found a cluster with \`create\` in another \`stateDir\`.`,
    );
  return ok({ stateDir, genesis, peers: options.peers ?? [] });
}
