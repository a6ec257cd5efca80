/** A recovery plan for people. A command never appears without its condition and its risk. */
import type { RecoveryStatus } from '../../contract/status.ts';

/** The numbered steps, indented for a place below a title. */
export function recoveryLines(steps: readonly RecoveryStatus[]): readonly string[] {
  return steps.flatMap(({ summary, commands, risk }, at) => [
    `  ${at + 1}. ${summary}`,
    ...(risk === undefined ? [] : [`     Risk: ${risk}`]),
    ...commands.map((command) => `       ${command}`),
  ]);
}
