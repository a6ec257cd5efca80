// What docs/reference/simulation.md says of lies.
import { faultTable } from '@hedgerow/core/testing';
import { table } from './table.ts';

/** What `lies.ts` counted. */
export interface Lies {
  readonly seeds: number;
  readonly simulatedHours: number;
  /** Promises that were broken, a line each. */
  readonly violations: readonly string[];
  /** The same where a checker was wrong: those seeds were played again once it was mended, and broke nothing. */
  readonly mended?: readonly string[];
  /** How often each was told: the name of the fault, and the message that it was told in. */
  readonly told: Readonly<Record<string, number>>;
}

/** The section. */
export function liesSection({ mended = [], ...lies }: Lies): readonly string[] {
  const { seeds, simulatedHours, violations, told } = lies;
  const all = Object.values(told).reduce((sum, count) => sum + count, 0);
  return [
    '## Lies',
    '',
    `Eight members, of which one after another lies to the others: ${all} lies (seeds: ${seeds}, simulated hours: ${simulatedHours}), while`,
    'agents are killed and links break. After each the harness looks whether the state of the one who heard it is as before, and at the end',
    `whether all promises were kept. Broken: ${violations.length}.`,
    ...violations.map((line) => `- ${line}`),
    ...mended.map((line) => `- played again, as its checker was wrong: ${line}`),
    '',
    table(
      ['lie', 'told', 'what it is'],
      Object.entries(told).map(([kind, count]) => {
        const [name = '', message] = kind.split(': ');
        const { says } = faultTable[name as keyof typeof faultTable];
        return [message ?? name, `${count}`, says];
      }),
    ),
    '',
  ];
}
