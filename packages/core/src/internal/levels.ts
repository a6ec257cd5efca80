/** Feature levels, for the agent: it announces its own, and refuses what other members could not read. */
export {
  checkpointLevel,
  durableAddressLevel,
  encryptionLevel,
  featureLevel,
  highestLevel,
  levelOfEntry,
  levelOfPool,
  nameValueLevel,
  poolGrowthLevel,
  rangesLevel,
} from '../membership/levels.ts';
