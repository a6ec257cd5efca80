export type { TokenWish } from '../../contract/tokens.ts';
export { decodeInvitation, type Invitation, signBearing } from './invitation.ts';
export { invite, maxTokenTtlMs, tokenText, tokenWarnings } from './issue.ts';
export { foreignText, newTokenAdvice, revoked, timeText, validateInvitation } from './judge.ts';
export { readClusterEntry, readMemberEntry } from './memberEntry.ts';
export { decodeToken, encodeToken, findToken, type ReadToken } from './token.ts';
export { isVoucherFor, voucherBytes, voucherFor } from './voucher.ts';
