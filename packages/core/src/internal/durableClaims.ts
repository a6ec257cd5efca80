/** Durable allocations in the run directory. */

export {
  addressOf,
  bindingAt,
  clearPrepared,
  dropClaims,
  durableId,
  placeOfBinding,
  prepareClaim,
  readClaim,
  secureClaim,
} from '../claims/agent/durableClaims.ts';
export { durableNetwork } from '../claims/layout/attachment.ts';
