/** Operations on disputes. What ends one comes signed by an authority: see `POST /v1/members`. */

import { ok } from '@hedgerow/core';
import type { RulingBody } from '@hedgerow/core/entries';
import * as z from 'zod';
import type { DisputesReport, RulingPlan } from '../contract/disputes.ts';
import type { NamedMember } from '../contract/members.ts';
import { type Handlers, type Nothing, nothing, type Route } from './operation.ts';

const named: z.ZodType<NamedMember> = z.object({ member: z.string(), name: z.string() });

/** What an authority signs about disputed addresses. */
export const rulingSchema: z.ZodType<RulingBody> = z.object({
  network: z.string(),
  sequence: z.int().min(1),
  stands: z.array(z.string()),
  yields: z.array(z.string()),
});

const disputesSchema: z.ZodType<DisputesReport> = z.object({
  disputes: z.array(
    z.object({
      pool: z.string(),
      prefix: z.string(),
      signer: named,
      taken: z.array(named),
      alsoGiven: z.array(named),
      since: z.string().exactOptional(),
    }),
  ),
  total: z.int().min(0),
  waitsFor: z.array(named),
});

const planSchema: z.ZodType<RulingPlan> = z.object({
  rulings: z.array(rulingSchema),
  disputes: z.int().min(1),
  waitsFor: z.array(named),
});

/** The routes for disputes. */
export interface DisputeRoutes {
  'GET /v1/disputes': Route<Nothing, DisputesReport>;
  'GET /v1/disputes/ruling': Route<
    { readonly against: string; readonly writer: string },
    RulingPlan
  >;
}

/** Their handlers. */
export const disputes: Handlers<DisputeRoutes> = {
  'GET /v1/disputes': {
    id: 'listDisputes',
    summary: 'Addresses that a member granted more than once, and who has them',
    input: nothing,
    output: disputesSchema,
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
    output: planSchema,
    run: (agent, { against, writer }) =>
      agent.planRuling(
        against.split('\n').filter((name) => name !== ''),
        writer,
      ),
  },
};
