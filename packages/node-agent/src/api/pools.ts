/** Operations on pools. What changes one comes signed by an authority: see `POST /v1/members`. */
import { ok } from '@hedgerow/core';
import * as z from 'zod';
import { nothing, type Operation, operation } from './operation.ts';
import { additionPlanSchema, poolPlanSchema, poolsSchema } from './poolSchemas.ts';

/** See `Operation`. */
export const pools: readonly Operation[] = [
  operation({
    id: 'listPools',
    method: 'GET',
    path: '/v1/pools',
    summary: 'What pools are like, and what containers here have of them that nobody gets any more',
    input: nothing,
    output: poolsSchema,
    run: (agent) => ok(agent.pools()),
  }),
  operation({
    id: 'getPoolChange',
    method: 'GET',
    path: '/v1/pools/change',
    summary: 'What an authority signs to change a pool; `set` has a KEY=VALUE on each line',
    input: z.strictObject({
      pool: z.string().min(1).max(63),
      set: z.string().min(1).max(8192),
      writer: z.string().min(1).max(128),
    }),
    output: poolPlanSchema,
    run: (agent, { pool, set, writer }) => agent.planPool(pool, set.split('\n'), writer),
  }),
  operation({
    id: 'getPoolAddition',
    method: 'GET',
    path: '/v1/pools/addition',
    summary:
      'What an authority signs to add a pool, written as for `init`; refused as `same` once it is there',
    input: z.strictObject({
      pool: z.string().min(1).max(8192),
      writer: z.string().min(1).max(128),
    }),
    output: additionPlanSchema,
    run: (agent, { pool, writer }) => agent.planAddition(pool, writer),
  }),
];
