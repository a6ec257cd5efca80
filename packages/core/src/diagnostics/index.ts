/**
 * The catalogue of alarms, waiting codes, warnings, findings and refusals.
 * Status, doctor, logs, the live map, the alert rules and the reference page render from it.
 * The CNI plugin must not import it: the agent passes finished messages to the plugin through the run directory.
 * @module
 */
export { type AlarmArguments, alarms } from './alarms.ts';
export { causesAndEffects, effectText } from './causes.ts';
export { type FindingArguments, findings } from './findings.ts';
export { type GrantRefusalArguments, grantRefusals } from './grantRefusals.ts';
export { aloneIfCurrent, endPinsCommand, replaceHost, shellSafeName } from './phrases.ts';
export {
  forgetCommand,
  formerNamesake,
  type RecoveryAction,
  type RecoveryContext,
  type RecoveryStep,
  type Remedy,
  recoveryActions,
  recoveryStep,
} from './recoverySteps.ts';
export { type RefusalArguments, refusals } from './refusals.ts';
export {
  adviceFor,
  alarm,
  finding,
  grantRefusal,
  identityOf,
  nextCommand,
  notForgotten,
  refusal,
  riskOf,
  waiting,
  warning,
  warningText,
} from './render.ts';
export type { Advice, Catalogue, Condition, Diagnostic, Wording } from './types.ts';
export { adviceForUp, replaceWithUp } from './upAdvice.ts';
export { type Allocation, type WaitingArguments, waits } from './waiting.ts';
export { membershipCodes, promotionCommand, type WarningArguments, warnings } from './warnings.ts';
