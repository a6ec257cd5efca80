/**
 * Owns: the types of the reducer's inputs, effects, messages and tuning.
 * May call: no other module.
 * Never: decide anything.
 */
export {
  type CensusAnswer,
  type CensusScope,
  type Dealings,
  type DisownedStart,
  type Errand,
  type ErrandResult,
  type HandoverStep,
  type KeptAddition,
  maxCensusItems,
  maxChanges,
  maxCooldowns,
  maxDisowned,
  maxHoldDowns,
  maxHoldings,
  maxOffers,
  maxSurveyExcluded,
  type Piece,
  type SurveyAnswer,
} from './messages.ts';
export { checkpointTuning, completeTuning, defaultTuning, type Tuning } from './tuning.ts';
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
  RefusalReason,
  Waiting,
} from './types.ts';
