/** Operations on members that go. */
import { ok } from '@hedgerow/core';
import * as z from 'zod';
import { base64, bytesOf } from './base64.ts';
import { forgetSchema, leaveSchema, namedMember } from './departureSchemas.ts';
import { nothing, type Operation, operation } from './operation.ts';

const text = z.string().min(1).max(253);
const whichMember = z.strictObject({ member: text });
const giveUpOrder = z.strictObject({ member: text, heir: text, by: text, signature: base64 });
const forget = z.strictObject({
  member: text,
  now: z.boolean().optional(),
  /** By a census, where no quorum is left: an authority's orders, for it and for others that were lost together with it. */
  unsafe: z.strictObject({ orders: z.array(giveUpOrder).min(1).max(256) }).optional(),
  /** An authority's word, where this node's own does not count. */
  order: z.strictObject({ by: text, signature: base64 }).optional(),
});

const leaveOrder = z.strictObject({ member: text, order: forget.shape.order });

function signed<T extends { readonly signature: string }>(
  order: T,
): Omit<T, 'signature'> & { readonly signature: Uint8Array } {
  return { ...order, signature: bytesOf(order.signature) };
}

/** See `Operation`. */
export const departures: readonly Operation[] = [
  operation({
    id: 'getForget',
    method: 'GET',
    path: '/v1/forget',
    summary: 'What a member owns that may be forgotten, and how the last forget of it ended',
    input: whichMember,
    output: forgetSchema,
    run: (agent, { member }) => agent.aboutForget(member),
  }),
  operation({
    id: 'forget',
    method: 'POST',
    path: '/v1/forget',
    summary: 'Take what a member owns that is off for good; answers at once, ask again for the end',
    input: forget,
    output: forgetSchema,
    run: (agent, { member, now, unsafe, order }) =>
      agent.forget(
        member,
        now,
        unsafe && { orders: unsafe.orders.map(signed) },
        order && signed(order),
      ),
  }),
  operation({
    id: 'getLeave',
    method: 'GET',
    path: '/v1/leave',
    summary: 'How far this node is with leaving',
    input: nothing,
    output: leaveSchema,
    run: (agent) => ok(agent.leaving()),
  }),
  operation({
    id: 'leave',
    method: 'POST',
    path: '/v1/leave',
    summary: 'Hand over what this node owns and stop; answers at once, ask again for the end',
    input: nothing,
    output: leaveSchema,
    run: (agent) => agent.leave(),
  }),
  operation({
    id: 'orderLeave',
    method: 'POST',
    path: '/v1/members/leave',
    summary: 'Have another node leave the cluster, by the word of an operator or an authority',
    input: leaveOrder,
    output: namedMember,
    run: (agent, { member, order }) => agent.orderLeave(member, order && signed(order)),
  }),
];
