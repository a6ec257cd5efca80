/** Starts the agent of a replica whose state directory has a member. */

import { must, ok, type Result, refuse } from '@hedgerow/core';
import { decodeGenesis } from '@hedgerow/core/internal/membership';
import type { Agent, AgentOptions } from '../contract/agent.ts';
import type { Log } from '../contract/log.ts';
import { readMembershipEnd } from '../member/runtime/memberEnd.ts';
import type { Parts, PortSharing } from '../member/runtime/parts.ts';
import type { OpenedState, Store } from '../member/store/index.ts';
import { detach } from '../support/bugs.ts';
import { nextTurn } from '../support/turns.ts';
import { warnProgram } from '../support/warnProgram.ts';
import { refusePeerRemoved, refuseRemoved } from './errors.ts';
import type { Invitation, Membership } from './invitation.ts';
import type { LibraryRole } from './role.ts';
import { openFunctions } from './terms.ts';

/** A replica whose agent has started. */
export interface RunningMember {
  readonly agent: Agent;
  readonly membership: Membership;
  readonly notes: Pick<Store, 'note' | 'putNotes'>;
  /** The program's logger. */
  readonly log: Log | undefined;
  readonly parts: Parts;
  /** Resolves when the member may have changed. Without it, a call that waits polls. */
  readonly nextChange?: () => Promise<void>;
}

/** Starts the agent. Codes: `left`, `cannot-join`, and those of `createAgent`. */
export async function runMember(
  options: AgentOptions,
  role: LibraryRole & PortSharing,
  invitation?: Invitation,
): Promise<Result<RunningMember>> {
  await nextTurn();
  const { stateDir, peers = [], log } = options;
  // Load the member on demand. It is most of the library's code, so a static import would stall the program longer.
  const [{ startMember }, { programAudience }, features] = await Promise.all([
    import('../member/startMember.ts'),
    import('./audience.ts'),
    role.features(),
  ]);
  await nextTurn();
  const started = await startMember(options, features, {
    ...role,
    audience: programAudience(role.kind, options),
    checkState: (state) => checkMembership(state, stateDir, role, invitation),
  });
  if (!started.ok) return started;
  const served = await role.serve(started.value.agent, options);
  if (!served.ok) return served;
  const agent = served.value;
  const { parts } = started.value;
  const { store } = parts.state;
  agent.on('failed', (error) => warnOfFailure(log, role, error));
  if (invitation !== undefined) detach(agent.reconnect(invitation.token));
  return ok({
    agent,
    membership: { stateDir, genesis: store.identity.genesis, peers },
    notes: store,
    log,
    parts,
  });
}

function warnOfFailure(log: Log | undefined, { kind }: LibraryRole, { stack = '' }: Error): void {
  warnProgram(
    log,
    'HEDGEROW_FAILED',
    `${openFunctions[kind]}: this ${kind} stopped after an internal failure. Call close(), and open it again. Please report this.`,
    stack,
  );
}

/** Refuses a removed replica, or an invitation to another cluster. */
function checkMembership(
  state: OpenedState,
  stateDir: string,
  { kind }: LibraryRole,
  invitation: Invitation | undefined,
): Result<void> {
  const { genesis, network } = state.store.identity;
  const departure = readMembershipEnd(state);
  if (!departure.ok) return departure;
  if (departure.value !== undefined) return kind === 'peer' ? refusePeerRemoved() : refuseRemoved();
  if (invitation !== undefined && invitation.network !== network)
    return refuse(
      'cannot-join',
      `The ${kind} in ${stateDir} belongs to another cluster than the invitation. To reopen it, omit \`join\`. To join, use an empty \`stateDir\`.`,
    );
  // Refuse before the agent starts, because it would become a voter that the replicas need.
  if (kind === 'peer' && must(decodeGenesis(genesis)).pools.every(({ durable }) => durable))
    return refuse(
      'cannot-join',
      `${stateDir} belongs to a cluster of openIpam, whose pools have no ranges. Found a cluster with \`create\` in another \`stateDir\`.`,
    );
  return ok(undefined);
}
