// The JSON Schemas of the local API's responses, generated from their types and comments.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createGenerator } from 'ts-json-schema-generator';
import { root } from './entries.ts';

/** The generated file, which `/openapi.json` includes. */
export const responsesFile: string = join(root, 'packages/node-agent/src/api/responses.json');

/** TypeScript has no integer type. Every number in a response is an integer, except in these fields. */
const FRACTIONAL = new Set(['share', 'lastHeardMs', 'triedMs', 'forgetInMs']);

/** The contents of `responsesFile`. Takes seconds. */
export function responseSchemas(): string {
  const { properties, definitions } = createGenerator({
    path: join(root, 'packages/node-agent/src/api/operations.ts'),
    tsconfig: join(root, 'tests/generators/tsconfig.json'),
    // The build checks types.
    skipTypeCheck: true,
    topRef: false,
  }).createSchema('Responses');
  const $comment = 'Written by `npm run api` from the type `Responses` in operations.ts.';
  const all = { $comment, routes: properties, schemas: definitions };
  return `${JSON.stringify(all, forOpenApi, 2)}\n`;
}

/** The names of the types that `responsesFile` describes. */
export function responseNames(): ReadonlySet<string> {
  return new Set(Object.keys(JSON.parse(readFileSync(responsesFile, 'utf8')).schemas));
}

/** Points references at the document's components, and marks integers. */
function forOpenApi(key: string, value: unknown): unknown {
  if (key === '$ref') return String(value).replace('#/definitions/', '#/components/schemas/');
  if (!(value instanceof Object && 'type' in value) || FRACTIONAL.has(key)) return value;
  const narrow = (type: unknown): unknown => (type === 'number' ? 'integer' : type);
  const { type } = value;
  return { ...value, type: Array.isArray(type) ? type.map(narrow) : narrow(type) };
}
