/** The file of a CNI network, whose IPAM plugin is to be another one: https://www.cni.dev/docs/spec/#section-1-network-configuration-format */
import { existsSync } from 'node:fs';
import { ok, type Result, refuse } from '@hedgerow/core';
import { fileErrorText, readInputText } from '../report/index.ts';

/** JSON as it was read. */
export type Fields = Readonly<Record<string, unknown>>;

/** See the head of this file. */
export interface NetworkFile {
  readonly path: string;
  readonly name: string;
  /** The plugin that has the `ipam`, which makes the interface. */
  readonly main: Fields;
  readonly ipam: Fields;
  /** The whole file with another `ipam`; all else stays. */
  withIpam(ipam: Fields): string;
}

/** Reads a list, or a single plugin, whose `ipam` is of this type. Codes: `input`, `other-ipam`. */
export function readNetworkFile(path: string, type: string): Result<NetworkFile> {
  const all = readJson(path);
  if (!all.ok) return all;
  const { plugins, name } = all.value;
  const list = Array.isArray(plugins) ? plugins.filter(isFields) : [all.value];
  const main = list.find(({ ipam }) => isFields(ipam));
  if (main === undefined || typeof name !== 'string') {
    return refuse('input', `${path} is no network with a name and an ipam.`);
  }
  const ipam = main['ipam'] as Fields;
  if (ipam['type'] !== type) {
    const has = `The ipam of ${path} is ${JSON.stringify(ipam['type'])}, not ${type}`;
    return refuse('other-ipam', `${has}. Nothing was changed.`);
  }
  const change = (plugin: Fields, by: Fields): Fields =>
    plugin === main ? { ...plugin, ipam: by } : plugin;
  const withIpam = (by: Fields): string => {
    const changed = Array.isArray(plugins)
      ? { ...all.value, plugins: plugins.map((each) => change(each, by)) }
      : change(all.value, by);
    return `${JSON.stringify(changed, undefined, 2)}\n`;
  };
  return ok({ path, name, main, ipam, withIpam });
}

/** Where the file of a network is kept as it was: runtimes read no file with such an ending. */
export function keptPath(path: string): string {
  return `${path}.before-hedgerow`;
}

/**
 * The file as it was before its network was taken over, if it was: containers may have come by it since. Codes: those of
 * `readNetworkFile`.
 */
export function readFormerFile(
  path: string,
  type: string,
): Result<{ readonly file: NetworkFile; readonly isDone: boolean }> {
  const isDone = existsSync(keptPath(path)) && !readNetworkFile(path, type).ok;
  const file = readNetworkFile(isDone ? keptPath(path) : path, type);
  return file.ok ? ok({ file: file.value, isDone }) : file;
}

/** A file that has one JSON object. Code: `input`. */
export function readJson(path: string): Result<Fields> {
  try {
    const read: unknown = JSON.parse(readInputText(path, 'IPPool dump'));
    return isFields(read) ? ok(read) : refuse('input', `${path} must have a JSON object.`);
  } catch (error) {
    const why = error instanceof SyntaxError ? error.message : fileErrorText(error);
    return refuse('input', `${path} cannot be read: ${why}.`);
  }
}

/** True for an object that is no list. */
export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Objects of a list, whatever else is in there. */
export function fieldsIn(value: unknown): readonly Fields[] {
  return Array.isArray(value) ? value.filter(isFields) : [];
}

/** '' for what is no text. */
export function textOf(value: unknown): string {
  return typeof value === 'string' ? value : '';
}
