export { addressesText, addressText, droppedNameText, gcText, releaseText } from './addressText.ts';
export type {
  AddressDetail,
  AddressHolder,
  AddressReport,
  DroppedName,
  GcReport,
  LeakReport,
  PodUse,
  ReleaseReport,
} from './addressTypes.ts';
export {
  authoritiesText,
  keyChangeText,
  membersText,
  promotionCommand,
  revocationPlanText,
  revokedText,
  tokensText,
  twoKeysWarning,
  votedText,
} from './admittingText.ts';
export type {
  AuthoritiesPlan,
  AuthoritiesReport,
  KeyChangeReport,
  MemberReport,
  RevocationPlan,
  TokenReport,
} from './admittingTypes.ts';
export type { BlockAddress, BlockReport } from './blockTypes.ts';
export { type CheckpointReport, takenText } from './checkpoint.ts';
export type { Counts } from './counts.ts';
export { forgetPlanText, forgottenText, lateNowText, unsafePlanText } from './departureText.ts';
export { disputesText, ruledText } from './disputeText.ts';
export type { DisputeReport, DisputesReport, NamedMember, RulingPlan } from './disputeTypes.ts';
export { entryText } from './entryText.ts';
export { fileErrorText } from './fileErrorText.ts';
export { foreignWarnings } from './foreignText.ts';
export { hostWarningsOf } from './hostWarnings.ts';
export type { EntryCode, JournalEntry, News } from './journalTypes.ts';
export { acceptedLossText, lossPlanText } from './lossText.ts';
export { mapReport, reportedSize } from './mapReport.ts';
export { mapLine, mapText } from './mapText.ts';
export { migrationsText, migrationText } from './migrationText.ts';
export type { MigratingMember, MigrationReport, MigrationStep } from './migrationTypes.ts';
export type { BlockUse, NodeAlarm, NodeReport, NodeTold, PoolUse, UseTold } from './nodeTypes.ts';
export { withRemainder } from './poolDrain.ts';
export { changedPoolText, poolsText } from './poolText.ts';
export type { AdditionPlan, GrowthPlan, PoolPlan, PoolReport } from './poolTypes.ts';
export { printable, printableText } from './printable.ts';
export { recoveryLines } from './recoveryText.ts';
export { smallPool } from './scattered.ts';
export { statusText } from './statusText.ts';
export {
  addressCount,
  plural,
  type Screen,
  shellWord,
  shortId,
  type Tone,
  timeText,
  tint,
} from './terminal.ts';
export type {
  ForeignStatus,
  ForgetReport,
  GuardianStatus,
  HoldingStatus,
  LeaveReport,
  LossReport,
  LostBlock,
  MapPiece,
  MapReport,
  MapShare,
  OfflineStatus,
  PeerStatus,
  PoolMap,
  PoolStatus,
  RecoveryStatus,
  Status,
  StatusAdvice,
  StatusAlarm,
} from './types.ts';
export { version } from './version.ts';
