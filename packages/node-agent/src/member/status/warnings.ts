/** The warnings of `status` and `doctor` about membership and the state directory. */

import { existsSync } from 'node:fs';
import type { Waiting } from '@hedgerow/core/internal/cluster';
import { awaitsOperator, hasSynchronized } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import { shortId } from '../../support/text.ts';
import type { Parts } from '../runtime/parts.ts';
import { databasePath } from '../store/index.ts';

/**
 * Reports if the loss of one node or key would leave the cluster unable to manage its members. A cluster whose only
 * member is an operator gets no advice, because it ends with that member anyway.
 */
export function membershipWarnings({
  env,
  shell,
}: Pick<Parts, 'env' | 'shell'>): readonly Condition[] {
  const { admissions, present } = env.replica;
  const members = [...present.keys()].filter((member) => admissions.isAdmitted(member));
  const nameOf = (member: MemberId): string => present.get(member)?.name || shortId(member);
  const sponsors = members.filter((member) => admissions.mayAdmit(member));
  const operators = sponsors.filter((member) => admissions.mayOrder(member));
  if (members.length < 2 && operators.length === members.length) return [];
  const keyCountWord = (['one', 'two'] as const)[admissions.authorities.current.length - 1];
  const keyWarnings = keyCountWord === undefined ? [] : [warning('few-keys', keyCountWord, {})];
  const candidate = members.find(
    (member) => !operators.includes(member) && !admissions.isEphemeral(member),
  );
  if (operators.length > 1 || candidate === undefined) return keyWarnings;
  // Do not warn of too few operators until this node has synchronized its replicated set, which may still lack some.
  if (!hasSynchronized({ state: shell.state, env })) return keyWarnings;
  const args = { member: candidate, name: nameOf(candidate), sponsors: sponsors.map(nameOf) };
  const [operator] = operators.map(nameOf);
  if (operator === undefined) return [warning('no-operator', 'none-left', args), ...keyWarnings];
  return [warning('one-operator', 'only', { ...args, operator }), ...keyWarnings];
}

/** Names the members that wait for `confirm-disk`, except those that an entry of `waiting` already names. */
export function unconfirmedPeerWarnings(
  { env, shell: { state } }: Pick<Parts, 'env' | 'shell'>,
  waiting: readonly Waiting[],
): readonly Condition[] {
  const awaitedForQuorum = waiting.flatMap(({ code, args }) =>
    code === 'quorum' ? args?.['members'] : [],
  );
  const members = [...env.replica.present]
    .filter(([member]) => awaitsOperator(state, member) && !awaitedForQuorum.includes(member))
    .map(([member, { name }]) => name || shortId(member))
    .sort();
  return members.length === 0 ? [] : [warning('peer-unconfirmed', 'machine-changed', { members })];
}

/** Warns if the database file was deleted. The open database keeps working, but the next start would find nothing. */
export function lostStateWarnings({
  options: { stateDir },
}: Pick<Parts, 'options'>): readonly Condition[] {
  const path = databasePath(stateDir);
  if (existsSync(path)) return [];
  return [warning('state-removed', 'database', { path })];
}
