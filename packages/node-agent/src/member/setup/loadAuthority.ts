/** Loads an authority's key, with which a program signs the changes that an agent has planned. */
import { ok, type Result } from '@hedgerow/core';
import type { Signer } from '@hedgerow/core/internal/crypto';
import { checkOptions, optional, required } from '../../support/options.ts';
import { loadAuthorityKey, signerOf } from '../identity/keys/index.ts';

/** Reads an authority's key file, for the `sign...` functions of `@hedgerow/core/entries`. Codes: `bad-option`, `key-...`. */
export function loadAuthority(path: string, passphrase?: string): Result<Signer> {
  const checked = checkOptions<Record<string, unknown>>(
    { path, passphrase },
    { path: required.string, passphrase: optional.string },
  );
  const key = checked.ok ? loadAuthorityKey(path, passphrase) : checked;
  return key.ok ? ok(signerOf(key.value)) : key;
}
