/** Operations on files of durable allocations. */
import { ok } from '@hedgerow/core';
import * as z from 'zod';
import type { Handlers, Route } from '../../api/operation.ts';
import type {
  DurableExportOptions,
  DurableImportOptions,
  DurableImportReport,
} from '../../contract/durableFiles.ts';

interface DurableFile {
  /** The text of a JSON or CSV file. */
  readonly data: string;
}

/** The routes for files of durable allocations. */
export interface DurableFileRoutes {
  'POST /v1/durable/export': Route<Omit<DurableExportOptions, 'signal'>, DurableFile>;
  'POST /v1/durable/import': Route<
    DurableFile & Omit<DurableImportOptions, 'signal' | 'encoding'>,
    DurableImportReport
  >;
}

const poolListSchema = z.array(z.string()).optional();
const flagSchema = z.boolean().optional();
const columnTitle = z.string().optional();
const columns = z
  .strictObject({
    name: columnTitle,
    address: columnTitle,
    pool: columnTitle,
    value: columnTitle,
    poolDefinitions: columnTitle,
  })
  .optional();

/** The handlers of the routes for files of durable allocations. */
export const durableFileHandlers: Handlers<DurableFileRoutes> = {
  'POST /v1/durable/export': {
    id: 'exportDurable',
    summary: 'The durable allocations as a JSON or CSV file',
    input: z.strictObject({
      format: z.enum(['json', 'csv']).optional(),
      pools: poolListSchema,
      allowStale: flagSchema,
      discarded: flagSchema,
    }),
    async run(agent, options) {
      const text = await agent.exportDurable(options);
      return text.ok ? ok({ data: text.value }) : text;
    },
  },
  'POST /v1/durable/import': {
    id: 'importDurable',
    summary: 'Allocate the addresses of a file, unless any row conflicts; safe to repeat',
    input: z.strictObject({
      data: z.string(),
      pools: poolListSchema,
      adopt: flagSchema,
      dryRun: flagSchema,
      complete: flagSchema,
      columns,
    }),
    run: (agent, { data, ...options }, signal, file) =>
      agent.importDurable(file ?? data, { ...options, signal }),
  },
};
