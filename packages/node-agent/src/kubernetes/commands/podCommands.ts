/** Spells advised commands as an operator types them on Kubernetes, where they run in the manager's pod. */
import { type Result, refuse } from '@hedgerow/core';
import { mountedKeyFile } from '../../cli/config/paths.ts';
import type { Io } from '../../cli/io.ts';

/** In a pod, completes each `hedgerow forget` that a refusal quotes. It adds `--yes`, because `kubectl exec` gives no terminal. */
export async function withPodCommands<T>(env: Io['env'], result: Result<T>): Promise<Result<T>> {
  if (result.ok || !env['KUBERNETES_SERVICE_HOST']) return result;
  const { openKubernetes } = await import('../client/index.ts');
  // The agent's pod has no service account that would name its namespace.
  const client = openKubernetes(env);
  const namespace = client.ok ? client.value.namespace : 'hedgerow';
  const message = result.error.message.replace(/(?<=`)hedgerow forget [^`]+/g, (command) => {
    const withKey = command.replace('--authority-key FILE', `--authority-key ${mountedKeyFile}`);
    return `kubectl --namespace ${namespace} exec deployment/hedgerow-manager -- ${withKey} --yes`;
  });
  return refuse(result.error.code, message);
}
