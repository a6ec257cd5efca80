/** `leave` of another node: an operator's word, signed, which any member passes on to the one that it is about. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { isLeaveOrdered, type Order, signLeaveOrder } from '@hedgerow/core/entries';
import type { NamedMember } from '../../contract/disputes.ts';
import type { Parts } from '../runtime/parts.ts';
import { leave, trustOf } from './departures.ts';
import { findMember } from './findMember.ts';
import { notOrdered } from './giveUp.ts';

const signatureBytes = 64;

/** See `Agent.orderLeave`. */
export async function orderLeave(
  parts: Parts,
  text: string,
  said?: Order,
): Promise<Result<NamedMember>> {
  const found = findMember(parts, text);
  if (!found.ok) return found;
  const { env, state, transport } = parts;
  const member = found.value;
  const { network } = state.store.identity;
  const order = said ?? signLeaveOrder(network, env.signer, member);
  if (!isLeaveOrdered(network, trustOf(parts), member, order)) {
    if (said !== undefined) return notOrdered(said.by);
    return refuse(
      'not-authority',
      'Only an operator or an authority may order another node to leave: run this on an operator node, or specify an authority key with `authorityKey`. Nothing was changed.',
    );
  }
  const name = env.replica.members.get(member)?.name ?? '';
  const bytes = Buffer.concat([order.signature, Buffer.from(order.by)]);
  if (await transport.orderLeave(member, bytes)) return ok({ member, name });
  return refuse(
    'not-connected',
    `Cannot send the leave order: ${name || member} is not connected to this node, or its version does not support remote leave. Nothing was changed. Retry in a few seconds, or run "hedgerow leave" on that node. If it is permanently off, use "hedgerow forget".`,
  );
}

/** Somebody passed on the order that this node leaves. What nobody may order, or was signed for another node, does nothing. */
export function obeyLeave(parts: Parts, bytes: Uint8Array): void {
  const { state, log } = parts;
  const signature = bytes.subarray(0, signatureBytes);
  const order = { by: Buffer.from(bytes.subarray(signatureBytes)).toString(), signature };
  const { network } = state.store.identity;
  if (!isLeaveOrdered(network, trustOf(parts), state.key.member, order)) {
    return log.warn({ by: order.by }, 'ignored a leave order from an unauthorized sender');
  }
  const begun = leave(parts);
  if (begun.ok) log.info({ by: order.by }, 'this node was ordered to leave');
  else
    log.warn(
      { by: order.by },
      `this node was ordered to leave, but cannot: ${begun.error.message}`,
    );
}
