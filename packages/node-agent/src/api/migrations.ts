/** Operations on migrations from other allocators. */
import { ok } from '@hedgerow/core';
import * as z from 'zod';
import type { MigrationReport, MigrationStep } from '../contract/migrations.ts';
import { type EmptyObject, emptyInput, type Handlers, type Route } from './operation.ts';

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
  z.strictObject({ pool, step: z.literal('end'), force: flag, abandon: flag, ignoreBlind: flag }),
]);

/** The routes for migrations. */
export interface MigrationRoutes {
  'GET /v1/migrations': Route<EmptyObject, readonly MigrationReport[]>;
  'POST /v1/migrations': Route<MigrationStep, MigrationReport>;
}

/** The handlers of the routes for migrations. */
export const migrations: Handlers<MigrationRoutes> = {
  'GET /v1/migrations': {
    id: 'listMigrations',
    summary: "Each pool's latest migration: what is fenced, and why",
    input: emptyInput,
    run: (agent) => ok(agent.migrations()),
  },
  'POST /v1/migrations': {
    id: 'migrate',
    summary: "Take one step of a pool's migration from another allocator",
    input: stepSchema,
    run: (agent, step) => agent.migrate(step),
  },
};
