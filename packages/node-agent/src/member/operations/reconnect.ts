/** The operations that tell a member where its cluster is now. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { ReconnectMethods, ReconnectReport, RosterMember } from '../../contract/tokens.ts';
import { required } from '../../support/options.ts';
import { mergeTokenContacts, readOwnToken, storeContacts } from '../runtime/latestToken.ts';
import type { Parts } from '../runtime/parts.ts';
import type { Tasks } from '../runtime/tasks.ts';
import { openState } from '../store/index.ts';
import type { MethodContext } from './guard.ts';

/** Creates the agent's methods that reconnect it. */
export function reconnectMethods(
  { guard }: MethodContext,
  { contacts }: Pick<Tasks, 'contacts'>,
): ReconnectMethods {
  async function reconnect(
    { state: { store }, transport, log }: Parts,
    text: string,
  ): Promise<Result<ReconnectReport>> {
    const token = readOwnToken(store, text);
    if (!token.ok) return token;
    const tokenContacts = mergeTokenContacts(store, token.value);
    // A full disk must not keep this node from its cluster.
    const stored = storeContacts(store, tokenContacts);
    if (!stored.ok) log.warn({}, `cannot store the token's addresses: ${stored.error.message}`);
    contacts.setToken(tokenContacts);
    return ok({ failures: (await transport.dialContacts()).map(({ message }) => message) });
  }
  function setRoster(_: Parts, members: readonly RosterMember[]): Result<readonly MemberId[]> {
    if (members.every(isRosterMember)) return ok(contacts.setRoster(members));
    return refuse('bad-option', '`member` and `address` must be strings in each of `members`.');
  }
  return {
    reconnect: async (token) => guard(reconnect, { token: required.string })(token),
    setRoster: guard(setRoster, { members: required.list }),
  };
}

function isRosterMember(value: RosterMember | undefined): boolean {
  return typeof value?.member === 'string' && typeof (value.address ?? '') === 'string';
}

/** Like `Agent.reconnect`, for the next start of a stopped member. Codes: also those of a state directory. */
export function reconnectAtStart(stateDir: string, text: string): Result<void> {
  const state = openState(stateDir);
  if (!state.ok) return state;
  const { store } = state.value;
  const token = readOwnToken(store, text);
  const stored = token.ok ? storeContacts(store, mergeTokenContacts(store, token.value)) : token;
  store.close();
  return stored;
}
