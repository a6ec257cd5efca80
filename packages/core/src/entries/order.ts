/**
 * Signed orders to forget a member, or to make it leave. No member can remove another without one. Otherwise a single
 * guardian could remove a member that is only rebooting, and a compromised node could remove any member.
 *
 * Guardians need only an `Order` to forget a member. If they have no quorum, a force-forget needs a `GiveUpOrder`. It
 * also names the heir, so that no other member can use it.
 */
import { encode } from 'cborg';
import { concat, utf8 } from '../crypto/bytes.ts';
import type { MemberId, NetworkId, Signer, Verify } from '../crypto/types.ts';

const forgetTag = utf8('hedgerow/forget-order/1\n');
const leaveTag = utf8('hedgerow/leave-order/1\n');
const forceForgetTag = utf8('hedgerow/give-up-order/1\n');

/** The signer and signature of an order to forget a member, or to make it leave. */
export interface Order {
  readonly by: MemberId;
  readonly signature: Uint8Array;
}

/**
 * An authority's order to force-forget `member`. `heir` runs the census, and inherits the space that no one else holds.
 */
export interface GiveUpOrder extends Order {
  readonly member: MemberId;
  readonly heir: MemberId;
}

/** The means to verify an order to forget or leave: which keys may currently give orders, and the signature check. */
export interface OrderTrust {
  readonly admissions: { mayOrder(member: MemberId): boolean };
  readonly verify: Verify;
}

/** Signs the order to forget `owner`. Guardians accept it only from an authority or an operator. */
export function signOrder(network: NetworkId, signer: Signer, owner: MemberId): Order {
  return {
    by: signer.member,
    signature: signer.sign(orderSigningBytes(forgetTag, network, owner)),
  };
}

/** True if a current authority or operator signed this order to forget `owner`. */
export function isOrdered(
  network: NetworkId,
  { admissions, verify }: OrderTrust,
  owner: MemberId,
  order: Order | undefined,
): boolean {
  if (order === undefined || !admissions.mayOrder(order.by)) return false;
  return verify(order.by, orderSigningBytes(forgetTag, network, owner), order.signature);
}

/** Signs the order for `member` to leave. It needs no expiry, because a member that has left never returns. */
export function signLeaveOrder(network: NetworkId, signer: Signer, member: MemberId): Order {
  return {
    by: signer.member,
    signature: signer.sign(orderSigningBytes(leaveTag, network, member)),
  };
}

/** True if a current authority or operator signed this order for `member` to leave. */
export function isLeaveOrdered(
  network: NetworkId,
  { admissions, verify }: OrderTrust,
  member: MemberId,
  { by, signature }: Order,
): boolean {
  return (
    admissions.mayOrder(by) && verify(by, orderSigningBytes(leaveTag, network, member), signature)
  );
}

function orderSigningBytes(tag: Uint8Array, network: NetworkId, member: MemberId): Uint8Array {
  return concat(tag, encode([network, member]));
}

/** Signs, as an authority, the order to force-forget `member` in favour of `heir`. */
export function signGiveUp(
  network: NetworkId,
  signer: Signer,
  { member, heir }: Pick<GiveUpOrder, 'member' | 'heir'>,
): GiveUpOrder {
  const signature = signer.sign(forceForgetBytes(network, { member, heir }));
  return { member, heir, by: signer.member, signature };
}

/**
 * True if one of these authorities signed the force-forget order. Pass `Authorities.ever`: the order transfers
 * addresses irreversibly, so it must stay valid after its authority is removed.
 */
export function isGiveUpOrdered(
  network: NetworkId,
  { authorities, verify }: GiveUpTrust,
  order: GiveUpOrder,
): boolean {
  if (!authorities.has(order.by)) return false;
  return verify(order.by, forceForgetBytes(network, order), order.signature);
}

/** The means to verify a force-forget order: the keys that may sign it, and the signature check. */
export interface GiveUpTrust {
  readonly authorities: ReadonlySet<MemberId>;
  readonly verify: Verify;
}

function forceForgetBytes(
  network: NetworkId,
  { member, heir }: Pick<GiveUpOrder, 'member' | 'heir'>,
): Uint8Array {
  return concat(forceForgetTag, encode([network, member, heir]));
}
