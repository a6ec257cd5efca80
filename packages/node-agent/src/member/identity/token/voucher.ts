/** A voucher entitles the bearer of one token to an authority key, while that token is valid. It reveals nothing about the key. */
import { createHmac, timingSafeEqual } from 'node:crypto';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { type AgentKey, seedOf } from '../keys/index.ts';

/** The length of a voucher. */
export const voucherBytes = 32;

/** Creates the voucher for the token with this id. */
export function voucherFor(authority: AgentKey, token: MemberId): Uint8Array {
  return createHmac('sha256', seedOf(authority)).update(`hedgerow/voucher/1\n${token}`).digest();
}

/** True if a holder of the authority key created the voucher for this token. */
export function isVoucherFor(authority: AgentKey, token: MemberId, voucher: Uint8Array): boolean {
  return voucher.length === voucherBytes && timingSafeEqual(voucher, voucherFor(authority, token));
}
