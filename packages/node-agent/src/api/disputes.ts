/** Operations on disputes. What ends one comes signed by an authority: see `POST /v1/members`. */

import { ok } from '@hedgerow/core';
import type { RulingBody } from '@hedgerow/core/entries';
import * as z from 'zod';
import type { DisputesReport, NamedMember, RulingPlan } from '../report/index.ts';
import { nothing, type Operation, operation } from './operation.ts';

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

/** See `Operation`. */
export const disputes: readonly Operation[] = [
  operation({
    id: 'listDisputes',
    method: 'GET',
    path: '/v1/disputes',
    summary: 'Addresses that a member gave away more than once, and who has them',
    input: nothing,
    output: disputesSchema,
    run: (agent) => ok(agent.disputes()),
  }),
  operation({
    id: 'getRuling',
    method: 'GET',
    path: '/v1/disputes/ruling',
    summary:
      'What an authority signs to end all disputes; `against` names who gives way, a member on each line',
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
  }),
];
