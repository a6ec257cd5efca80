// The section of tests/sim/report/README.md about forged messages.
import { table } from './table.ts';

/** What `lies.ts` counted. */
export interface ForgeryReport {
  readonly commit: string;
  readonly seeds: number;
  readonly simulatedHours: number;
  /** Promises that were broken, a line each. */
  readonly violations: readonly string[];
  /** How often each was told: the name of the fault, and the message that it was told in. */
  readonly told: Readonly<Record<string, number>>;
}

/** The section. */
export function forgerySection(report: ForgeryReport): readonly string[] {
  const { seeds, simulatedHours, violations, told } = report;
  const total = Object.values(told).reduce((sum, count) => sum + count, 0);
  return [
    '## Forged messages',
    '',
    `Eight members take turns at sending false messages, while agents are killed and links fail. After each message the simulator checks that`,
    `the recipient's state is unchanged. ${seeds} seeds sent ${total} such messages in ${simulatedHours} simulated hours. Invariant violations: ${violations.length}.`,
    ...violations.map((line) => `- ${line}`),
    '',
    `The command is \`node -C hedgerow-source tests/sim/report/lies.ts --each 100000\`, which takes hours. Recorded at commit ${report.commit}.`,
    '',
    table(
      ['fault', 'message', 'sent'],
      Object.entries(told).map(([kind, count]) => {
        const [name = '', message] = kind.split(': ');
        return [name, message ?? '', `${count}`];
      }),
    ),
    '',
  ];
}
