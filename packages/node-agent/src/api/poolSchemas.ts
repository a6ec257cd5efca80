/** The shapes of answers about pools. */

import type { PropertiesBody } from '@hedgerow/core/entries';
import { propertySchemas } from '@hedgerow/core/internal/pool';
import type { Pool, Properties, PropertyName } from '@hedgerow/core/pool';
import * as z from 'zod';
import type { AdditionPlan, GrowthPlan, PoolPlan, PoolReport } from '../contract/pools.ts';
import { addressesSchema } from './schemas.ts';

const layout = {
  name: z.string(),
  prefix: z.string(),
  blockLength: z.int(),
  subnet: z.enum(['pool', 'block']),
};

/** Properties without a default in the table that every report has: the node supplies one. */
const nodeFields: readonly PropertyName[] = ['restMs', 'quota'];

const poolSchema: z.ZodType<PoolReport> = z.object({
  ...layout,
  ...propertySchemas<
    Omit<PoolReport, keyof typeof layout | 'grownFrom' | 'isQuotaWaived' | 'kept'>
  >(({ schema, unset, field }) => {
    if (unset === 'default') return schema.or(z.literal(unset));
    return unset === undefined && !nodeFields.includes(field) ? schema.exactOptional() : schema;
  }),
  grownFrom: z.array(z.string()).exactOptional(),
  isQuotaWaived: z.literal(true).exactOptional(),
  kept: addressesSchema,
});

/** What an authority signs. `null`: the pool says nothing of it from then on. */
export const changeSchema: z.ZodType<PropertiesBody> = z.object({
  network: z.string(),
  pool: z.string(),
  sequence: z.int().min(1),
  properties: z.object(
    propertySchemas<Properties>(({ schema }) => schema.nullable().exactOptional()),
  ),
});

/** `GET /v1/pools/change` */
export const poolPlanSchema: z.ZodType<PoolPlan> = z.object({
  change: changeSchema,
  before: poolSchema,
  after: poolSchema,
  warnings: z.array(z.string()),
});

const newPoolSchema: z.ZodType<Pool> = z.object({
  ...layout,
  ownsExcluded: z.literal(true).exactOptional(),
  ...propertySchemas<Pick<Pool, PropertyName>>(({ schema }) => schema.exactOptional()),
});

/** `GET /v1/pools/addition` */
export const additionPlanSchema: z.ZodType<AdditionPlan> = z.object({
  addition: z.object({ network: z.string(), sequence: z.int().min(1), pool: newPoolSchema }),
  isAsked: z.boolean(),
  waits: z.string(),
});

/** `GET /v1/pools/growth` */
export const growthPlanSchema: z.ZodType<GrowthPlan> = z.object({
  addition: z.object({
    network: z.string(),
    sequence: z.int().min(1),
    pool: z.object(layout),
    grows: z.string(),
  }),
  isAsked: z.boolean(),
  waits: z.string(),
  before: poolSchema,
  after: poolSchema,
  warnings: z.array(z.string()),
});

/** `GET /v1/pools` */
export const poolsSchema: z.ZodType<readonly PoolReport[]> = z.array(poolSchema);
