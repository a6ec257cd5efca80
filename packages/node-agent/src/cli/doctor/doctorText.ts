/** Formats the result of `hedgerow doctor` as text. */

import { plural } from '../../support/text.ts';
import { recoveryLines } from '../text/healthText.ts';
import { type Screen, type Tone, tint } from '../text/terminal.ts';
import type { Diagnosis } from './diagnose.ts';
import type { Diagnosed } from './findings.ts';

const signs: Readonly<Record<Diagnosed['level'] | 'advice', readonly [string, Tone]>> = {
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
  const lines = findings.flatMap(({ level, check, code, message, todo, risk }) => {
    const [sign, tone] = signs[level === 'ok' && code !== undefined ? 'advice' : level];
    const line = `  ${tint(sign.padEnd(7), tone, colour)}  ${check.padEnd(width)}  ${message}`;
    const notes = [todo && `do: ${todo}`, risk && `risk: ${risk}`].filter(Boolean);
    return [line, ...notes.map((note) => `${' '.repeat(width + 13)}${note}`)];
  });
  const found = [
    ...(problems > 0 ? [plural(problems, 'problem')] : []),
    ...(warnings > 0 ? [plural(warnings, 'warning')] : []),
  ];
  const plan = recovery === undefined ? [] : ['', 'recovery steps', ...recoveryLines(recovery)];
  return [found.length === 0 ? 'no problems found' : found.join(', '), ...lines, ...plan].join(
    '\n',
  );
}
