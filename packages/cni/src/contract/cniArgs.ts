/**
 * Parses `CNI_ARGS`, the key-value pairs that a runtime passes, and derives the container's names from them. Unknown
 * keys are ignored.
 */
import { ok } from '@hedgerow/core';
import type { AttachContext } from '@hedgerow/core/internal/claims';
import { isVmLauncher, stickyNameOf } from '@hedgerow/core/internal/claims';
import type { Port } from '../port.ts';
import { type CniResult, cniError } from './errors.ts';
import { type JsonObject, readObject, readText } from './fields.ts';

/** One `KEY=VALUE` pair of `CNI_ARGS`. */
interface CniArg {
  readonly key: string;
  readonly value: string;
}

/** Caches the last result of a parser, because one ADD parses the same string several times. */
function memoizeLast<T>(parse: (text: string) => T): (text: string) => T {
  let last: { readonly text: string; readonly value: T } | undefined;
  return (text) => {
    if (last?.text !== text) last = { text, value: parse(text) };
    return last.value;
  };
}

/** Parses `CNI_ARGS`, which has the form `KEY=VALUE;KEY=VALUE`. Returns undefined if the text is malformed. */
export const readCniArgs: (text: string) => readonly CniArg[] | undefined = memoizeLast(parseArgs);

function parseArgs(text: string): readonly CniArg[] | undefined {
  const args: CniArg[] = [];
  for (const pair of text.split(';').filter((part) => part !== '')) {
    const at = pair.indexOf('=');
    if (at < 1) return undefined;
    args.push({ key: pair.slice(0, at), value: pair.slice(at + 1) });
  }
  return args;
}

/**
 * The container's display name in `CNI_ARGS`: `namespace/pod` in Kubernetes, or the bare name that Podman passes under
 * the same key. Undefined if it is missing or invalid.
 */
export const readPodName: (text: string) => string | undefined = memoizeLast(parsePod);

function parsePod(text: string): string | undefined {
  const args = readCniArgs(text) ?? [];
  const names = ['K8S_POD_NAMESPACE', 'K8S_POD_NAME'].map(
    (name) => args.find(({ key }) => key === name)?.value ?? '',
  );
  const [namespace = '', pod = ''] = names;
  if (!names.every((name) => /^[\w.-]{0,253}$/.test(name)) || pod === '') return undefined;
  return namespace === '' ? pod : `${namespace}/${pod}`;
}

/**
 * Returns the display name of a Nomad allocation, `namespace/job/group@region`. That is not a sticky name, because all
 * instances of a task group share it.
 */
function readNomadNames(text: string): ContainerNames {
  if (!text.includes('NOMAD_NAMESPACE=')) return {};
  // Some of these values may be missing, because Nomad omits a job or group whose name has a semicolon.
  const [region, ...names] = ['REGION', 'NAMESPACE', 'JOB_ID', 'GROUP_NAME'].map(
    (name) => readCniArgs(text)?.find(({ key }) => key === `NOMAD_${name}`)?.value,
  );
  return { pod: (names.join('/') + (region ? `@${region}` : '')).slice(0, 512) };
}

/** A container's names: `pod` for display, and `stickyName`, for which a sticky pool keeps its address. */
type ContainerNames = Pick<AttachContext, 'pod' | 'stickyName' | 'isVm'>;

/**
 * Reads a container's display name and sticky name. The sticky name comes from `ipam.stickyName` if that is set, and
 * otherwise from the runtime's name, unless the runtime generates a new name for each pod.
 */
export function readContainerNames(port: Port, config: JsonObject): CniResult<ContainerNames> {
  const ipam = readObject(config.ipam, 'ipam');
  const configuredName = ipam.ok ? readText(ipam.value.stickyName, 'ipam.stickyName') : ipam;
  if (!configuredName.ok) return configuredName;
  const pod = readPodName(port.env('CNI_ARGS') ?? '');
  // The sticky name includes the interface, because a container may have several interfaces on one network.
  const name = configuredName.value ?? (pod && stickyNameOf(pod));
  const stickyName = `${name}:${port.env('CNI_IFNAME')}`;
  const isVmField = pod !== undefined && isVmLauncher(pod) ? { isVm: true } : {};
  if (configuredName.value === undefined) {
    if (pod === undefined) return ok(readNomadNames(port.env('CNI_ARGS') ?? ''));
    return ok(name === undefined ? { pod } : { pod, stickyName, ...isVmField });
  }
  if (/^[\w.:/-]{1,253}$/.test(configuredName.value)) {
    return ok({ pod: pod ?? configuredName.value, stickyName, ...isVmField });
  }
  const details = 'write up to 253 letters, digits, "_", ".", ":", "/" and "-"';
  return cniError('config', 'ipam.stickyName is not valid', details);
}
