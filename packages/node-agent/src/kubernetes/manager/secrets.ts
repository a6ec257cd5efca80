/**
 * The authority key in its own Secret. Commands read keys from files, so it is copied to a temporary file, which is in
 * memory if /tmp is, and is removed after use.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId, Signer } from '@hedgerow/core/internal/crypto';
import { signOrderAs } from '../../cli/authority.ts';
import type { CommandContext } from '../../cli/commands/types.ts';
import { recordedRoutes } from '../../cli/config/index.ts';
import {
  type KubernetesClient,
  openSecret,
  readSecret,
  type Secret,
  secretValue,
  updateSecret,
  writeValue,
} from '../client/index.ts';
import {
  appliedPoolsAnnotation,
  type KubernetesSettings,
  keyOfflineAnnotation,
  routesDataKey,
  tokenDataKey,
} from './settings.ts';
import { startAfreshSteps } from './startAfresh.ts';

/** The data key in the Secret. It equals the file name that `hedgerow init` uses. */
const authorityKeyFileName = 'authority.key';

/**
 * Runs `work` with the path of a temporary file that has the authority key, or with undefined if its Secret has none.
 */
export async function withAuthorityKeyFile<T>(
  client: KubernetesClient,
  name: string,
  work: (path: string | undefined) => Promise<Result<T>>,
): Promise<Result<T>> {
  const secret = await readSecret(client, name);
  if (!secret.ok) return secret.error.code === 'not-found' ? work(undefined) : secret;
  const bytes = secretValue(secret.value, authorityKeyFileName);
  if (bytes === undefined) return work(undefined);
  const folder = mkdtempSync(join(tmpdir(), 'hedgerow-'));
  try {
    const path = join(folder, authorityKeyFileName);
    writeFileSync(path, bytes, { mode: 0o600 });
    return await work(path);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Loads the authority key. Undefined if its Secret has none. */
export async function signerFromSecret(
  client: KubernetesClient,
  name: string,
): Promise<Result<Signer | undefined>> {
  const { loadAuthorityKey, signerOf } = await import('../../member/identity/keys/index.ts');
  return withAuthorityKeyFile(client, name, async (path) => {
    if (path === undefined) return ok(undefined);
    const key = loadAuthorityKey(path);
    return key.ok ? ok(signerOf(key.value)) : key;
  });
}

/** Returns a function that signs an order with the key in this Secret. Without a key, it leaves the order to the agent. */
export function orderSignerFromSecret(
  client: KubernetesClient,
  name: string,
  runDir: string,
): (member: MemberId, action: 'forget' | 'leave') => ReturnType<typeof signOrderAs> {
  return async (member, action) => {
    const signer = await signerFromSecret(client, name);
    if (!signer.ok) return signer;
    return signer.value === undefined ? ok({}) : signOrderAs(signer.value, runDir, member, action);
  };
}

/** Creates the authority key if the Secret has none. If several pods try at once, the first write wins. */
export async function ensureAuthorityKey(
  client: KubernetesClient,
  name: string,
): Promise<Result<void>> {
  const secret = await readSecret(client, name);
  if (!secret.ok) return secret;
  if (secretValue(secret.value, authorityKeyFileName) !== undefined) return ok(undefined);
  const { createKey, keyToBytes } = await import('../../member/identity/keys/index.ts');
  const written = await writeValue(
    client,
    secret.value,
    authorityKeyFileName,
    keyToBytes(createKey()),
  );
  return written.ok || written.error.code !== 'conflict' ? written : ok(undefined);
}

/**
 * Refuses an empty authority Secret, unless an annotation says that the key is kept elsewhere. Without that, the key
 * was lost by accident, as in a reinstallation. Code: `key-missing`.
 */
export async function checkKeyOffline(
  settings: KubernetesSettings,
  context: CommandContext,
): Promise<Result<undefined>> {
  const { client, authoritySecret } = settings;
  const secret = await readSecret(client, authoritySecret);
  if (!secret.ok && secret.error.code !== 'not-found') return secret;
  if (secret.ok && secret.value.metadata.annotations?.[keyOfflineAnnotation] === 'offline')
    return ok(undefined);
  return refuse(
    'key-missing',
    `The Secret ${authoritySecret} has no authority key, so pools cannot change and new nodes may not become operators. ` +
      `Restore the key from your copy; see docs/how-to/kubernetes.md. If it is lost, as after kubeadm reset, ${startAfreshSteps(settings, context)}. ` +
      'If you keep it elsewhere on purpose, run: ' +
      `kubectl --namespace ${client.namespace} annotate secret ${authoritySecret} ${keyOfflineAnnotation}=offline`,
  );
}

/** The refusal of an action that needs the authority key. */
export function refuseMissingKey(
  { authoritySecret }: KubernetesSettings,
  action: string,
): Result<never> {
  return refuse(
    'key-missing',
    `Cannot ${action} without the authority key. Put the key back into the Secret ${authoritySecret}; see docs/how-to/kubernetes.md.`,
  );
}

// The code below keeps a copy of the join token and the authority key in a backup Secret, which no manifest contains.
// The manifests declare the join and authority Secrets without data, so a tool that replaces objects empties them. The
// manager then restores them from the backup.

/** The annotation on a Secret that has a backup. Replacing the Secret removes it, but editing the data does not. */
const hasBackupAnnotation = 'hedgerow.dev/backup';

/**
 * Restores the join and authority Secrets from the backup Secret where needed, and updates the backup. Returns the join
 * Secret, which has a token if the backup had one. Codes: those of the client; `conflict` means that a Secret changed
 * meanwhile.
 */
export async function syncSecrets(settings: KubernetesSettings): Promise<Result<Secret>> {
  const { client, joinSecret, authoritySecret } = settings;
  const joinSecretResult = await openSecret(client, joinSecret);
  if (!joinSecretResult.ok) return joinSecretResult;
  const backupSecretResult = await openSecret(client, `${authoritySecret}-backup`);
  if (!backupSecretResult.ok) return backupSecretResult;
  const authoritySecretResult = await openSecret(client, authoritySecret);
  if (!authoritySecretResult.ok) return authoritySecretResult;
  const tokenUpdates = reconcileWithBackup(
    joinSecretResult.value,
    backupSecretResult.value,
    tokenDataKey,
    appliedPoolsAnnotation,
  );
  const key = reconcileWithBackup(
    authoritySecretResult.value,
    backupSecretResult.value,
    'authority.key',
    keyOfflineAnnotation,
  );
  const routes = {
    [routesDataKey]:
      joinSecretResult.value.data?.[routesDataKey] ??
      backupSecretResult.value.data?.[routesDataKey],
  };
  const saved = await updateSecret(client, backupSecretResult.value, {
    data: { ...tokenUpdates.copy.data, ...key.copy.data, ...routes },
    annotations: { ...tokenUpdates.copy.annotations, ...key.copy.annotations },
  });
  if (!saved.ok) return saved;
  const restored = await updateSecret(client, authoritySecretResult.value, key.live);
  if (!restored.ok) return restored;
  return updateSecret(client, joinSecretResult.value, {
    ...tokenUpdates.live,
    data: { ...tokenUpdates.live.data, ...routes },
  });
}

/**
 * Stores a new join token. A Secret that has lost the cluster's route mode gets it back from this node, in the same write.
 * Codes: those of the client.
 */
export function storeToken(
  { client }: KubernetesSettings,
  { config, io }: CommandContext,
  secret: Secret,
  token: string,
): Promise<Result<Secret>> {
  const mode = recordedRoutes(config.state, io.env);
  const data = { [tokenDataKey]: btoa(token), ...(mode && { [routesDataKey]: btoa(mode) }) };
  return updateSecret(client, secret, { data });
}

type SecretUpdate = Parameters<typeof updateSecret>[2];

/** Computes what a Secret and its backup must each have under `dataKey` and in the annotation `annotationKey`. */
function reconcileWithBackup(
  live: Secret,
  backup: Secret,
  dataKey: string,
  annotationKey: string,
): { readonly live: SecretUpdate; readonly copy: SecretUpdate } {
  const { annotations = {} } = live.metadata;
  const isSecretReplaced = annotations[hasBackupAnnotation] === undefined;
  const saved = backup.data?.[dataKey];
  const annotation =
    annotations[annotationKey] ??
    (isSecretReplaced ? backup.metadata.annotations?.[annotationKey] : undefined);
  const isOffline = annotationKey === keyOfflineAnnotation && annotation === 'offline';
  // Restore the authority key only if its Secret was replaced. An operator may empty the Secret first and annotate it
  // next, and the key must not return in between.
  const mayRestore =
    dataKey === tokenDataKey || (isSecretReplaced && annotations[annotationKey] !== 'offline');
  const value = live.data?.[dataKey] || (mayRestore ? saved : undefined);
  const backupValue = value || (isOffline ? undefined : saved);
  const backupAnnotation =
    (backupValue ?? annotation) === undefined
      ? {}
      : { [hasBackupAnnotation]: backup.metadata.name };
  return {
    live: {
      data: { [dataKey]: value },
      annotations: { [annotationKey]: annotation, ...backupAnnotation },
    },
    copy: { data: { [dataKey]: backupValue }, annotations: { [annotationKey]: annotation } },
  };
}
