/** The authority key with which a member may sign by itself. */
import type { Signer } from '@hedgerow/core/internal/crypto';
import { loadAuthorityKey, signerOf } from '../identity/keys/index.ts';
import { authorityKeyPath } from '../store/index.ts';
import type { Parts } from './parts.ts';

/** Undefined unless the state directory has the key of a current authority, without a passphrase. */
export function storedAuthority({
  env,
  options,
}: Pick<Parts, 'env' | 'options'>): Signer | undefined {
  const key = loadAuthorityKey(authorityKeyPath(options.stateDir));
  const { current } = env.replica.admissions.authorities;
  return key.ok && current.includes(key.value.member) ? signerOf(key.value) : undefined;
}
