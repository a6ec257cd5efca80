/** Operations that remove members: `forget` and `leave`. */
import { ok } from '@hedgerow/core';
import type { GiveUpOrder, Order } from '@hedgerow/core/internal/entries';
import * as z from 'zod';
import type {
  ForgetReport,
  LeaveOptions,
  LeaveReport,
  RemovalReport,
  RemovalRequest,
} from '../contract/departures.ts';
import type { NamedMember } from '../contract/members.ts';
import {
  base64,
  emptyInput,
  fromBase64,
  type Handlers,
  type Nothing,
  type Route,
  type WithBase64Signature,
} from './operation.ts';

const textSchema = z.string().min(1).max(253);
const memberInput = z.strictObject({ member: textSchema });
const forceForgetOrderSchema = z.strictObject({
  member: textSchema,
  heir: textSchema,
  by: textSchema,
  signature: base64,
});
const releaseDurableSchema = z.int().min(0).optional();
const forgetInput = z.strictObject({
  member: textSchema,
  now: z.boolean().optional(),
  releaseDurable: releaseDurableSchema,
  /** For a force-forget: an authority's orders for this member and for the others that were lost with it. */
  unsafe: z
    .strictObject({
      orders: z.array(forceForgetOrderSchema).min(1).max(256),
      allDestroyed: z.boolean().optional(),
    })
    .optional(),
  /** An authority's signed order. Required unless this node is an operator. */
  order: z.strictObject({ by: textSchema, signature: base64 }).optional(),
});

const leaveOrderInput = z.strictObject({ member: textSchema, order: forgetInput.shape.order });

function decodeSignature<T extends { readonly signature: string }>(
  order: T,
): Omit<T, 'signature'> & { readonly signature: Uint8Array } {
  return { ...order, signature: fromBase64(order.signature) };
}

/** The body of `POST /v1/forget`. */
interface ForgetRequest extends LeaveOptions {
  readonly member: string;
  readonly now?: boolean | undefined;
  readonly unsafe?:
    | {
        readonly orders: readonly WithBase64Signature<GiveUpOrder>[];
        readonly allDestroyed?: boolean | undefined;
      }
    | undefined;
  readonly order?: WithBase64Signature<Order> | undefined;
}

/** The routes for `forget` and `leave`. */
export interface DepartureRoutes {
  'GET /v1/forget': Route<{ readonly member: string }, ForgetReport>;
  'POST /v1/forget': Route<ForgetRequest, ForgetReport>;
  'POST /v1/forget/plan': Route<RemovalRequest, RemovalReport>;
  'GET /v1/leave': Route<Nothing, LeaveReport>;
  'POST /v1/leave': Route<LeaveOptions, LeaveReport>;
  'POST /v1/members/leave': Route<
    { readonly member: string; readonly order?: WithBase64Signature<Order> | undefined },
    NamedMember
  >;
}

/** The handlers of the routes for `forget` and `leave`. */
export const departureHandlers: Handlers<DepartureRoutes> = {
  'GET /v1/forget': {
    id: 'getForget',
    summary: 'What a host owns, and the result of the last attempt to forget it',
    input: memberInput,
    run: (agent, { member }) => agent.aboutForget(member),
  },
  'POST /v1/forget': {
    id: 'forget',
    summary: 'Start to forget a permanently stopped host; returns at once, so poll with GET',
    input: forgetInput,
    run: (agent, { member, unsafe, order, ...options }) =>
      agent.forget(member, {
        ...options,
        unsafe: unsafe && { ...unsafe, orders: unsafe.orders.map(decodeSignature) },
        order: order && decodeSignature(order),
      }),
  },
  'POST /v1/forget/plan': {
    id: 'planRemoval',
    summary: 'The commands that would forget lost hosts; changes nothing',
    input: z.strictObject({ lost: z.array(textSchema).optional() }),
    run: (agent, request) => agent.planRemoval(request),
  },
  'GET /v1/leave': {
    id: 'getLeave',
    summary: "This host's progress in leaving",
    input: emptyInput,
    run: (agent) => ok(agent.leaving()),
  },
  'POST /v1/leave': {
    id: 'leave',
    summary: 'Start to leave the cluster; returns at once, so poll with GET',
    input: z.strictObject({ releaseDurable: releaseDurableSchema }),
    run: (agent, options) => agent.leave(options),
  },
  'POST /v1/members/leave': {
    id: 'orderLeave',
    summary: 'Order another host to leave, as an operator or an authority',
    input: leaveOrderInput,
    run: (agent, { member, order }) => agent.orderLeave(member, order && decodeSignature(order)),
  },
};
