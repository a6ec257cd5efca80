/**
 * The authority key in its own Secret. Commands read keys from files, so it is copied to a temporary file, which is in
 * memory if /tmp is, and is removed after use.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import {
  type KubernetesClient,
  openSecret,
  readSecret,
  type Secret,
  updateSecret,
  valueIn,
  writeValue,
} from '../../../integrations/kubernetes/index.ts';
import { appliedKey, offlineKey, type Setting, tokenKey } from './setting.ts';

/** The data key in the Secret. It equals the file name that `hedgerow init` uses. */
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

/** Creates the authority key if the Secret has none. If several pods try at once, the first write wins. */
export async function ensureKey(client: KubernetesClient, name: string): Promise<Result<void>> {
  const secret = await readSecret(client, name);
  if (!secret.ok) return secret;
  if (valueIn(secret.value, fileName) !== undefined) return ok(undefined);
  const { createKey, keyToBytes } = await import('../../../identity/keys/index.ts');
  const written = await writeValue(client, secret.value, fileName, keyToBytes(createKey()));
  return written.ok || written.error.code !== 'conflict' ? written : ok(undefined);
}

// An empty authority Secret is an accident, such as a reinstallation, unless an annotation says that the key is kept elsewhere.

/** For a Secret without a key. Code: `key-missing`, unless the Secret is annotated. */
export async function checkKeyOffline({
  client,
  authoritySecret,
}: Setting): Promise<Result<undefined>> {
  const secret = await readSecret(client, authoritySecret);
  if (!secret.ok && secret.error.code !== 'not-found') return secret;
  if (secret.ok && secret.value.metadata.annotations?.[offlineKey] === 'offline')
    return ok(undefined);
  return refuse(
    'key-missing',
    `The Secret ${authoritySecret} has no authority key, so pools cannot change and new nodes may not become operators. ` +
      'Restore the key from your copy; see docs/how-to/kubernetes.md. If you keep it elsewhere on purpose, run: ' +
      `kubectl --namespace ${client.namespace} annotate secret ${authoritySecret} ${offlineKey}=offline`,
  );
}

// Keeps a copy of the join token and the authority key in a third Secret, which no manifest contains. The manifests have the other
// two without data, so a tool that replaces objects empties them. The manager then restores them from the copy.

/** The annotation on a Secret that has a backup. Replacing the Secret removes it, but editing the data does not. */
const backupKey = 'hedgerow.dev/backup';

/**
 * Restores both Secrets where needed, and updates the copy. Returns the join Secret, which has a token if the copy had one.
 * Codes: those of the client; `conflict` means that a Secret changed meanwhile.
 */
export async function syncSecrets(setting: Setting): Promise<Result<Secret>> {
  const { client, joinSecret, authoritySecret } = setting;
  const join = await openSecret(client, joinSecret);
  if (!join.ok) return join;
  const backup = await openSecret(client, `${authoritySecret}-backup`);
  if (!backup.ok) {
    // Manifests of earlier releases do not grant this right, and must still work.
    if (backup.error.code !== 'forbidden') return backup;
    setting.warnOnce(
      `The authority key has no backup, so replacing its Secret would lose it. Apply the current manifests. ${backup.error.message}`,
    );
    return join;
  }
  const authority = await openSecret(client, authoritySecret);
  if (!authority.ok) return authority;
  const token = reconcile(join.value, backup.value, tokenKey, appliedKey);
  const key = reconcile(authority.value, backup.value, 'authority.key', offlineKey);
  const saved = await updateSecret(client, backup.value, {
    data: { ...token.copy.data, ...key.copy.data },
    annotations: { ...token.copy.annotations, ...key.copy.annotations },
  });
  if (!saved.ok) return saved;
  const restored = await updateSecret(client, authority.value, key.live);
  return restored.ok ? updateSecret(client, join.value, token.live) : restored;
}

type Fields = Parameters<typeof updateSecret>[2];

/** What one Secret and the backup must have under its data key and its annotation. */
function reconcile(
  live: Secret,
  backup: Secret,
  dataKey: string,
  noteKey: string,
): { readonly live: Fields; readonly copy: Fields } {
  const { annotations = {} } = live.metadata;
  const isReplaced = annotations[backupKey] === undefined;
  const saved = backup.data?.[dataKey];
  const note =
    annotations[noteKey] ?? (isReplaced ? backup.metadata.annotations?.[noteKey] : undefined);
  const isOffline = noteKey === offlineKey && note === 'offline';
  // An operator may empty the key's Secret first and annotate it next. The key must not return in between.
  const mayRestore = dataKey === tokenKey || (isReplaced && annotations[noteKey] !== 'offline');
  const value = live.data?.[dataKey] || (mayRestore ? saved : undefined);
  const copy = value || (isOffline ? undefined : saved);
  const mark = (copy ?? note) === undefined ? {} : { [backupKey]: backup.metadata.name };
  return {
    live: { data: { [dataKey]: value }, annotations: { [noteKey]: note, ...mark } },
    copy: { data: { [dataKey]: copy }, annotations: { [noteKey]: note } },
  };
}
