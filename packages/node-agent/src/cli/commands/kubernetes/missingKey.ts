/** An empty authority Secret is an accident, such as a reinstallation, unless an annotation says that the key is kept elsewhere. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { readSecret } from '../../../integrations/kubernetes/index.ts';
import { offlineKey, type Setting } from './setting.ts';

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
