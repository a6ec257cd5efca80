/** The shape of what the local API can do. */
import type { Result } from '@hedgerow/core';
import * as z from 'zod';
import type { AgentHandle } from './handle.ts';

/** One operation. `input` describes the query of a GET and the JSON body of a POST. */
export interface Operation<Input = unknown, Output = unknown> {
  readonly id: string;
  readonly method: 'GET' | 'POST';
  readonly path: string;
  readonly summary: string;
  readonly input: z.ZodType<Input>;
  readonly output: z.ZodType<Output>;
  /** `input` has passed the schema. */
  run(agent: AgentHandle, input: Input): Result<Output> | Promise<Result<Output>>;
}

/** The input of an operation that takes none. */
export const nothing: z.ZodType<Readonly<Record<string, never>>> = z.strictObject({});

/** An operation of the table. What `run` gets and returns has the types of the two schemas. */
export function operation<Input, Output>(described: Operation<Input, Output>): Operation {
  return described;
}
