/**
 * Keeps a copy of the join token and the authority key in a third Secret, which no manifest contains. The manifests have the other
 * two without data, so a tool that replaces objects empties them. The manager then restores them from the copy.
 */
import type { Result } from '@hedgerow/core';
import { openSecret, type Secret, updateSecret } from '../../../integrations/kubernetes/index.ts';
import { appliedKey, offlineKey, type Setting, tokenKey } from './setting.ts';

/** On a Secret that the backup has a copy of. A replacement removes it with the data; an operator who edits the data does not. */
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
