/** Operations on migrations from other allocators. */
import { ok } from '@hedgerow/core';
import * as z from 'zod';
import { emptyInput, type Handlers, type Nothing, type Route } from '../api/operation.ts';
import type { MigrationReport, MigrationStep } from '../contract/migrations.ts';

const poolNameSchema = z.string().min(1).max(63);
const prefixListSchema = z.array(z.string().min(2).max(64));
const flagSchema = z.boolean().exactOptional();

const stepSchema: z.ZodType<MigrationStep> = z.discriminatedUnion('step', [
  z.strictObject({
    pool: poolNameSchema,
    step: z.literal('begin'),
    range: prefixListSchema.exactOptional(),
    isPartial: flagSchema,
    isImport: flagSchema,
    subnets: prefixListSchema.exactOptional(),
    isNewPool: flagSchema,
  }),
  z.strictObject({
    pool: poolNameSchema,
    step: z.literal('imported'),
    own: prefixListSchema.exactOptional(),
    held: prefixListSchema.exactOptional(),
  }),
  z.strictObject({
    pool: poolNameSchema,
    step: z.enum(['hold', 'release']),
    held: prefixListSchema,
  }),
  z.strictObject({
    pool: poolNameSchema,
    step: z.literal('undo'),
    range: prefixListSchema,
    force: flagSchema,
  }),
  z.strictObject({
    pool: poolNameSchema,
    step: z.literal('end'),
    force: flagSchema,
    abandon: flagSchema,
    ignoreBlind: flagSchema,
  }),
]);

/** The routes for migrations. */
export interface MigrationRoutes {
  'GET /v1/migrations': Route<Nothing, readonly MigrationReport[]>;
  'POST /v1/migrations': Route<MigrationStep, MigrationReport>;
}

/** The handlers of the routes for migrations. */
export const migrationHandlers: Handlers<MigrationRoutes> = {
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
