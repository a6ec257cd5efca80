/** Operations on durable allocations. */
import * as z from 'zod';
import { emptyInput, type Handlers, type Nothing, type Route } from '../../api/operation.ts';
import type {
  DurableAllocation,
  DurableList,
  DurableQuery,
  DurableRelease,
  DurableUpdate,
} from '../../contract/durable.ts';

interface DurableRequestBody {
  readonly name: string;
  readonly pools: readonly string[];
  readonly requested?: readonly string[] | undefined;
  readonly fallbackPools?: Readonly<Record<string, readonly string[]>> | undefined;
  readonly adopt?: boolean | undefined;
  readonly value?: unknown;
}

/** The routes for durable allocations. */
export interface DurableRoutes {
  'GET /v1/durable': Route<Nothing, readonly DurableAllocation[]>;
  'POST /v1/durable': Route<DurableRequestBody, readonly DurableAllocation[]>;
  'POST /v1/durable/update': Route<
    Omit<DurableUpdate, 'signal' | 'waitMs'>,
    readonly DurableAllocation[]
  >;
  'POST /v1/durable/find': Route<Omit<DurableQuery, 'signal'>, DurableList>;
  'POST /v1/durable/release': Route<Omit<DurableRelease, 'signal'>, readonly DurableAllocation[]>;
}

const textSchema = z.string();

/** The handlers of the routes for durable allocations. */
export const durableHandlers: Handlers<DurableRoutes> = {
  'GET /v1/durable': {
    id: 'listDurable',
    summary: 'The durable allocations of this host and of the durable=only pools',
    input: emptyInput,
    run: (agent) => agent.listDurable(),
  },
  'POST /v1/durable': {
    id: 'allocateDurable',
    summary: 'Allocate an address of each pool to a name until it is released; safe to repeat',
    input: z.strictObject({
      name: textSchema,
      pools: z.array(textSchema),
      requested: z.array(textSchema).optional(),
      fallbackPools: z.record(textSchema, z.array(textSchema)).optional(),
      adopt: z.boolean().optional(),
      value: z.unknown().optional(),
    }),
    run: (agent, { name, pools, requested = [], fallbackPools, adopt, value }, signal) =>
      agent.allocateDurable({
        name,
        pools,
        requested,
        signal,
        ...(fallbackPools && { fallbackPools }),
        ...(adopt && { adopt }),
        ...(value !== undefined && { value }),
      }),
  },
  'POST /v1/durable/update': {
    id: 'updateDurable',
    summary:
      'Change the value, the name or the addresses of a name in the durable=only pools, atomically',
    input: z.strictObject({
      name: textSchema,
      newName: textSchema.optional(),
      value: z.unknown().optional(),
      requested: z.array(textSchema).optional(),
      ifRevision: z.number().optional(),
    }),
    run: (agent, update, signal) => agent.updateDurable({ ...update, signal }),
  },
  'POST /v1/durable/find': {
    id: 'findDurable',
    summary: 'Look up durable allocations by name, address or pool; changes nothing',
    input: z.strictObject({
      name: textSchema.optional(),
      pools: z.array(textSchema).optional(),
      address: textSchema.optional(),
      allowStale: z.boolean().optional(),
    }),
    run: (agent, query) => agent.findDurable(query),
  },
  'POST /v1/durable/release': {
    id: 'releaseDurable',
    summary: 'Release durable allocations by name or address; safe to repeat',
    input: z.strictObject({
      name: textSchema.optional(),
      pools: z.array(textSchema).optional(),
      address: textSchema.optional(),
      ifRevision: z.number().optional(),
    }),
    run: (agent, selector, signal) => agent.releaseDurable({ ...selector, signal }),
  },
};
