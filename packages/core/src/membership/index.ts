/**
 * The genesis, and the current members, authorities, pools and dispute resolutions.
 * @module
 */

export {
  checkPool,
  checkPools,
  type MemberBody,
  type MemberId,
  maxGenesisBytes,
  type NetworkId,
  type Pool,
  type PoolRefusal,
  parsePoolSpec,
  poolWarnings,
} from '../deprecated.ts';
export { Admissions, provesAdmission, type Standing, type TrustRoots } from './admissions.ts';
export {
  checkGenesis,
  decodeGenesis,
  encodeGenesis,
  genesisHoldings,
  genesisRecords,
  keystoneOf,
  networkIdOf,
  soleFounder,
} from './genesis.ts';
export type { PoolsByName } from './pools.ts';
export { Rulings, type WaitingRuling } from './resolutions.ts';
export type { Founder, Genesis } from './types.ts';
