/**
 * The file of a CNI network: one plugin, a list of plugins, or a NetworkAttachmentDefinition that contains either.
 * https://www.cni.dev/docs/spec/#section-1-network-configuration-format
 */
import { existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import { checkNetworkName } from '@hedgerow/core/internal/claims';
import { type DocumentItem, jsonText, parseJson, readDocuments } from './documents.ts';
import { type Fields, isFields, normalizeKeys, refuseBadFile, stringOrEmpty } from './goJson.ts';
import { withoutServerFields } from './serverFields.ts';

/** A network whose IPAM plugin is to be replaced. */
export interface NetworkFile {
  readonly path: string;
  readonly name: string;
  /** `namespace/name` of a NetworkAttachmentDefinition, otherwise `name`. */
  readonly label: string;
  /** The network's CNI version, or '' if the file names none. */
  readonly cniVersion: string;
  /** True for a NetworkAttachmentDefinition: runtimes read it from the cluster, not from this file. */
  readonly isObject: boolean;
  /** The plugin that creates the interface. */
  readonly main: Fields;
  readonly ipam: Fields;
  /** The text of the whole file with another main plugin and CNI version. */
  rewritten(main: Fields, cniVersion: string): string;
}

/** A network configuration, with the Kubernetes object that contains it, if any. */
interface NetworkConfig {
  readonly value: unknown;
  /** The name of a network whose configuration has none. */
  readonly name: string | undefined;
  readonly object?: DocumentItem;
}

/** The keys that import or hedgerow-ipam read, outside `ipam`. */
const knownConfigKeys = [
  'name',
  'cniVersion',
  'plugins',
  'type',
  'ipam',
  'args',
  'capabilities',
  'runtimeConfig',
];

/**
 * Reads a network whose `ipam` has this type. `name` names a configuration that has no name, or selects one of several
 * NetworkAttachmentDefinitions. Codes: `input`, `other-ipam`.
 */
function readNetworkFile(path: string, type: string, name?: string): Result<NetworkFile> {
  const config = readConfig(path, name);
  return config.ok ? networkFileOf(path, config.value, type) : config;
}

/** One of the networks of a file. `label` and `name` are '' if it has none. */
export interface ListedNetwork extends Pick<NetworkFile, 'label' | 'name' | 'isObject'> {
  /** The network's configuration, as JSON text. */
  readonly config: string;
  read(type: string): Result<NetworkFile>;
}

/** Every network of a file, whichever IPAM plugin it has. Code: `input`. */
export function readNetworks(path: string): Result<readonly ListedNetwork[]> {
  const read = readDocuments(path, 'network file');
  if (!read.ok) return read;
  // Unpack `delegates`, where Multus keeps copies of other networks in its own file.
  const items = read.value.items.flatMap((item) => {
    const { delegates } = item.fields;
    return Array.isArray(delegates)
      ? delegates.filter(isFields).map((fields) => ({ ...item, fields }))
      : item;
  });
  const networks = items.flatMap((item): ListedNetwork[] => {
    const { kind, spec } = item.fields;
    const isObject = kind === 'NetworkAttachmentDefinition';
    if (kind !== undefined && !isObject) return [];
    const config = isObject
      ? stringOrEmpty(isFields(spec) && spec['config'])
      : jsonText(item.fields);
    const parsed = parseJson(path, config);
    const value = parsed.ok ? parsed.value : undefined;
    const names = isObject ? namesOf(item) : [];
    const name = stringOrEmpty(isFields(value) && value['name']) || (names[0] ?? '');
    const networkConfig = { value, name: names[0], ...(isObject && { object: item }) };
    const label = names.at(-1) ?? name;
    return [
      { label, name, isObject, config, read: (type) => networkFileOf(path, networkConfig, type) },
    ];
  });
  return ok(networks);
}

function networkFileOf(path: string, config: NetworkConfig, type: string): Result<NetworkFile> {
  const { value, object } = config;
  const topLevel = normalizeConfig(path, value);
  if (!topLevel.ok) return topLevel;
  const { plugins, cniVersion } = topLevel.value;
  const found = findMainPlugin(path, Array.isArray(plugins) ? plugins : [topLevel.value], type);
  if (!found.ok) return found;
  const networkName = nameOf(path, stringOrEmpty(topLevel.value['name']), config);
  if (!networkName.ok) return networkName;
  const { at, main, ipam } = found.value;
  const textWithMainPlugin = (newMain: Fields, version: string): string => {
    const changed = Array.isArray(plugins)
      ? {
          ...topLevel.value,
          plugins: plugins.map((each, index) => (index === at ? newMain : each)),
        }
      : newMain;
    const text = jsonText({ ...changed, cniVersion: version, name: networkName.value });
    return object === undefined ? text : withoutServerFields(object.withConfig(text));
  };
  const isObject = object !== undefined;
  return ok({
    path,
    name: networkName.value,
    label: (object && namesOf(object).at(-1)) ?? networkName.value,
    cniVersion: stringOrEmpty(cniVersion),
    isObject,
    main,
    ipam,
    rewritten: textWithMainPlugin,
  });
}

function normalizeConfig(path: string, value: unknown): Result<Fields> {
  if (!isFields(value))
    return refuseBadFile(path, 'a network and each of its plugins must be a JSON object');
  const fields = normalizeKeys(value, knownConfigKeys);
  const whole = fields.ok ? normalizeKeysAlong(fields.value, ['args', 'cni', 'ips']) : fields;
  return whole.ok ? whole : refuseBadFile(path, `it ${whole.error.message}`);
}

function normalizeKeysAlong(
  fields: Fields,
  [key = '', ...rest]: readonly string[],
): Result<Fields> {
  const outer = normalizeKeys(fields, [key]);
  const value = outer.ok ? outer.value[key] : undefined;
  if (!outer.ok || rest.length === 0 || !isFields(value)) return outer;
  const inner = normalizeKeysAlong(value, rest);
  return inner.ok ? ok({ ...outer.value, [key]: inner.value }) : inner;
}

function nameOf(path: string, own: string, { name, object }: NetworkConfig): Result<string> {
  if (own !== '' && object === undefined && name !== undefined && name !== own)
    return refuseBadFile(path, `the network is named ${own}, not ${name}: omit --network`);
  if (own === '' && name === undefined) {
    const advice = 'pass the metadata.name of its NetworkAttachmentDefinition with --network';
    return refuseBadFile(path, `the network has no "name": ${advice}, or import the whole object`);
  }
  const checked = checkNetworkName(own || (name ?? ''));
  return checked.ok ? checked : refuseBadFile(path, checked.error.message);
}

function readConfig(path: string, name: string | undefined): Result<NetworkConfig> {
  const read = readDocuments(path, 'network file');
  if (!read.ok) return read;
  const { items, isJson } = read.value;
  const objects = items.filter(({ fields }) => fields['kind'] === 'NetworkAttachmentDefinition');
  if (objects.length === 0) {
    const [only] = items;
    if (isJson && items.length === 1 && only?.fields['kind'] === undefined)
      return ok({ value: only?.fields, name });
    return refuseBadFile(
      path,
      'it is neither a CNI network in JSON nor a NetworkAttachmentDefinition',
    );
  }
  const chosen = objects.filter((each) => name === undefined || namesOf(each).includes(name));
  const [object] = chosen;
  if (object === undefined || chosen.length > 1) {
    const all = objects.map((each) => namesOf(each).at(-1)).join(', ');
    return refuseBadFile(
      path,
      `select one NetworkAttachmentDefinition with --network: it has ${all}`,
    );
  }
  const { spec } = object.fields;
  const text = stringOrEmpty(isFields(spec) ? spec['config'] : '');
  if (text.trim() === '')
    return refuseBadFile(
      path,
      'spec.config is not a string of JSON: if Multus reads this network from a file on each host, import that file',
    );
  const value = parseJson(`spec.config of ${path}`, text);
  return value.ok ? ok({ value: value.value, name: namesOf(object)[0], object }) : value;
}

/** Returns the names that select a Kubernetes object: `NAME`, and `NAMESPACE/NAME` if it has a namespace. */
function namesOf({ fields: { metadata } }: DocumentItem): readonly string[] {
  const { name, namespace } = isFields(metadata) ? metadata : ({} as Fields);
  if (typeof name !== 'string') return [];
  return typeof namespace === 'string' ? [name, `${namespace}/${name}`] : [name];
}

type MainPlugin = Pick<NetworkFile, 'main' | 'ipam'> & { readonly at: number };

/** Finds the network's only plugin that uses IPAM. Its `ipam.type` must be `type`. */
function findMainPlugin(
  path: string,
  plugins: readonly unknown[],
  type: string,
): Result<MainPlugin> {
  const found: MainPlugin[] = [];
  for (const [at, plugin] of plugins.entries()) {
    const main = normalizeConfig(path, plugin);
    if (!main.ok) return main;
    const ipam = normalizeKeys(isFields(main.value['ipam']) ? main.value['ipam'] : {}, ['type']);
    if (!ipam.ok) return refuseBadFile(path, `ipam ${ipam.error.message}`);
    // Default to host-local for flannel, which calls that plugin unless its file names another.
    const defaultIpam = main.value['type'] === 'flannel' ? { type: 'host-local' } : {};
    const whole: Fields = { ...defaultIpam, ...ipam.value };
    if (whole['type']) found.push({ at, main: main.value, ipam: whole });
  }
  const [first] = found;
  if (first === undefined) return refuseBadFile(path, 'the network has no "ipam" with a "type"');
  if (found.length > 1)
    return refuseBadFile(
      path,
      `${found.length} plugins have an "ipam", and import replaces exactly one: make each a network of its own`,
    );
  if (first.ipam['type'] === type) return ok(first);
  const mismatchText = `The ipam of ${path} is ${JSON.stringify(first.ipam['type'])}, not ${type}`;
  return refuse('other-ipam', `${mismatchText}. Nothing was changed.`);
}

/** False for a pipe, a device, or a name such as `/dev/stdin`: import can read these but not replace them. */
export function isRewritable(path: string): boolean {
  const isAlias = /^\/(dev\/(std|fd\/)|proc\/[^/]+\/fd\/)/.test(resolve(path));
  return !isAlias && statSync(path, { throwIfNoEntry: false })?.isFile() === true;
}

/** The path of the backup of a network's file. Runtimes ignore files with this suffix. */
export function backupPath(path: string): string {
  return `${path}.before-hedgerow`;
}

/**
 * Reads the network's original file: the backup, if an import has already rewritten it. A later run needs it, because
 * containers may still have started with the old configuration. Codes: those of `readNetworkFile`.
 */
export function readOriginalFile(
  path: string,
  type: string,
  name?: string,
): Result<{ readonly file: NetworkFile; readonly isConverted: boolean }> {
  const current = readNetworkFile(path, type, name);
  if (current.ok) return ok({ file: current.value, isConverted: false });
  if (!existsSync(backupPath(path))) return current;
  const converted = readNetworkFile(path, 'hedgerow-ipam', name);
  if (!converted.ok) return current;
  const backup = readNetworkFile(
    backupPath(path),
    type,
    name ?? (converted.value.isObject ? undefined : converted.value.name),
  );
  return backup.ok ? ok({ file: backup.value, isConverted: true }) : backup;
}
