export type { TokenOptions } from '../../../contract/tokens.ts';
export { decodeInvitation, type Invitation, signBearerProof } from './invitation.ts';
export { invite, maxTokenTtlMs, tokenText, tokenWarnings } from './issue.ts';
export { readClusterEntry, readMemberEntry } from './memberEntry.ts';
export { type DecodedToken, decodeToken, encodeToken, findToken } from './token.ts';
export {
  refuseRevoked,
  timeText,
  validateInvitation,
  wrongBearerText,
} from './validate.ts';
export { isVoucherFor, voucherBytes, voucherFor } from './voucher.ts';
