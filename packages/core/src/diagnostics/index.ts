/**
 * The catalogue of alarms, waiting codes, warnings and refusals. The findings of `doctor` lie beside its checks.
 * Status, doctor, logs, the live map, the alert rules and the reference page render from it.
 * The CNI plugin must not import it: the agent passes finished messages to the plugin through the run directory.
 * @module
 */
export { type AlarmArguments, alarms } from './alarms.ts';
export { causesAndEffects, hiddenEntrySummary } from './causes.ts';
export { type GrantRefusalArguments, grantRefusals } from './grantRefusals.ts';
export {
  endPinsCommand,
  loneBootSizes,
  pluralize,
  replaceHostAdvice,
  shellSafeName,
  startAloneAdvice,
} from './phrases.ts';
export {
  forgetCommand,
  type RecoveryAction,
  type Remedy,
  recoveryActions,
  recoveryStep,
} from './recoverySteps.ts';
export { type RefusalArguments, refusals } from './refusals.ts';
export {
  adviceFor,
  alarm,
  conditionRenderer,
  diagnosticKey,
  forgetRefusalText,
  grantRefusal,
  libraryRemovalRefusal,
  libraryWarning,
  libraryWording,
  nextCommand,
  refusal,
  riskOf,
  waiting,
  warning,
  warningText,
} from './render.ts';
export { risks } from './risks.ts';
export { type LibraryKind, type MemberKind, type Terms, termsByKind } from './terms.ts';
export type {
  Advice,
  Catalogue,
  Condition,
  Diagnostic,
  NoArguments,
  ReportedDiagnostic,
  Wording,
} from './types.ts';
export { adviceForUp, replaceThisHostAdvice } from './upAdvice.ts';
export { type Allocation, type WaitingArguments, waitingCatalogue } from './waiting.ts';
export {
  applyRemedySteps,
  membershipCodes,
  promotionCommand,
  type WarningArguments,
  warnings,
} from './warnings.ts';
