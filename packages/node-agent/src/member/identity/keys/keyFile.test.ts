import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { expect, test } from 'vitest';
import { createKey, encryptKeyFile, loadAuthorityKey, writeKey } from './index.ts';
import { decrypt, encrypt, isEncrypted } from './keyFile.ts';

const secret = new TextEncoder().encode('an Ed25519 key, say');

test('an encrypted key opens only with its passphrase, in any Unicode normalization', () => {
  const sealed = encrypt(secret, 'gr\u00fcn');
  expect(isEncrypted(sealed)).toBe(true);
  expect(isEncrypted(secret)).toBe(false);
  expect(Buffer.from(sealed).includes(Buffer.from(secret))).toBe(false);
  expect(Buffer.from(decrypt(sealed, 'gru\u0308n') ?? [])).toEqual(Buffer.from(secret));
  expect(decrypt(sealed, 'grun')).toBeUndefined();
});

test('an altered or truncated key file cannot be decrypted', () => {
  const sealed = encrypt(secret, 'green');
  const changed = sealed.map((byte, at) => (at === sealed.length - 1 ? byte ^ 1 : byte));
  expect(decrypt(changed, 'green')).toBeUndefined();
  for (const length of [0, 10, 40, 66]) {
    expect(decrypt(sealed.subarray(0, length), 'green')).toBeUndefined();
  }
});

test('an authority key is encrypted in place, and loading it reports a missing or wrong passphrase', () => {
  const directory = mkdtempSync(join(tmpdir(), 'hedgerow-sealed-'));
  try {
    const path = join(directory, 'authority.key');
    const key = createKey();
    must(writeKey(path, key));
    // The temporary file of an interrupted attempt must not block this one.
    writeFileSync(`${path}.new`, 'half');
    must(encryptKeyFile(path, key, 'green'));
    expect(isEncrypted(readFileSync(path))).toBe(true);
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(must(loadAuthorityKey(path, 'green')).member).toBe(key.member);
    expect(loadAuthorityKey(path)).toMatchObject({ error: { code: 'key-sealed' } });
    expect(loadAuthorityKey(path, 'blue')).toMatchObject({ error: { code: 'key-passphrase' } });
  } finally {
    rmSync(directory, { recursive: true });
  }
});
