/** Durable allocations in the run directory. */

export {
  addressOf,
  buildBinding,
  clearPreparedBlock,
  dropClaims,
  durableId,
  ensureClaim,
  locateBinding,
  prepareClaim,
  readClaim,
} from '../claims/agent/durableClaims.ts';
export { durableNetwork } from '../claims/layout/attachment.ts';
