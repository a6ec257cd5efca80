/**
 * Owns: the types of the reducer's inputs, effects, messages and tuning, and which inputs mean the same.
 * May call: no other module.
 * Never: decide anything.
 */
export {
  type CensusAnswer,
  type CensusScope,
  type DisownedStart,
  type Errand,
  type ErrandResult,
  type GrantCounters,
  type HandoverStep,
  maxCensusItems,
  maxChangesPerWrite,
  maxCooldowns,
  maxDisownedStarts,
  maxHoldDowns,
  maxHoldings,
  maxOfferedBlocks,
  maxSurveyExclusions,
  type Piece,
  type ReportedPoolAddition,
  type SurveyAnswer,
} from './messages.ts';
export { type Demand, demandOf, isDemand, isOpenReport } from './sharedInputs.ts';
export {
  checkpointTuning,
  defaultTuning,
  maxOfflineBlocks,
  type Tuning,
} from './tuning.ts';
export type {
  Alarm,
  BlockStock,
  BlockUsage,
  CloneRecord,
  ClusterEvent,
  Effect,
  Env,
  FreeHint,
  Input,
  Message,
  NameBinding,
  OfflineMarks,
  Phase,
  PoolRestriction,
  RefusalReason,
  Waiting,
} from './types.ts';
