/** Durable allocations in the run directory. */

export {
  clearPrepared,
  dropClaims,
  durableId,
  placeOfBinding,
  prepareClaim,
  secureClaim,
} from '../claims/agent/durableClaims.ts';
export { durableNetwork } from '../claims/layout/attachment.ts';
