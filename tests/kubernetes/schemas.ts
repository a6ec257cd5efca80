// What Kubernetes takes, by version: the types that its own client for JavaScript was generated with, out of the published schema.
// Fetched from npm, once for a tree.

import { existsSync, mkdirSync, mkdtempSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { moveIntoCache } from '../../scripts/setup/moveIntoCache.mjs';
import { mustRun } from '../support/run.ts';

const cacheDir = fileURLToPath(new URL('../../.cache/kubernetes', import.meta.url));

/** Versions of `@kubernetes/client-node`, by the version of Kubernetes that each is for. */
export const clientVersions = { '1.32': '1.0.0', '1.36': '2.0.2' } as const;

/** Everything that is wrong with an object, a line each. */
export type Check = (kind: string, value: unknown) => readonly string[];

/** The check for one version of Kubernetes. */
export async function loadSchemaCheck(kubernetes: keyof typeof clientVersions): Promise<Check> {
  const version = clientVersions[kubernetes];
  const folder = join(cacheDir, version);
  if (!existsSync(folder)) await fetchClient(version, folder);
  const models = join(folder, 'package/dist/gen/models');
  const read = (type: string): string => readFileSync(join(models, `${type}.d.ts`), 'utf8');
  const head = new RegExp(`spec version: (v|release-)${kubernetes.replace('.', '\\.')}\\b`);
  if (!head.test(read('V1Pod'))) throw new Error(`${version} is not for ${kubernetes}`);
  const types = new Map<string, Fields>();
  const fieldsOf = (type: string): Fields => {
    const known = types.get(type) ?? parseFields(read(type));
    types.set(type, known);
    return known;
  };
  return (kind, value) => problems(`V1${kind}`, value, kind, fieldsOf);
}

async function fetchClient(version: string, folder: string): Promise<void> {
  mkdirSync(dirname(folder), { recursive: true });
  const tempDir = mkdtempSync(`${folder}.`);
  const options = { timeoutMs: 300_000 };
  const packArgs = ['pack', '--silent', `@kubernetes/client-node@${version}`];
  const { stdout } = await mustRun('npm', [...packArgs, '--pack-destination', tempDir], options);
  await mustRun('tar', ['-xzf', join(tempDir, stdout.trim()), '-C', tempDir], options);
  moveIntoCache(tempDir, folder);
}

/** By name: the type, and whether it has to be there. */
type Fields = ReadonlyMap<string, { readonly type: string; readonly isNeeded: boolean }>;

function parseFields(text: string): Fields {
  const found = text.matchAll(/^ {4}'(\w+)'(\?)?: (\{[^}]*\}|[^;{]+);$/gm);
  return new Map(
    [...found].map(([, name = '', optional, type = '']) => {
      return [name, { type: type.replace(/\s+/g, ' '), isNeeded: optional === undefined }];
    }),
  );
}

/** What a value of a plain type is in JSON. */
const primitiveTypes: Readonly<Record<string, readonly string[]>> = {
  string: ['string'],
  Date: ['string'],
  number: ['number'],
  boolean: ['boolean'],
  IntOrString: ['number', 'string'],
};

function problems(
  type: string,
  value: unknown,
  path: string,
  fieldsOf: (type: string) => Fields,
): readonly string[] {
  const allowed = primitiveTypes[type];
  if (allowed !== undefined)
    return allowed.includes(typeof value)
      ? []
      : [`${path}: ${JSON.stringify(value)} is no ${type}`];
  const itemType = /^Array<(.*)>$/.exec(type)?.[1];
  if (itemType !== undefined) {
    if (!Array.isArray(value)) return [`${path} is no list`];
    return value.flatMap((item, index) => problems(itemType, item, `${path}[${index}]`, fieldsOf));
  }
  if (typeof value !== 'object' || value === null) return [`${path} is no object`];
  const entries = Object.entries(value);
  const valueType = /^\{ \[key: string\]: (.*); \}$/.exec(type)?.[1];
  if (valueType !== undefined)
    return entries.flatMap(([name, item]) =>
      problems(valueType, item, `${path}.${name}`, fieldsOf),
    );
  const fields = fieldsOf(type);
  const missing = [...fields].filter(([name, { isNeeded }]) => isNeeded && !(name in value));
  return [
    ...missing.map(([name]) => `${path} lacks ${name}`),
    ...entries.flatMap(([name, item]) => {
      const field = fields.get(name);
      if (field === undefined) return [`${path}.${name} is not known`];
      return problems(field.type, item, `${path}.${name}`, fieldsOf);
    }),
  ];
}
