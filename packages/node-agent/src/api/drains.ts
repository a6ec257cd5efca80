/** Operations that order drains, and report their progress. */
import { ok } from '@hedgerow/core';
import { maxDrainMembers } from '@hedgerow/core/internal/drains';
import * as z from 'zod';
import type { DrainReport, DrainRequest } from '../contract/drains.ts';
import { type EmptyObject, emptyInput, type Handlers, type Route } from './operation.ts';

const members = z.array(z.string().min(1).max(64)).max(maxDrainMembers);

/** The routes for drains. */
export interface DrainRoutes {
  'GET /v1/drains': Route<EmptyObject, DrainReport>;
  'POST /v1/drains': Route<DrainRequest, DrainReport>;
}

/** The handlers of the routes for drains. */
export const drains: Handlers<DrainRoutes> = {
  'GET /v1/drains': {
    id: 'getDrains',
    summary: 'What the draining and deleted members still guard and own',
    input: emptyInput,
    run: (agent) => ok(agent.drains()),
  },
  'POST /v1/drains': {
    id: 'orderDrains',
    summary: 'Name all draining and deleted members, as an operator; repeat it, or it lapses',
    input: z.strictObject({ draining: members, cordoned: members.optional(), deleted: members }),
    run: (agent, request) => agent.orderDrains(request),
  },
};
