/**
 * Applies migration fences on this node, and publishes its fence statements.
 *
 * Guarantee: this node emits the event that puts a fence into the run directory before it writes the statement that
 * confirms the fence.
 */

import { prefixOf } from '../../address/index.ts';
import {
  confirmingStatement,
  isFenceStatementEntry,
  type MigrationFacts,
  noFences,
  signStatement,
  statementAfterStep,
} from '../../fence/index.ts';
import type { Statement } from '../../fence/statement.ts';
import type { Env, Input } from '../contract/index.ts';
import { estateOf, type NodeState, sliceOf, type Turn } from '../state/index.ts';
import { isEntryPending, isIntentPending, queueIntent } from '../writes/index.ts';

/**
 * Applies the fences from the replicated set, and confirms those that this node has not confirmed yet. Called in every
 * step.
 */
export function applyFences(turn: Turn): void {
  const { state, env } = turn;
  const slice = sliceOf(state, 'fences');
  const fences = env.replica.fences.of(state.member);
  if (fences !== state.fences) {
    slice.fences = fences;
    slice.confirmedFor = undefined;
    turn.effects.push({ type: 'event', event: { type: 'fences' } });
    turn.emit(turn, { type: 'fences' });
  }
  if (fences.size === 0 || state.confirmedFor === state.pools || !mayPublishFence(state)) return;
  slice.confirmedFor = state.pools;
  for (const pool of fences.keys())
    publishFenceStatement(turn, confirmingStatement(migrationState(state, env, pool)));
}

/** Takes a step of a migration. A step that `statementAfterStep` refuses, or that comes while `isFencePending`, changes nothing. */
export function onMigration(turn: Turn, input: Extract<Input, { type: 'migration' }>): void {
  const { state, env } = turn;
  if (!mayPublishFence(state)) return;
  const next = statementAfterStep(migrationState(state, env, input.pool), input.step);
  if (next.ok) publishFenceStatement(turn, next.value);
}

/**
 * True while one of this node's migration statements is not stored yet. The next must wait, because it builds on that
 * one.
 */
export function isFencePending(state: NodeState): boolean {
  return isEntryPending(state, isFenceStatementEntry);
}

/** How many addresses are fenced because old containers on this node have them. */
export function countHeldAddresses({ fences = noFences, member }: NodeState): number {
  return [...fences.values()].reduce((sum, { held }) => sum + (held.get(member)?.length ?? 0), 0);
}

/**
 * True if this node may publish a migration statement. Until it has booted, it may be a clone or have a rolled-back
 * disk.
 */
function mayPublishFence(state: NodeState): boolean {
  return state.booted && !state.isInDoubt && !isFencePending(state);
}

/** Returns the state of a pool's migration, as far as this node knows it. */
export function migrationState(
  state: NodeState,
  { replica }: Pick<Env, 'replica'>,
  name: string,
): MigrationFacts {
  const { member: self, pools, blocks } = state;
  const pool = pools.get(name);
  const { standings } = replica.fences;
  const listMembersAndOwners = (): readonly string[] => [
    ...replica.present.keys(),
    ...(pool === undefined ? [] : replica.view.shares(name).keys()),
  ];
  return {
    ...standings,
    self,
    pool: name,
    prefix: pool && prefixOf(pool.prefix),
    fence: replica.fences.of(self).get(name),
    hasAllocations: [...blocks.values()].some((block) => block.pool === name && block.used > 0),
    everyMember: () => [...replica.members.keys(), ...replica.admissions.members()],
    recipients: recipientsOf(state),
    members: () =>
      [...new Set([self, ...listMembersAndOwners()])].filter(
        (each) => !standings.hasDeparted(each),
      ),
  };
}

/** The members that this node has granted space to, including those whose grants are still being written. */
function recipientsOf(state: NodeState): readonly string[] {
  const recipients = new Set(Object.keys(estateOf(state).out));
  isIntentPending(state, (intent) => {
    if (intent.kind === 'grant') recipients.add(intent.to);
    return false;
  });
  return [...recipients];
}

function publishFenceStatement(turn: Turn, statement: Statement | undefined): void {
  if (statement === undefined) return;
  const { signer, replica } = turn.env;
  const epoch = replica.pools.epochFor(statement.pool);
  const entry = signStatement(
    signer,
    turn.state.network,
    epoch ? { ...statement, epoch } : statement,
  );
  queueIntent(turn, { kind: 'publish', entries: [entry] });
}
