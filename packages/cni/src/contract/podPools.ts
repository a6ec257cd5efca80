/**
 * Selects a container's pools: those in its pod's annotation, else those of its namespace, else those of the network.
 * It never calls the Kubernetes API. Runtimes pass names in `CNI_ARGS`, and containerd passes annotations to plugins
 * that declare the capability.
 */
import { ok } from '@hedgerow/core';
import { isPoolName } from '@hedgerow/core/claims';
import type { Port } from '../port.ts';
import { podIn } from './cniArgs.ts';
import { type CniResult, cniError } from './errors.ts';
import { badField, isObject, type JsonObject, readObject, readText, readTexts } from './fields.ts';

/** containerd's name for the pod annotations capability, and their key in `runtimeConfig`. */
const annotationsKey = 'io.kubernetes.cri.pod-annotations';
const poolsKey = 'hedgerow.dev/pools';

/** The selected pools, and for messages the setting that selected them. */
export interface PoolChoice {
  readonly pools: readonly string[];
  /** The setting that names the pools, such as `ipam.pools`. */
  readonly by: string;
  /** The container's `namespace/pod`, if the runtime supplied it. */
  readonly pod?: string;
}

/** A pattern for Kubernetes namespaces, in which `*` matches any text, and the pools that their pods use. */
interface Group {
  readonly pattern: string;
  readonly pools: readonly string[];
}

/** True if the configuration lets different containers of the network use different pools. */
export function hasChoice({ ipam }: JsonObject): boolean {
  const keys = readObject(ipam, 'ipam');
  return keys.ok && (keys.value.poolsByNamespace ?? keys.value.allowedPools) !== undefined;
}

/** Each pool list of `ipam.poolsByNamespace`, followed by `usual`, the value of `ipam.pools`. */
export function allChoices(
  config: JsonObject,
  usual: readonly string[],
): CniResult<readonly PoolChoice[]> {
  const groups = readGroups(config);
  if (!groups.ok) return groups;
  return ok([...groups.value.map(choiceOf), { pools: usual, by: 'ipam.pools' }]);
}

/** Every pool that some container of the network may be given, without fallbacks. */
export function allPoolNames(config: JsonObject, usual: readonly string[]): readonly string[] {
  const choices = allChoices(config, usual);
  const allowed = readTexts(isObject(config.ipam) ? config.ipam.allowedPools : undefined, '');
  const named = choices.ok ? choices.value.flatMap(({ pools }) => pools) : usual;
  return [...new Set([...named, ...((allowed.ok && allowed.value) || [])])];
}

/** Selects this container's pools. Refuses an annotation that names a pool outside `ipam.allowedPools`. */
export function choosePools(
  port: Port,
  config: JsonObject,
  usual: readonly string[],
): CniResult<PoolChoice> {
  const groups = readGroups(config);
  if (!groups.ok) return groups;
  const wanted = readWanted(config);
  if (!wanted.ok) return wanted;
  const pod = podIn(port.env('CNI_ARGS') ?? '');
  const named = pod === undefined ? {} : { pod };
  if (wanted.value !== undefined) return chooseWanted(config, wanted.value, named);
  const [namespace = '', name] = pod?.split('/') ?? [];
  const group =
    name === undefined ? undefined : groups.value.find(({ pattern }) => fits(pattern, namespace));
  if (group !== undefined) return ok({ ...choiceOf(group), ...named });
  return ok({ pools: usual, by: 'ipam.pools', ...named });
}

function choiceOf({ pattern, pools }: Group): PoolChoice {
  return { pools, by: `ipam.poolsByNamespace["${pattern}"]` };
}

/** Selects the pools in the pod's annotation. Refuses if any of them is not allowed. */
function chooseWanted(
  config: JsonObject,
  text: string,
  named: Pick<PoolChoice, 'pod'>,
): CniResult<PoolChoice> {
  const who = named.pod === undefined ? 'the pod' : `pod ${named.pod}`;
  const pools = text.split(',').map((name) => name.trim());
  if (!isPoolList(pools)) {
    const msg = `${who} has no valid annotation ${poolsKey}: ${JSON.stringify(text)}`;
    return cniError('config', msg, 'write distinct pool names, separated by commas');
  }
  const ipam = readObject(config.ipam, 'ipam');
  const allowed = ipam.ok ? readTexts(ipam.value.allowedPools, 'ipam.allowedPools') : ipam;
  if (!allowed.ok) return allowed;
  const forbidden = pools.filter((name) => !allowed.value?.includes(name));
  if (forbidden.length === 0) return ok({ pools, by: `its annotation ${poolsKey}`, ...named });
  return cniError(
    'config',
    `${who} is not allowed to use pool ${forbidden.join(', ')}`,
    `its annotation ${poolsKey} requests it, but ipam.allowedPools of this network has ${allowed.value?.join(', ') || 'none'}: correct one of them`,
  );
}

/** Reads the pod annotation that selects pools, if the pod has one and the runtime passes annotations. */
function readWanted({ runtimeConfig }: JsonObject): CniResult<string | undefined> {
  const runtime = readObject(runtimeConfig, 'runtimeConfig');
  if (!runtime.ok) return runtime;
  const field = `runtimeConfig["${annotationsKey}"]`;
  const annotations = readObject(runtime.value[annotationsKey], field);
  if (!annotations.ok) return annotations;
  const text = annotations.value[poolsKey];
  return text === '' ? ok(text) : readText(text, `${field}["${poolsKey}"]`);
}

/** Reads `ipam.poolsByNamespace` in its written order, except that JavaScript puts numeric keys first. */
function readGroups(config: JsonObject): CniResult<readonly Group[]> {
  const ipam = readObject(config.ipam, 'ipam');
  if (!ipam.ok) return ipam;
  const byNamespace = readObject(ipam.value.poolsByNamespace, 'ipam.poolsByNamespace');
  if (!byNamespace.ok) return byNamespace;
  const groups: Group[] = [];
  for (const [pattern, value] of Object.entries(byNamespace.value)) {
    const pools = readPoolList(value, `ipam.poolsByNamespace["${pattern}"]`);
    if (!pools.ok) return pools;
    groups.push({ pattern, pools: pools.value });
  }
  return ok(groups);
}

/** Completes "must be" in the error for a list that fails `isPoolList`. */
export const poolList = 'a list of one or more distinct lowercase pool names';

/** Reads a field that must pass `isPoolList`. */
export function readPoolList(value: unknown, field: string): CniResult<readonly string[]> {
  const texts = readTexts(value, field);
  if (!texts.ok) return texts;
  if (texts.value !== undefined && isPoolList(texts.value)) return ok(texts.value);
  return badField(field, poolList);
}

/** True if the list has at least one name, no duplicates, and only valid pool names. */
export function isPoolList(names: readonly string[]): boolean {
  return names.length > 0 && names.every(isPoolName) && new Set(names).size === names.length;
}

/** True if `text` matches the pattern, in which `*` stands for any characters. */
export function fits(pattern: string, text: string): boolean {
  const [first = '', ...others] = pattern.split('*');
  const last = others.pop();
  if (last === undefined) return text === pattern;
  const end = text.length - last.length;
  if (end < first.length || !text.startsWith(first) || !text.endsWith(last)) return false;
  let at = first.length;
  for (const part of others) {
    const found = text.indexOf(part, at);
    if (found < 0 || found + part.length > end) return false;
    at = found + part.length;
  }
  return true;
}
