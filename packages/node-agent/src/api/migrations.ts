/** Operations on migrations from other allocators. */
import { ok } from '@hedgerow/core';
import * as z from 'zod';
import type { MigrationStep } from '../report/index.ts';
import { nothing, type Operation, operation } from './operation.ts';
import { migrationSchema } from './schemas.ts';

const pool = z.string().min(1).max(63);
const list = z.array(z.string().min(2).max(64));
const flag = z.boolean().exactOptional();

const stepSchema: z.ZodType<MigrationStep> = z.discriminatedUnion('step', [
  z.strictObject({
    pool,
    step: z.literal('begin'),
    range: list.exactOptional(),
    isPartial: flag,
    isImport: flag,
    isNewPool: flag,
  }),
  z.strictObject({
    pool,
    step: z.literal('imported'),
    own: list.exactOptional(),
    held: list.exactOptional(),
  }),
  z.strictObject({ pool, step: z.enum(['hold', 'release']), held: list }),
  z.strictObject({ pool, step: z.literal('undo'), range: list, force: flag }),
  z.strictObject({ pool, step: z.literal('end'), force: flag, abandon: flag }),
]);

/** See `Operation`. */
export const migrations: readonly Operation[] = [
  operation({
    id: 'listMigrations',
    method: 'GET',
    path: '/v1/migrations',
    summary: 'The latest migration of each pool that has had one: what is fenced, and why',
    input: nothing,
    output: z.array(migrationSchema).readonly(),
    run: (agent) => ok(agent.migrations()),
  }),
  operation({
    id: 'migrate',
    method: 'POST',
    path: '/v1/migrations',
    summary: 'Take one step in the migration of a pool from another allocator',
    input: stepSchema,
    output: migrationSchema,
    run: (agent, step) => agent.migrate(step),
  }),
];
