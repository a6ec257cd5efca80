/** The OpenAPI 3.1 description of the local API. Inputs come from the operations' schemas, and responses from their types. */
import * as z from 'zod';
import type { Operation } from './operation.ts';
import { operations } from './operations.ts';
import responses from './responses.json' with { type: 'json' };

const responseSchemaByRoute: Readonly<Record<string, object>> = responses.routes;

/** The schema of every response with a 4xx or 5xx status. */
const errorSchema = z.toJSONSchema(z.object({ code: z.string(), message: z.string() }));

/** Builds the OpenAPI document as plain data. */
export function openApi(): Readonly<Record<string, unknown>> {
  const paths: Record<string, Record<string, unknown>> = {};
  for (const operation of operations) {
    const { method, path } = operation;
    paths[path] = { ...paths[path], [method.toLowerCase()]: describeOperation(operation) };
  }
  return {
    openapi: '3.1.0',
    info: {
      title: 'Hedgerow local API',
      version: '1',
      description:
        'Served on the Unix socket api.sock in the run directory. Only the owner of the socket can connect.',
    },
    paths,
    components: { schemas: responses.schemas },
  };
}

function describeOperation(operation: Operation): Readonly<Record<string, unknown>> {
  const { id, summary, method, path } = operation;
  return {
    operationId: id,
    summary,
    ...describeInput(operation),
    responses: {
      200: { description: 'Success', ...jsonContent(responseSchemaByRoute[`${method} ${path}`]) },
      default: { description: 'Error', ...jsonContent(errorSchema) },
    },
  };
}

function describeInput({ method, input }: Operation): Readonly<Record<string, unknown>> {
  if (method === 'POST') return { requestBody: jsonContent(z.toJSONSchema(input)) };
  const { properties = {}, required = [] } = z.toJSONSchema(input);
  const parameters = Object.entries(properties).map(([name, schema]) => ({
    name,
    in: 'query',
    required: required.includes(name),
    schema,
  }));
  return { parameters };
}

function jsonContent(schema: unknown): Readonly<Record<string, unknown>> {
  return { content: { 'application/json': { schema } } };
}
