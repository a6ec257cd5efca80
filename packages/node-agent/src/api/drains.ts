/** Operations that order drains, and report their progress. */
import { ok } from '@hedgerow/core';
import { maxDrainMembers } from '@hedgerow/core/internal/entries';
import * as z from 'zod';
import type { DrainReport, DrainRequest } from '../contract/drains.ts';
import { emptyInput, type Handlers, type Nothing, type Route } from './operation.ts';

const memberListSchema = z.array(z.string().min(1).max(64)).max(maxDrainMembers);

/** The routes for drains. */
export interface DrainRoutes {
  'GET /v1/drains': Route<Nothing, DrainReport>;
  'POST /v1/drains': Route<DrainRequest, DrainReport>;
}

/** The handlers of the routes for drains. */
export const drainHandlers: Handlers<DrainRoutes> = {
  'GET /v1/drains': {
    id: 'getDrains',
    summary: 'What the draining and deleted hosts still guard and own',
    input: emptyInput,
    run: (agent) => ok(agent.drains()),
  },
  'POST /v1/drains': {
    id: 'orderDrains',
    summary: 'Name all draining and deleted hosts, as an operator; repeat it, or it lapses',
    input: z.strictObject({
      draining: memberListSchema,
      cordoned: memberListSchema.optional(),
      deleted: memberListSchema,
    }),
    run: (agent, request) => agent.orderDrains(request),
  },
};
