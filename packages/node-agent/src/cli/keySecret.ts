/**
 * The key of the authority in a Secret of its own. It passes through a file, as commands take keys from files: in memory where
 * /tmp is, and gone before the command ends.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ok, type Result } from '@hedgerow/core';
import {
  type KubernetesClient,
  readSecret,
  valueIn,
  writeValue,
} from '../integrations/kubernetes/index.ts';

/** As `hedgerow init` calls the file. */
const fileName = 'authority.key';

/** Runs `work` with the path of a file that has the key, or undefined where the Secret has none. */
export async function withKey<T>(
  client: KubernetesClient,
  name: string,
  work: (path: string | undefined) => Promise<Result<T>>,
): Promise<Result<T>> {
  const secret = await readSecret(client, name);
  if (!secret.ok) return secret.error.code === 'not-found' ? work(undefined) : secret;
  const bytes = valueIn(secret.value, fileName);
  if (bytes === undefined) return work(undefined);
  const folder = mkdtempSync(join(tmpdir(), 'hedgerow-'));
  try {
    const path = join(folder, fileName);
    writeFileSync(path, bytes, { mode: 0o600 });
    return await work(path);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Makes a key where the Secret has none. Of several pods that do so at once one wins. */
export async function ensureKey(client: KubernetesClient, name: string): Promise<Result<void>> {
  const secret = await readSecret(client, name);
  if (!secret.ok) return secret;
  if (valueIn(secret.value, fileName) !== undefined) return ok(undefined);
  const { createKey, keyToBytes } = await import('../identity/keys/index.ts');
  const written = await writeValue(client, secret.value, fileName, keyToBytes(createKey()));
  return written.ok || written.error.code !== 'conflict' ? written : ok(undefined);
}
