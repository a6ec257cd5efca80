/**
 * The reducer: `step` takes an input of a node and returns its effects.
 * @module
 */
export type {
  Alarm,
  BlockUsage,
  CloneRecord,
  ClusterEvent,
  DisownedStart,
  Effect,
  Env,
  FreeHint,
  Input,
  Message,
  NameBinding,
  OfflineMarks,
  Phase,
  RefusalReason,
  Tuning,
  Waiting,
} from './contract/index.ts';
export { redialMs, seemsAlive, turnedAway } from './members/index.ts';
export {
  alarmsOf,
  areBlocksConfirmed,
  defaultTuning,
  estateOf,
  freeOf,
  isSettled,
  phaseOf,
  type StepResult,
  shownHoldings,
  step,
  waitingOf,
} from './reducer/index.ts';
export { type Guardians, guardiansOf } from './register/index.ts';
export {
  createNode,
  isLargeCluster,
  type NodeOptions,
  type NodeState,
  stillUsed,
  watermarksOf,
} from './state/index.ts';
export { usageEveryMs } from './supply/index.ts';
