/** Reads the JSON and YAML files of runtimes and kubectl, which hold one object, a list, or several YAML documents. */
import { statSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { ok, type Result, refuse } from '@hedgerow/core';
import { stringify } from 'yaml';
import { fileErrorText } from '../../support/fileErrorText.ts';
import { type InputKind, readInputText } from '../../support/inputFile.ts';
import { shortened } from '../../support/text.ts';
import { type Fields, isFields, refuseBadFile } from './goJson.ts';
import { type KeyPath, parseYaml, withScalarReplaced, type Yaml } from './kubectlYaml.ts';

/** One object in a JSON or YAML file that an import reads. */
export interface DocumentItem {
  readonly fields: Fields;
  /** The text of the whole file with this item's `spec.config` replaced. */
  withConfig(config: string): string;
}

/** The objects of a file, with Kubernetes lists unpacked. */
export interface Documents {
  readonly items: readonly DocumentItem[];
  readonly isJson: boolean;
}

interface ParsedDocument {
  readonly value: unknown;
  replaced(keys: KeyPath, text: string): string;
}

/** The text of each pipe, by path. A pipe can be read only once, but an import reads its files several times. */
const pipeContents = new Map<string, string>();

/** The text of a file. Code: `input`. */
export function readText(path: string, kind: InputKind): Result<string> {
  try {
    const text = pipeContents.get(path) ?? readInputText(path, kind);
    if (!statSync(path).isFile()) pipeContents.set(path, text);
    return ok(text);
  } catch (error) {
    return refuse('input', `${path} cannot be read: ${fileErrorText(error)}. Nothing was changed.`);
  }
}

/**
 * Reads the objects of a JSON or YAML file. Text that begins like JSON, or like a comment or code fence around JSON,
 * must be valid JSON unless it has Kubernetes objects. Any other text is read as YAML. Code: `input`.
 */
export function readDocuments(path: string, kind: InputKind): Result<Documents> {
  const text = readText(path, kind);
  if (!text.ok) return text;
  const json = /^\s*[{[/`]/.test(text.value) ? fromJson(path, text.value) : undefined;
  const isJson = json?.ok === true;
  const parsed = isJson ? json : parseYamlFallback(path, text.value, json);
  if (!parsed.ok) return parsed;
  const items: DocumentItem[] = [];
  for (const { value, replaced } of parsed.value) {
    if (isFields(value) && isFields(value['metadata']) && value['metadata']['continue'])
      return refuseBadFile(
        path,
        'it is one page of a longer list: save the whole list with kubectl',
      );
    for (const [keys, fields] of unpackList(value)) {
      if (!isFields(fields)) return refuseBadFile(path, 'it must contain JSON or YAML objects');
      items.push({ fields, withConfig: (config) => replaced([...keys, 'spec', 'config'], config) });
    }
  }
  return parsed.value.length > 0 ? ok({ items, isJson }) : refuseBadFile(path, 'it is empty');
}

function unpackList(value: unknown): readonly (readonly [KeyPath, unknown])[] {
  if (Array.isArray(value)) return value.map((each, at) => [[at], each]);
  if (!isFields(value) || !('items' in value)) return [[[], value]];
  const items = value['items'] ?? [];
  return Array.isArray(items) ? items.map((each, at) => [['items', at], each]) : [[[], items]];
}

/** Parses the text of the file at `path` as JSON. Code: `input`. */
export function parseJson(path: string, text: string): Result<unknown> {
  try {
    return ok(JSON.parse(text));
  } catch (error) {
    return refuseBadFile(
      path,
      `it is not valid JSON: ${(error as Error).message.replaceAll(/\s+/g, ' ')}`,
    );
  }
}

/** Formats a value as JSON, for a file that an import writes. */
export function jsonText(value: unknown): string {
  return `${JSON.stringify(value, undefined, 2)}\n`;
}

function fromJson(path: string, text: string): Result<readonly ParsedDocument[]> {
  const parsed = parseJson(path, text);
  if (!parsed.ok) return parsed;
  const { value } = parsed;
  return ok([
    { value, replaced: (keys, replacement) => jsonText(replaceAt(value, keys, replacement)) },
  ]);
}

function replaceAt(value: unknown, keys: KeyPath, replacement: string): unknown {
  const [key, ...rest] = keys;
  if (key === undefined) return replacement;
  if (Array.isArray(value))
    return value.map((x, at) => (at === key ? replaceAt(x, rest, replacement) : x));
  return { ...(value as Fields), [key]: replaceAt((value as Fields)[key], rest, replacement) };
}

/**
 * Parses the text as YAML. If the text has already failed to parse as JSON, `json` is that failure. The YAML result
 * then counts only if it consists of Kubernetes objects, and otherwise `json` is returned. The exception exists because
 * kubectl also accepts consecutive JSON objects, and YAML in braces.
 */
function parseYamlFallback(
  path: string,
  text: string,
  json: Result<readonly ParsedDocument[]> | undefined,
): Result<readonly ParsedDocument[]> {
  if (json === undefined) return fromYaml(path, text);
  const yaml = fromYaml(path, separateObjects(text));
  const isObject = ({ value }: ParsedDocument): boolean => isFields(value) && 'kind' in value;
  return yaml.ok && yaml.value.length > 0 && yaml.value.every(isObject) ? yaml : json;
}

/** Turns JSON objects that follow each other into YAML documents. */
export function separateObjects(text: string): string {
  return text.replaceAll(/}[ \t\r\n]*\n(?={)/g, '}\n---\n');
}

function fromYaml(path: string, text: string): Result<readonly ParsedDocument[]> {
  try {
    const yaml = parseYaml(text);
    const values = valuesOf(yaml);
    const parsed = yaml.documents.map((document, at): ParsedDocument => {
      const withValueReplaced: ParsedDocument['replaced'] = (keys, replacement) => {
        const edited = /^\s*{/.test(text)
          ? undefined
          : withScalarReplaced(yaml, document, keys, replacement);
        const singleLine = replacement.trim().replaceAll(/\n */g, ' ');
        if (edited && hasValues(edited, replaceAt(values, [at, ...keys], singleLine)))
          return edited;
        // Serialize all documents again. An alias or a repeated key leads to the value, so it cannot be edited in
        // place.
        return (replaceAt(values, [at, ...keys], replacement) as readonly unknown[])
          .flatMap((each) => (each === null ? [] : stringify(each, { compat: 'yaml-1.1' })))
          .join('---\n');
      };
      return { value: values[at], replaced: withValueReplaced };
    });
    return ok(parsed.filter(({ value }) => value !== null));
  } catch (error) {
    return invalidYamlRefusal(path, error as Error);
  }
}

function valuesOf({ documents }: Yaml): readonly unknown[] {
  return documents.map((document) => document.toJS());
}

function hasValues(text: string, values: unknown): boolean {
  try {
    return isDeepStrictEqual(valuesOf(parseYaml(text)), values);
  } catch {
    return false;
  }
}

function invalidYamlRefusal(path: string, { message }: Error): Result<never> {
  return refuseBadFile(
    path,
    `it is neither JSON nor YAML: ${shortened(message.replace(/:?\n.*/s, ''))}`,
  );
}
