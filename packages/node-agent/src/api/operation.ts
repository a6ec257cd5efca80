/** The shape of the local API's operations. The server, the OpenAPI description and the client's types all come from them. */
import type { Result } from '@hedgerow/core';
import * as z from 'zod';
import type { AgentHandle } from './handle.ts';

/** The types of one route. `Input` is the query of a GET or the JSON body of a POST. */
export interface Route<Input, Output> {
  readonly input: Input;
  readonly output: Output;
}

/** An input or an output without fields. */
export type Nothing = Readonly<Record<string, never>>;

/** The schema of `Nothing`. */
export const emptyInput: z.ZodType<Nothing> = z.strictObject({});

/** How the agent serves a route. */
interface Handler<Input, Output> {
  readonly id: string;
  readonly summary: string;
  readonly input: z.ZodType<Input>;
  /** Handles one request. The server has already validated `input` against the schema. `signal` aborts when the client disconnects. */
  run(
    agent: AgentHandle,
    input: Input,
    signal: AbortSignal,
    /** The content of `input.data`, if that is too large for a string. */
    file?: Uint8Array,
  ): Result<Output> | Promise<Result<Output>>;
}

/** One handler for each route, keyed by `METHOD /path`. The compiler checks its input schema and its result against the route's types. */
export type Handlers<Routes> = {
  readonly [Key in keyof Routes]: Routes[Key] extends Route<infer Input, infer Output>
    ? Handler<Input, Output>
    : never;
};

/** A handler with its method and path. */
export interface Operation extends Handler<unknown, unknown> {
  readonly method: 'GET' | 'POST';
  readonly path: string;
}

/** The handlers as a list, in their order. */
export function operationsOf(
  handlers: Readonly<Record<string, Handler<unknown, unknown>>>,
): readonly Operation[] {
  return Object.entries(handlers).map(([route, handler]) => {
    const [method, path] = route.split(' ') as [Operation['method'], string];
    return { ...handler, method, path };
  });
}

/** The schema of a base64 string. */
export const base64: z.ZodType<string> = z.base64().max(8192);

/** A signed order as JSON carries it: the signature is in base64. */
export type WithBase64Signature<T> = Omit<T, 'signature'> & { readonly signature: string };

/** Decodes a base64 string. */
export function fromBase64(text: string): Uint8Array {
  return Uint8Array.from(Buffer.from(text, 'base64'));
}
