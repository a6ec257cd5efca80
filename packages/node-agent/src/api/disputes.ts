/** Operations on disputes. An authority signs the resolution, which is published with `POST /v1/members`. */

import { ok } from '@hedgerow/core';
import * as z from 'zod';
import type { DisputesReport, RulingPlan } from '../contract/disputes.ts';
import { emptyInput, type Handlers, type Nothing, type Route } from './operation.ts';

/** The routes for disputes. */
export interface DisputeRoutes {
  'GET /v1/disputes': Route<Nothing, DisputesReport>;
  'GET /v1/disputes/ruling': Route<
    { readonly against: string; readonly writer: string },
    RulingPlan
  >;
}

/** The handlers of the routes for disputes. */
export const disputeHandlers: Handlers<DisputeRoutes> = {
  'GET /v1/disputes': {
    id: 'listDisputes',
    summary: 'Addresses that a host granted more than once, and who has them',
    input: emptyInput,
    run: (agent) => ok(agent.disputes()),
  },
  'GET /v1/disputes/ruling': {
    id: 'getRuling',
    summary:
      'What an authority signs to resolve all disputes; `against` names the members that yield, one per line',
    input: z.strictObject({
      against: z.string().max(8192),
      writer: z.string().min(1).max(128),
    }),
    run: (agent, { against, writer }) =>
      agent.planRuling(
        against.split('\n').filter((name) => name !== ''),
        writer,
      ),
  },
};
