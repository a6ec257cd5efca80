// The surface of the programs: commands, flags, exit codes, configuration, routes, `ipam` keys and metrics.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorCode } from '@hedgerow/cni';
import { must } from '@hedgerow/core';
import { startHealth } from '../../../packages/node-agent/src/api/health.ts';
import { createMetrics, type MeasuredAgent } from '../../../packages/node-agent/src/api/metrics.ts';
import { openApi } from '../../../packages/node-agent/src/api/openApi.ts';
import responses from '../../../packages/node-agent/src/api/responses.json' with { type: 'json' };
import { createApi } from '../../../packages/node-agent/src/api/server.ts';
import { testAgent } from '../../../packages/node-agent/src/api/testAgent.ts';
import {
  allOptions,
  envVariableName,
  keysOf,
} from '../../../packages/node-agent/src/cli/config/index.ts';
import { fileSchema } from '../../../packages/node-agent/src/cli/config/schema.ts';
import { exitCodeOf, exitCodes } from '../../../packages/node-agent/src/cli/exitCodes.ts';
import { fullCommandName } from '../../../packages/node-agent/src/cli/program.ts';
import { type Command, program } from '../../generators/commandsPage.ts';
import { root } from '../../generators/entries.ts';
import { type JsonSchema, type NamedItem, type Shape, shapeOfSchema, unionOf } from './shapes.ts';

export async function programItems(): Promise<readonly NamedItem[]> {
  return [
    ...commandItems(program()),
    ...exitCodeItems(),
    ...configItems(),
    ...operationItems(),
    ...(await routeItems()),
    ...ipamKeyItems(),
    ...(await metricItems()),
  ];
}

function readItem(name: string, shape: Shape = 'unknown'): NamedItem {
  return [name, { use: 'read', shape }];
}

function writtenItem(name: string, shape: Shape = 'unknown'): NamedItem {
  return [name, { use: 'write', shape }];
}

/** A command and those below it, each as an object that the user writes: its flags and arguments are the fields. */
export function commandItems(command: Command): readonly NamedItem[] {
  const text = (choices?: readonly string[]): Shape =>
    choices === undefined ? 'string' : unionOf(choices.map((choice) => JSON.stringify(choice)));
  const flags = command.options.flatMap((option) => {
    const shape = unionOf([
      ...(option.required ? [] : ['switch']),
      ...(option.required || option.optional ? [text(option.argChoices)] : []),
    ]);
    const names = [option.long, option.short].filter((name) => name !== undefined);
    return names.map((name, at) => [option.mandatory && at === 0 ? name : `${name}?`, shape]);
  });
  const positionals = command.registeredArguments.map(({ required, variadic, argChoices }, at) => [
    `argument ${at + 1}${required ? '' : '?'}`,
    unionOf([text(argChoices), ...(variadic ? ['list'] : [])]),
  ]);
  const fields = Object.fromEntries([...positionals, ...flags]);
  return [
    writtenItem(`command ${fullCommandName(command)}`, { fields }),
    ...command.commands.flatMap(commandItems),
  ];
}

/** The strings of a list that its module keeps private. */
function readSourceList(path: string, name: string): readonly string[] {
  const source = readFileSync(join(root, path), 'utf8');
  const list = new RegExp(`const ${name}\\b[^=]*=[^[]*\\[([^\\]]*)\\]`).exec(source)?.[1];
  if (list === undefined) throw new Error(`${path} has no list "${name}": update programs.ts`);
  return Array.from(list.matchAll(/'([\w-]+)'/g), ([, word = '']) => word);
}

function exitCodeItems(): readonly NamedItem[] {
  return [
    ...Object.entries(exitCodes).map(([name, { code }]) =>
      readItem(`exit code ${name}`, `${code}`),
    ),
    ...readSourceList('packages/node-agent/src/cli/exitCodes.ts', 'usageRefusals').map((code) =>
      readItem(`exit code of error ${code}`, `${exitCodeOf({ code, message: '' })}`),
    ),
    ...Object.entries(errorCode).map(([name, code]) =>
      readItem(`CNI error code ${name}`, `${code}`),
    ),
  ];
}

function configItems(): readonly NamedItem[] {
  const schema = fileSchema.toJSONSchema({ io: 'input', unrepresentable: 'any' }) as JsonSchema;
  // The loader renames a former key before it applies the schema.
  const properties = Object.fromEntries(
    allOptions.flatMap((option) =>
      keysOf(option).map((key) => [key, schema.properties?.[option.key] ?? {}]),
    ),
  );
  return [
    writtenItem('configuration file', shapeOfSchema({ ...schema, properties }, 'write')),
    ...allOptions
      .flatMap(keysOf)
      .map((key) => writtenItem(`environment variable ${envVariableName(key)}`)),
  ];
}

function ipamKeyItems(): readonly NamedItem[] {
  const keys = readSourceList('packages/cni/src/contract/ipamKeys.ts', 'knownKeys');
  return keys.map((key) => writtenItem(`ipam key ${key}`));
}

interface Body {
  readonly content: { readonly 'application/json': { readonly schema: JsonSchema } };
}

interface Operation {
  readonly requestBody?: Body;
  readonly parameters?: readonly { name: string; required: boolean; schema: JsonSchema }[];
  readonly responses: Readonly<Record<string, Body>>;
}

/** A copy with each `$ref` replaced by the schema that it names. */
function withoutReferences(part: unknown): unknown {
  const schemas: Readonly<Record<string, unknown>> = responses.schemas;
  return JSON.parse(JSON.stringify(part), (_, value) =>
    value?.$ref ? withoutReferences(schemas[value.$ref.split('/').at(-1)]) : value,
  );
}

function operationItems(): readonly NamedItem[] {
  const paths = withoutReferences(openApi()['paths']) as Record<string, Record<string, Operation>>;
  const schemaOf = ({ content }: Body): JsonSchema => content['application/json'].schema;
  return Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).flatMap(([method, { requestBody, parameters = [], responses }]) => {
      const route = `${method.toUpperCase()} ${path}`;
      const query = {
        type: 'object',
        properties: Object.fromEntries(parameters.map(({ name, schema }) => [name, schema])),
        required: parameters.filter(({ required }) => required).map(({ name }) => name),
      };
      const request = requestBody === undefined ? query : schemaOf(requestBody);
      return [
        writtenItem(`request of ${route}`, shapeOfSchema(request, 'write')),
        ...Object.entries(responses).map(([status, body]) =>
          readItem(`response ${status} of ${route}`, shapeOfSchema(schemaOf(body), 'read')),
        ),
      ];
    }),
  );
}

/** The routes that the local API serves, streams included, and those of the health listener. */
async function routeItems(): Promise<readonly NamedItem[]> {
  const items = createApi(testAgent).routes.map(({ method, path }) =>
    readItem(`route ${method} ${path}`),
  );
  const metrics = { contentType: 'text/plain', text: async () => '' };
  const health = must(await startHealth('127.0.0.1:0', testAgent, metrics));
  for (const path of ['/healthz', '/readyz', '/metrics']) {
    const response = await fetch(`http://127.0.0.1:${health.port}${path}`);
    await response.text();
    if (response.status !== 404) items.push(readItem(`route GET ${path}`));
  }
  await health.close();
  return items;
}

/** Each metric with its type and labels, from an agent that has a sample for each. */
async function metricItems(): Promise<readonly NamedItem[]> {
  const pools = [{ name: 'default', holdings: [], free: { committed: 1, reserve: 1 } }];
  const traffic = { sent: 1, received: 1 };
  const agent = {
    ...testAgent,
    status: () => ({ ...testAgent.status(), pools, alarms: [{ code: 'dispute', message: '' }] }),
    counts: () => ({ registerWrites: 1, messages: traffic, bytes: traffic }),
    takeAdds: () => [{ isGiven: true, ms: 1 }],
    poolCounts: async () => [
      { pool: 'default', used: 1, free: 2, reserve: 3, static: 4, withheld: 5, capacity: 6 },
    ],
    podUse: async () => [{ pod: 'lab/web', pool: 'default', addresses: 1 }],
    on: () => undefined,
    off: () => undefined,
  };
  const metrics = createMetrics(agent as unknown as MeasuredAgent, '0');
  const text = await metrics.text();
  metrics.stop();
  return Array.from(text.matchAll(/^# TYPE (\S+) (\S+)\n(.*)/gm), ([, name, type, sample = '']) => {
    const labels = Array.from(sample.matchAll(/(\w+)="/g), ([, key]) => [`label ${key}`, 'string']);
    return readItem(`metric ${name}`, {
      fields: { type: `"${type}"`, ...Object.fromEntries(labels) },
    });
  });
}
