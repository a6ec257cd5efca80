/** Feature levels, for the agent: it announces its own, and refuses what other members could not read. */
export {
  checkpointLevel,
  durableAddressLevel,
  encryptionLevel,
  featureLevel,
  levelOfEntry,
  levelOfPool,
  nameValueLevel,
  poolGrowthLevel,
} from '../membership/levels.ts';
