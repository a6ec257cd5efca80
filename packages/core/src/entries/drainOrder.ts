/** An operator's signed list of the members that drain, and of those whose machines are reported as deleted. */
import { encode } from 'cborg';
import type { MemberId, NetworkId, Signer } from '../crypto/types.ts';
import type { Order, OrderTrust } from './order.ts';

/** The most members in each list of a drain order, so that it fits into a message. */
export const maxDrainMembers = 4096;

/** The members that a drain order names. */
export interface DrainLists {
  readonly draining: readonly MemberId[];
  readonly deleted: readonly MemberId[];
}

/** A drain order, which replaces every order with a lower `sequence`. */
export interface DrainOrder extends DrainLists, Order {
  readonly sequence: number;
}

/**
 * Returns an order's `draining` list, in which each cordoned member stands twice. Release 0.5.0 rejects an order with
 * another field, but verifies, follows and forwards this one. Repetitions that exceed the list's limit are left out.
 */
export function encodeDrainingList(
  draining: readonly MemberId[],
  cordoned: readonly MemberId[],
): readonly MemberId[] {
  const all = new Set([...draining, ...cordoned]);
  return [...all, ...new Set(cordoned)].slice(0, maxDrainMembers).sort();
}

/** The draining members that are merely cordoned, so that their machines may well stay. */
export function cordonedMembers({ draining }: DrainLists): readonly MemberId[] {
  return draining.filter((member, at) => member === draining[at - 1]);
}

type DrainOrderBody = Omit<DrainOrder, keyof Order>;

function signingBytes(
  network: NetworkId,
  { sequence, draining, deleted }: DrainOrderBody,
): Uint8Array {
  return encode(['hedgerow/drain-order/1', network, sequence, draining, deleted]);
}

/** Signs a drain order. Members follow it only if the signer is an operator or an authority. */
export function signDrainOrder(
  network: NetworkId,
  signer: Signer,
  body: DrainOrderBody,
): DrainOrder {
  return { ...body, by: signer.member, signature: signer.sign(signingBytes(network, body)) };
}

/** True if a current operator or authority signed this drain order. */
export function isValidDrainOrder(
  network: NetworkId,
  { admissions, verify }: OrderTrust,
  order: DrainOrder,
): boolean {
  if (!admissions.mayOrder(order.by)) return false;
  return verify(order.by, signingBytes(network, order), order.signature);
}
