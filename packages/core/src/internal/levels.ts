/** Feature levels, for the agent: it announces its own, and refuses what other members could not read. */
export {
  checkpointLevel,
  durableLevel,
  encryptionLevel,
  featureLevel,
  growthLevel,
  levelOfEntry,
  levelOfPool,
  nameValueLevel,
} from '../membership/levels.ts';
