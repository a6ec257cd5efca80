/** Calls CNI plugins as a container runtime does: https://www.cni.dev/docs/spec/#section-2-execution-protocol */
import { ok, type Result, refuse } from '@hedgerow/core';
import { type JsonObject, parseObject } from '../contract/fields.ts';
import type { PluginConfig } from './chain.ts';
import { type Connection, stringField } from './input.ts';
import type { DriverPort } from './port.ts';

/** Where Debian, Fedora, Kubernetes and Hedgerow install CNI plugins. */
const pluginDirs = [
  '/opt/cni/bin',
  '/usr/lib/cni',
  '/usr/libexec/cni',
  '/usr/local/lib/cni',
  '/usr/local/libexec/cni',
];

/** Which container a call is about. */
export type TargetContainer = Pick<
  Connection,
  'containerId' | 'containerName' | 'interfaceName'
> & {
  readonly netns: string;
};

/** Runs one CNI plugin. Codes: `no-plugin`, or `cni-N` with the plugin's error code. */
export function callPlugin(
  port: DriverPort,
  verb: 'ADD' | 'DEL' | 'STATUS',
  config: PluginConfig,
  target?: TargetContainer,
): Result<JsonObject> {
  const { type } = config;
  const path = pluginDirs
    .map((folder) => `${folder}/${type}`)
    .find((each) => port.isExecutable(each));
  if (path === undefined) return refuse('no-plugin', missingPluginText(type));
  const variables = { CNI_COMMAND: verb, CNI_PATH: pluginDirs.join(':'), ...cniVariables(target) };
  const { status, output } = port.run([path], variables, JSON.stringify(config));
  const answer = parseObject(output);
  if (status === 0) return ok(answer);
  // Drop the file path from the error: a CNI file with this network's name belongs to another runtime.
  const errorParts = [stringField(answer, 'msg'), stringField(answer, 'details')]
    .filter((text) => text !== '')
    .map((text) => text.replace(/(\(network [\w.-]+), in [^)]*/, '$1'));
  const why = errorParts.join(': ') || `it exited with status ${status}`;
  return refuse(`cni-${Number(answer['code'] ?? 0)}`, `${type}: ${why}`);
}

function cniVariables(target: TargetContainer | undefined): Readonly<Record<string, string>> {
  if (target === undefined) return {};
  const { containerId, containerName, interfaceName, netns } = target;
  return {
    CNI_CONTAINERID: containerId,
    CNI_IFNAME: interfaceName,
    CNI_NETNS: netns,
    // Pass the container's name as `K8S_POD_NAME`, as runtimes do even outside Kubernetes.
    CNI_ARGS: `IgnoreUnknown=1;K8S_POD_NAME=${containerName}`,
  };
}

function missingPluginText(type: string): string {
  const advice =
    type === 'hedgerow-ipam'
      ? 'install it with `hedgerow install --bin-dir /opt/cni/bin`'
      : 'install the standard CNI plugins (the package containernetworking-plugins with apt or dnf, otherwise cni-plugins)';
  return `There is no plugin ${type} in ${pluginDirs.join(', ')}: ${advice}.`;
}
