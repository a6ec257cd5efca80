/** The way back for a member that was off while the pre-shared key changed. */
import { type Result, refuse } from '@hedgerow/core';
import { decodeToken } from '../../identity/token/index.ts';
import { openState } from '../../store/index.ts';
import { renewKey } from '../admission/preSharedKeys.ts';

/**
 * Takes the key out of a token of the member's own cluster. Its agent must not run. False where it had that key already. Codes: those of a token and of a state
 * directory, and `token-network`.
 */
export function renewMember(stateDir: string, token: string): Result<boolean> {
  const read = decodeToken(token);
  if (!read.ok) return read;
  const state = openState(stateDir);
  if (!state.ok && state.error.code === 'storage-busy') {
    return refuse(
      'storage-busy',
      'The agent of this node is running. Stop it, then repeat this command. Nothing was changed.',
    );
  }
  if (!state.ok) return state;
  const { store } = state.value;
  try {
    const { network } = store.identity;
    const { invitation, psk } = read.value;
    if (invitation.network === network) return renewKey(state.value, psk);
    return refuse(
      'token-network',
      `This token is for cluster ${invitation.network}, but this node belongs to ${network}. Nothing was changed; use a token ` +
        "from this node's cluster.",
    );
  } finally {
    store.close();
  }
}
