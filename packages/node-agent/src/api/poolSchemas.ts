/** The shapes of answers about pools. */

import type { PropertiesBody } from '@hedgerow/core/entries';
import type { Pool } from '@hedgerow/core/pool';
import * as z from 'zod';
import type { AdditionPlan, PoolPlan, PoolReport } from '../report/index.ts';
import { addressesSchema } from './schemas.ts';

const poolSchema: z.ZodType<PoolReport> = z.object({
  name: z.string(),
  prefix: z.string(),
  blockLength: z.int(),
  subnet: z.enum(['pool', 'block']),
  gateway: z.string().exactOptional(),
  exclude: z.array(z.string()),
  routes: z.enum(['default', 'none']),
  restMs: z.int().min(0),
  stickyMs: z.int().min(0),
  quota: z.int().min(1).max(100),
  lowFree: z.int().min(1),
  highFree: z.int().min(0),
  reserveBlocks: z.int().min(0),
  kept: addressesSchema,
});

/** What an authority signs. `null`: the pool says nothing of it from then on. */
export const changeSchema: z.ZodType<PropertiesBody> = z.object({
  network: z.string(),
  pool: z.string(),
  sequence: z.int().min(1),
  properties: z.object({
    gateway: z.string().nullable().exactOptional(),
    exclude: z.array(z.string()).nullable().exactOptional(),
    routes: z.literal('none').nullable().exactOptional(),
    restMs: z.int().nullable().exactOptional(),
    stickyMs: z.int().nullable().exactOptional(),
    quota: z.int().nullable().exactOptional(),
    lowFree: z.int().nullable().exactOptional(),
    highFree: z.int().nullable().exactOptional(),
    reserveBlocks: z.int().nullable().exactOptional(),
  }),
});

/** `GET /v1/pools/change` */
export const poolPlanSchema: z.ZodType<PoolPlan> = z.object({
  change: changeSchema,
  before: poolSchema,
  after: poolSchema,
  warnings: z.array(z.string()),
});

const newPoolSchema: z.ZodType<Pool> = z.object({
  name: z.string(),
  prefix: z.string(),
  blockLength: z.int(),
  subnet: z.enum(['pool', 'block']),
  gateway: z.string().exactOptional(),
  exclude: z.array(z.string()).exactOptional(),
  routes: z.literal('none').exactOptional(),
  restMs: z.int().exactOptional(),
  stickyMs: z.int().exactOptional(),
  quota: z.int().exactOptional(),
  lowFree: z.int().exactOptional(),
  highFree: z.int().exactOptional(),
  reserveBlocks: z.int().exactOptional(),
});

/** `GET /v1/pools/addition` */
export const additionPlanSchema: z.ZodType<AdditionPlan> = z.object({
  addition: z.object({ network: z.string(), sequence: z.int().min(1), pool: newPoolSchema }),
  isAsked: z.boolean(),
  waits: z.string(),
});

/** `GET /v1/pools` */
export const poolsSchema: z.ZodType<readonly PoolReport[]> = z.array(poolSchema);
