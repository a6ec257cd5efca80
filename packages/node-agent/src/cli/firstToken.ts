/** The token that `init` prints: made from the state on disk, because no agent runs yet. */
import type { Result } from '@hedgerow/core';
import type { Pool } from '@hedgerow/core/internal/pool';
import { type TokenOptions, tokenText } from '../member/identity/token/index.ts';
import { tokenDialAddresses } from '../member/machine/announcement.ts';
import { createInvitation, makeToken } from '../member/operations/tokens.ts';
import { openState } from '../member/store/index.ts';
import type { Config } from './config/index.ts';

interface FirstTokenOptions extends TokenOptions {
  /** True if the caller only checks the token's addresses, so that the store need not record it. */
  readonly isDiscarded?: boolean;
}

/** Creates the join token that `init` prints. It opens the new state directory, and closes it afterwards. */
export function firstToken(
  { state: stateDir, advertise, listen, nodeAddress }: Config,
  pools: readonly Pool[],
  nowMs: number,
  { isDiscarded, ...options }: FirstTokenOptions = {},
): Result<string> {
  const state = openState(stateDir);
  if (!state.ok) return state;
  const { store } = state.value;
  try {
    const hosts = nodeAddress.length > 0 ? nodeAddress : undefined;
    const dial = tokenDialAddresses({ advertise, listen }, pools, hosts);
    const newInvitation = createInvitation(state.value, options, nowMs);
    if (isDiscarded) return tokenText({ psk: store.identity.psk, dial, ...newInvitation });
    return makeToken(state.value, dial, newInvitation);
  } finally {
    store.close();
  }
}
