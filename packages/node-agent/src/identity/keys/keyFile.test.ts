import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { expect, test } from 'vitest';
import { createKey, loadAuthorityKey, sealKey, writeKey } from './index.ts';
import { isSealed, seal, unseal } from './keyFile.ts';

const secret = new TextEncoder().encode('an Ed25519 key, say');

test('only the passphrase opens what it closed, whatever way its letters are written', () => {
  const sealed = seal(secret, 'gr\u00fcn');
  expect(isSealed(sealed)).toBe(true);
  expect(isSealed(secret)).toBe(false);
  expect(Buffer.from(sealed).includes(Buffer.from(secret))).toBe(false);
  expect(Buffer.from(unseal(sealed, 'gru\u0308n') ?? [])).toEqual(Buffer.from(secret));
  expect(unseal(sealed, 'grun')).toBeUndefined();
});

test('a file that was changed or cut opens nothing', () => {
  const sealed = seal(secret, 'green');
  const changed = sealed.map((byte, at) => (at === sealed.length - 1 ? byte ^ 1 : byte));
  expect(unseal(changed, 'green')).toBeUndefined();
  for (const length of [0, 10, 40, 66]) {
    expect(unseal(sealed.subarray(0, length), 'green')).toBeUndefined();
  }
});

test('the key of an authority is closed in its place, and says what is missing', () => {
  const directory = mkdtempSync(join(tmpdir(), 'hedgerow-sealed-'));
  try {
    const path = join(directory, 'authority.key');
    const key = createKey();
    must(writeKey(path, key));
    // What a killed attempt leaves does not stand in the way.
    writeFileSync(`${path}.new`, 'half');
    must(sealKey(path, key, 'green'));
    expect(isSealed(readFileSync(path))).toBe(true);
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(must(loadAuthorityKey(path, 'green')).member).toBe(key.member);
    expect(loadAuthorityKey(path)).toMatchObject({ error: { code: 'key-sealed' } });
    expect(loadAuthorityKey(path, 'blue')).toMatchObject({ error: { code: 'key-passphrase' } });
  } finally {
    rmSync(directory, { recursive: true });
  }
});
