/** Prepares saved Kubernetes objects for `kubectl apply`, so that it works even if they have since changed. */
import { isDeepStrictEqual } from 'node:util';
import { stringify } from 'yaml';
import { jsonText, separateObjects } from './documents.ts';
import { isFields } from './goJson.ts';
import { parseYaml } from './kubectlYaml.ts';

/** The fields of `metadata` that the API server sets. It refuses an object in which they are out of date. */
const serverFields = ['resourceVersion', 'uid', 'creationTimestamp', 'generation', 'managedFields'];

/**
 * Removes the fields that the API server sets from a valid file of Kubernetes objects. A file without them is returned
 * unchanged.
 */
export function withoutServerFields(text: string): string {
  const isJson = /^\s*[{[]/.test(text);
  const { documents } = parseYaml(isJson ? separateObjects(text) : text);
  const values = documents.map((document) => document.toJS()).filter((value) => value !== null);
  const cleaned = values.map(stripObject);
  if (isDeepStrictEqual(cleaned, values)) return text;
  if (isJson) return cleaned.map(jsonText).join('');
  return cleaned.map((value) => stringify(value, { compat: 'yaml-1.1' })).join('---\n');
}

function stripObject(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(stripObject);
  if (!isFields(value)) return value;
  const { items, metadata } = value;
  if (Array.isArray(items)) return { ...value, items: items.map(stripObject) };
  if (!isFields(metadata)) return value;
  const userFields = Object.entries(metadata).filter(([key]) => !serverFields.includes(key));
  return { ...value, metadata: Object.fromEntries(userFields) };
}
