/** The advice for an operator who gives up the cluster of agents. */
import type { CommandContext } from '../../cli/commands/types.ts';
import type { KubernetesSettings } from './settings.ts';

/** The steps that delete the Secrets and the nodes' state, for the tool that installed the manager. */
export function startAfreshSteps({ client }: KubernetesSettings, { io }: CommandContext): string {
  const namespace = `--namespace ${client.namespace}`;
  const release = io.env['HELM_RELEASE'];
  const commands = release
    ? [
        `helm uninstall ${release} ${namespace}`,
        `helm install removal deploy/helm ${namespace} --set mode=removal`,
      ]
    : [
        `kubectl delete namespace ${client.namespace}`,
        'kubectl apply -k deploy/kubernetes/removal',
      ];
  return `run \`${commands.join('` and `')}\`, and finish as "Start afresh" in docs/how-to/kubernetes.md says`;
}
