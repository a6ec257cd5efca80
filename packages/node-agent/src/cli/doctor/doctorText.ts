/** Formats the result of `hedgerow doctor` as text. */

import { membershipCodes, replaceHostAdvice } from '@hedgerow/core/internal/diagnostics';
import { isCausedByOutage, lacksDonors } from '../../support/outage.ts';
import { plural } from '../../support/text.ts';
import { recoveryLines } from '../text/healthText.ts';
import { colourByTone, type Screen, type Tone } from '../text/terminal.ts';
import type { Diagnosis } from './diagnose.ts';
import type { FindingWithCheckName } from './findings.ts';

const levelLabels: Readonly<
  Record<FindingWithCheckName['level'] | 'advice', readonly [string, Tone]>
> = {
  problem: ['PROBLEM', 'bad'],
  warning: ['warning', 'doubtful'],
  skipped: ['skipped', 'quiet'],
  advice: ['advice', 'quiet'],
  ok: ['ok', 'good'],
};

/** A line for each finding, with its remedy and risk below it; then the recovery plan. */
export function doctorText(
  { problems, warnings, findings, recovery }: Diagnosis,
  { colour }: Screen,
): string {
  const width = Math.max(...findings.map(({ check }) => check.length));
  const hasCommands = recovery?.some(({ commands }) => commands.length > 0) ?? false;
  const mergedFindings = withOutageEffectsMerged(
    findings.filter((each) => !isMembershipAdvice(each)),
    hasCommands,
  );
  const shown = withShortagesMerged(mergedFindings);
  const shownWarningCount = warnings - (mergedFindings.length - shown.length);
  const lines = shown.flatMap(({ level, check, code, message, todo, risk }) => {
    const [sign, tone] = levelLabels[level === 'ok' && code !== undefined ? 'advice' : level];
    // `nodes` is a released value of the JSON.
    const label = check === 'nodes' ? 'hosts' : check;
    const line = `  ${colourByTone(sign.padEnd(7), tone, colour)}  ${label.padEnd(width)}  ${message}`;
    const notes = [todo && `do: ${todo}`, risk && `risk: ${risk}`].filter(Boolean);
    return [line, ...notes.map((note) => `${' '.repeat(width + 13)}${note}`)];
  });
  const counts = [
    ...(problems > 0 ? [plural(problems, 'problem')] : []),
    ...(shownWarningCount > 0 ? [plural(shownWarningCount, 'warning')] : []),
  ];
  const plan = recovery === undefined ? [] : ['', 'recovery steps', ...recoveryLines(recovery)];
  return [counts.length === 0 ? 'no problems found' : counts.join(', '), ...lines, ...plan].join(
    '\n',
  );
}

/** True for the advice that `member ls` and `authority ls` print. */
function isMembershipAdvice({ level, code = '' }: FindingWithCheckName): boolean {
  return level === 'ok' && membershipCodes.has(code);
}

/** True for a finding that ends when the unreachable hosts return or are removed. */
function isOutageEffect(finding: FindingWithCheckName): boolean {
  const { code, cause } = finding;
  if (code === 'space' && cause === 'owners-unreachable') return true;
  return isCausedByOutage(finding) || lacksDonors(finding);
}

/** Prints why a pool has no address as the remedy of that problem, instead of as a warning with a second remedy. */
function withShortagesMerged(
  findings: readonly FindingWithCheckName[],
): readonly FindingWithCheckName[] {
  const reasonFor = ({
    code,
    cause,
    args,
  }: FindingWithCheckName): FindingWithCheckName | undefined =>
    code === 'no-allocation' && cause === 'no-address'
      ? findings.find((each) => each.code === 'space' && each.args?.['pool'] === args?.['pool'])
      : undefined;
  const reasons = new Set(findings.map(reasonFor));
  return findings
    .filter((each) => !reasons.has(each))
    .map((each) => {
      const reason = reasonFor(each);
      if (reason === undefined) return each;
      const todo = reason.message.replace(/^(waiting|pool [^:]*): /, '');
      return { ...each, todo, ...(reason.risk && { risk: reason.risk }) };
    });
}

/** Replaces the warnings that follow from an unreachable host with one line, because their remedies compete with its own. */
function withOutageEffectsMerged(
  findings: readonly FindingWithCheckName[],
  hasCommands: boolean,
): readonly FindingWithCheckName[] {
  const unreachableFinding = findings.findLast(
    ({ code, cause }) => code === 'peer' && cause === 'unreachable',
  );
  const outageFindings = findings.filter(
    (each) => each.level === 'warning' && isOutageEffect(each),
  );
  if (unreachableFinding === undefined || outageFindings.length === 0) return findings;
  // Refer to `up` only if the recovery steps have no command. After a removal, `forget` says how to go on.
  const isIsolated = outageFindings.some(
    ({ code, cause }) => code === 'peer' && cause === 'isolated',
  );
  const summary: FindingWithCheckName = {
    level: 'warning',
    check: unreachableFinding.check,
    message: `that outage causes ${plural(outageFindings.length, 'more warning')}, which "hedgerow doctor --json" lists`,
    ...(isIsolated && !hasCommands && { todo: replaceHostAdvice }),
  };
  return findings
    .filter((each) => !outageFindings.includes(each))
    .flatMap((each) => (each === unreachableFinding ? [each, summary] : each));
}
