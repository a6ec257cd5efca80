/**
 * Who belongs, and what counts of what is said of the cluster: its birth, admissions, authorities, pools, rulings.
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
export { Rulings, type WaitingRuling } from './rulings.ts';
export type { Founder, Genesis } from './types.ts';
