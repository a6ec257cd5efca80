/** The shape of what is known of all members. */
import * as z from 'zod';
import type { NodeAlarm, NodeReport } from '../contract/status.ts';
import { count } from './schemas.ts';

const block = z.object({
  prefix: z.string(),
  use: z.enum(['reserve', 'committed', 'resting']),
  closed: z.boolean().exactOptional(),
  used: count,
  usable: count,
});

const told = z.object({
  version: z.string(),
  upMs: count,
  clockAheadMs: z.int(),
  pools: z.array(z.object({ pool: z.string(), used: count, free: count, blocks: z.array(block) })),
});

/** `GET /v1/nodes` */
export const nodesSchema: z.ZodType<readonly NodeReport[]> = z.array(
  z.object({
    member: z.string(),
    name: z.string(),
    zone: z.string(),
    state: z.enum(['here', 'connected', 'silent', 'gone', 'apart']),
    dial: z.array(z.string()),
    owned: z.array(z.object({ pool: z.string(), addresses: count })),
    told: told.exactOptional(),
  }),
);

/** `GET /v1/node/alarms` */
export const nodeAlarmsSchema: z.ZodType<readonly NodeAlarm[]> = z.array(
  z.object({ code: z.string(), message: z.string() }),
);
