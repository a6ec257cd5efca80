/**
 * The opening of `hedgerow status`: what is wrong, and what to do next. A destructive command never appears without its
 * condition and its risk.
 */
import { nextCommand, riskOf, warningText } from '@hedgerow/core/internal/diagnostics';
import type {
  NodeReport,
  RecoveryStatus,
  Status,
  StatusAdvice,
  StatusNotice,
} from '../../contract/status.ts';
import { explainWaiting, isHeldWithin, waitingText } from '../../member/wording/conditions.ts';
import { noticesOf } from '../../member/wording/notices.ts';
import { furtherStepsHint, safeStepsIfCutOff } from '../../member/wording/outageSteps.ts';
import { isRoutineWait } from '../leaveProgress.ts';
import { colourByTone, type Tone } from './terminal.ts';

/** The most alarms to list for one code and, without `--verbose`, the most waiting entries for one cause. */
const maxPerGroup = 3;
/** The most waiting entries to list for one cause with `--verbose`. */
const maxPerGroupVerbose = 8;

type StatusWithNodes = Status & { readonly nodes?: readonly NodeReport[] };

type Paragraph = readonly [title: string, tone: Tone, lines: readonly string[]];

/**
 * The paragraphs of `hedgerow status` on what is wrong and what to do. A healthy node has none.
 */
export function healthText(
  status: StatusWithNodes,
  colour: boolean,
  isVerbose: boolean,
): readonly string[] {
  const { host, membership } = noticesOf(status);
  const notices = [...host, ...membership];
  const warnings = notices.filter(({ severity }) => severity !== 'info');
  const paragraphs: readonly Paragraph[] = [
    ['ALARMS', 'bad', alarmLines(status)],
    ...(isVerbose
      ? verboseParagraphs(status)
      : causeAndNextStep(withoutRoutineEntries(withoutDriverlessAddresses(status, host)))),
    ['warnings', 'doubtful', noticeLines(warnings, isVerbose)],
  ];
  return paragraphs
    .filter(([, , lines]) => lines.length > 0)
    .map(([title, tone, lines]) => [colourByTone(title, tone, colour), ...lines].join('\n'));
}

/** Omits the held addresses of Docker networks that lack the driver, because their warning has the remedy. */
function withoutDriverlessAddresses(status: Status, notices: readonly StatusNotice[]): Status {
  const subnets = notices
    .filter(({ cause }) => cause === 'docker-network' || cause === 'docker-in-range')
    .map(({ args }) => String(args['network']));
  return { ...status, waiting: status.waiting.filter((each) => !isHeldWithin(each, subnets)) };
}

/** Omits the grants by which a leaving node hands its space to connected members. */
function withoutRoutineEntries(status: Status): Status {
  if (status.state !== 'leaving') return status;
  return { ...status, waiting: status.waiting.filter((each) => !isRoutineWait(each)) };
}

function verboseParagraphs({ waiting, recovery = [] }: Status): readonly Paragraph[] {
  return [
    ['waiting', 'doubtful', waitingLines(waiting, maxPerGroupVerbose)],
    ['recovery steps', 'doubtful', recoveryLines(recovery)],
  ];
}

function causeAndNextStep(status: StatusWithNodes): readonly Paragraph[] {
  const { causes, effect } = explainWaiting(status, status.nodes ?? []);
  return [
    [causes.some(isFault) ? 'cause' : 'waiting', 'doubtful', waitingLines(causes, maxPerGroup)],
    ['effect', 'doubtful', effect === '' ? [] : [`  ${effect} Details: hedgerow status --verbose`]],
    ['next', 'doubtful', nextStepLines(status, causes)],
  ];
}

/** True for a status entry that needs an operator, and false for one that normally clears without action. */
function isFault({ severity }: StatusAdvice): boolean {
  return severity !== 'info';
}

function nextStepLines(
  { alarms, recovery = [] }: Status,
  causes: Status['waiting'],
): readonly string[] {
  const harmless = safeStepsIfCutOff(recovery);
  if (harmless !== undefined) return [...recoveryLines(harmless), `  ${furtherStepsHint}`];
  // Add no general advice to a recovery plan or an alarm, which have their own steps.
  if (recovery.length > 0 || alarms.length > 0) return recoveryLines(recovery);
  const [command] = causes.filter(isFault).flatMap((each) => nextCommand(each) ?? []);
  return command === undefined ? [] : [`  ${command}`];
}

/** True if this node waits for an operator to run `hedgerow confirm-disk`. */
export function awaitsConfirmDisk({ recovery = [] }: Status): boolean {
  return recovery.some(({ action }) => action === 'adopt');
}

/** The first few alarms of each code, followed by that code's steps, risk and runbooks. */
function alarmLines(status: Status): readonly string[] {
  return [...Map.groupBy(status.alarms, ({ code }) => code)].flatMap(([code, group]) => {
    const omittedCount = group.length - maxPerGroup;
    const lines = group.slice(0, maxPerGroup).map(({ message }) => `  ! ${code}: ${message}`);
    if (omittedCount > 0)
      lines.push(`    ${omittedCount} more ${code} alarms: hedgerow status --json lists all`);
    // The recovery plan has the one step that applies, with its risk.
    if (code === 'clone' && awaitsConfirmDisk(status)) return [...lines, ...runbookLines(group)];
    const steps = (group[0]?.steps ?? []).map((step, at) => `    ${at + 1}. ${step}`);
    const risk = group[0]?.risk ?? riskOf('alarm', { code });
    return [...lines, ...steps, ...riskLines(risk), ...runbookLines(group)];
  });
}

/** Formats what the node is waiting for, with at most `limit` entries for each cause, followed by their runbooks. */
function waitingLines(waiting: Status['waiting'], limit: number): readonly string[] {
  const groups = Map.groupBy(waiting, ({ code, cause }) => `${code} ${cause}`);
  const shown = [...groups.values()].flatMap((group) => group.slice(0, limit));
  const omittedCount = waiting.length - shown.length;
  return [
    ...shown.flatMap((each) => [`  - ${waitingText(each)}`, ...riskLines(riskOf('waiting', each))]),
    ...(omittedCount > 0
      ? [`    ${omittedCount} more like these: hedgerow status --json lists all`]
      : []),
    ...runbookLines(waiting.filter(isFault)),
  ];
}

function noticeLines(notices: readonly StatusNotice[], isVerbose: boolean): readonly string[] {
  const lines = notices.flatMap((each) => [`  - ${warningText(each)}`, ...riskLines(each.risk)]);
  return isVerbose ? [...lines, ...runbookLines(notices)] : lines;
}

function riskLines(risk: string | undefined): readonly string[] {
  return risk === undefined ? [] : [`    Risk: ${risk}`];
}

function runbookLines(all: readonly StatusAdvice[]): readonly string[] {
  const pages = new Set(all.flatMap(({ runbook }) => runbook ?? []));
  return [...pages].map((page) => `    Runbook: ${page}`);
}

/** The numbered steps, indented for a place below a title. */
export function recoveryLines(steps: readonly RecoveryStatus[]): readonly string[] {
  return steps.flatMap(({ summary, commands, risk }, at) => [
    `  ${at + 1}. ${summary}`,
    ...(risk === undefined ? [] : [`     Risk: ${risk}`]),
    ...commands.map((command) => `       ${command}`),
  ]);
}
