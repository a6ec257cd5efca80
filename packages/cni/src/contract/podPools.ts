/**
 * Selects a container's pools: those in its pod's annotation, else those of its namespace, else those of the network.
 * It never calls the Kubernetes API. Runtimes pass names in `CNI_ARGS`, and containerd passes annotations to plugins
 * that declare the capability.
 */
import { ok } from '@hedgerow/core';
import { isPoolName } from '@hedgerow/core/internal/claims';
import type { Port } from '../port.ts';
import { readPodName } from './cniArgs.ts';
import { type CniResult, cniError } from './errors.ts';
import {
  badField,
  isObject,
  type JsonObject,
  readObject,
  readStringList,
  readText,
} from './fields.ts';

/** containerd's name for the pod annotations capability, and their key in `runtimeConfig`. */
const annotationsKey = 'io.kubernetes.cri.pod-annotations';
const poolsAnnotationKey = 'hedgerow.dev/pools';

/** The selected pools, and for messages the setting that selected them. */
export interface PoolChoice {
  readonly pools: readonly string[];
  /** The setting that names the pools, such as `ipam.pools`. */
  readonly setting: string;
  /** The container's `namespace/pod`, if the runtime supplied it. */
  readonly pod?: string;
}

/** A pattern for Kubernetes namespaces, in which `*` matches any text, and the pools that their pods use. */
interface NamespaceRule {
  readonly pattern: string;
  readonly pools: readonly string[];
}

/** True if the configuration lets different containers of the network use different pools. */
export function hasPerPodPools({ ipam }: JsonObject): boolean {
  const ipamObject = readObject(ipam, 'ipam');
  return (
    ipamObject.ok &&
    (ipamObject.value.poolsByNamespace ?? ipamObject.value.allowedPools) !== undefined
  );
}

/** Each pool list of `ipam.poolsByNamespace`, followed by `defaultPools`, the value of `ipam.pools`. */
export function allPoolChoices(
  config: JsonObject,
  defaultPools: readonly string[],
): CniResult<readonly PoolChoice[]> {
  const rules = readNamespaceRules(config);
  if (!rules.ok) return rules;
  return ok([...rules.value.map(poolChoiceOf), { pools: defaultPools, setting: 'ipam.pools' }]);
}

/** Every pool that some container of the network may be given, without fallbacks. */
export function allPoolNames(
  config: JsonObject,
  defaultPools: readonly string[],
): readonly string[] {
  const choices = allPoolChoices(config, defaultPools);
  const allowed = readStringList(isObject(config.ipam) ? config.ipam.allowedPools : undefined, '');
  const chosenPoolNames = choices.ok ? choices.value.flatMap(({ pools }) => pools) : defaultPools;
  return [...new Set([...chosenPoolNames, ...((allowed.ok && allowed.value) || [])])];
}

/** Selects this container's pools. Refuses an annotation that names a pool outside `ipam.allowedPools`. */
export function choosePools(
  port: Port,
  config: JsonObject,
  defaultPools: readonly string[],
): CniResult<PoolChoice> {
  const rules = readNamespaceRules(config);
  if (!rules.ok) return rules;
  const annotation = readPoolAnnotation(config);
  if (!annotation.ok) return annotation;
  const pod = readPodName(port.env('CNI_ARGS') ?? '');
  const podField = pod === undefined ? {} : { pod };
  if (annotation.value !== undefined)
    return chooseAnnotatedPools(config, annotation.value, podField);
  const [namespace = '', name] = pod?.split('/') ?? [];
  const rule =
    name === undefined
      ? undefined
      : rules.value.find(({ pattern }) => matchesGlob(pattern, namespace));
  if (rule !== undefined) return ok({ ...poolChoiceOf(rule), ...podField });
  return ok({ pools: defaultPools, setting: 'ipam.pools', ...podField });
}

function poolChoiceOf({ pattern, pools }: NamespaceRule): PoolChoice {
  return { pools, setting: `ipam.poolsByNamespace["${pattern}"]` };
}

/** Selects the pools in the pod's annotation. Refuses if any of them is not allowed. */
function chooseAnnotatedPools(
  config: JsonObject,
  text: string,
  podField: Pick<PoolChoice, 'pod'>,
): CniResult<PoolChoice> {
  const podLabel = podField.pod === undefined ? 'the pod' : `pod ${podField.pod}`;
  const pools = text.split(',').map((name) => name.trim());
  if (!isPoolList(pools)) {
    const msg = `${podLabel} has no valid annotation ${poolsAnnotationKey}: ${JSON.stringify(text)}`;
    return cniError('config', msg, 'write distinct pool names, separated by commas');
  }
  const ipam = readObject(config.ipam, 'ipam');
  const allowed = ipam.ok ? readStringList(ipam.value.allowedPools, 'ipam.allowedPools') : ipam;
  if (!allowed.ok) return allowed;
  const forbiddenPools = pools.filter((name) => !allowed.value?.includes(name));
  if (forbiddenPools.length === 0)
    return ok({ pools, setting: `its annotation ${poolsAnnotationKey}`, ...podField });
  return cniError(
    'config',
    `${podLabel} is not allowed to use pool ${forbiddenPools.join(', ')}`,
    `its annotation ${poolsAnnotationKey} requests it, but ipam.allowedPools of this network has ${allowed.value?.join(', ') || 'none'}: correct one of them`,
  );
}

/** Reads the pod annotation that selects pools, if the pod has one and the runtime passes annotations. */
function readPoolAnnotation({ runtimeConfig }: JsonObject): CniResult<string | undefined> {
  const runtime = readObject(runtimeConfig, 'runtimeConfig');
  if (!runtime.ok) return runtime;
  const field = `runtimeConfig["${annotationsKey}"]`;
  const annotations = readObject(runtime.value[annotationsKey], field);
  if (!annotations.ok) return annotations;
  const text = annotations.value[poolsAnnotationKey];
  return text === '' ? ok(text) : readText(text, `${field}["${poolsAnnotationKey}"]`);
}

/** Reads `ipam.poolsByNamespace` in its written order, except that JavaScript puts numeric keys first. */
function readNamespaceRules(config: JsonObject): CniResult<readonly NamespaceRule[]> {
  const ipam = readObject(config.ipam, 'ipam');
  if (!ipam.ok) return ipam;
  const byNamespace = readObject(ipam.value.poolsByNamespace, 'ipam.poolsByNamespace');
  if (!byNamespace.ok) return byNamespace;
  const rules: NamespaceRule[] = [];
  for (const [pattern, value] of Object.entries(byNamespace.value)) {
    const pools = readPoolList(value, `ipam.poolsByNamespace["${pattern}"]`);
    if (!pools.ok) return pools;
    rules.push({ pattern, pools: pools.value });
  }
  return ok(rules);
}

/** Completes "must be" in the error for a list that fails `isPoolList`. */
export const poolListRule = 'a list of one or more distinct lowercase pool names';

/** Reads a field that must pass `isPoolList`. */
export function readPoolList(value: unknown, field: string): CniResult<readonly string[]> {
  const texts = readStringList(value, field);
  if (!texts.ok) return texts;
  if (texts.value !== undefined && isPoolList(texts.value)) return ok(texts.value);
  return badField(field, poolListRule);
}

/** True if the list has at least one name, no duplicates, and only valid pool names. */
export function isPoolList(names: readonly string[]): boolean {
  return names.length > 0 && names.every(isPoolName) && new Set(names).size === names.length;
}

/** True if `text` matches the pattern, in which `*` stands for any characters. */
export function matchesGlob(pattern: string, text: string): boolean {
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
