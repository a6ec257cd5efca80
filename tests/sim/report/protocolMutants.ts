// The part of tests/sim/report/README.md about deliberate breakages of the protocol, out of what `npm run sim:mutants` found.
import { table } from './table.ts';

/** One line of the mutants' results, as `sim:mutants --record` writes it. */
export interface MutantResult {
  readonly name: string;
  readonly says: string;
  readonly equivalent?: string;
  readonly seed?: number;
  readonly seeds: number;
  readonly invariant?: string;
  /** What was wrong; absent where nothing was found. */
  readonly message?: string;
  /** Played instead of random runs. */
  readonly situation?: string;
  readonly events?: number;
  /** The source that it ran on. Absent in results that 0.1.2 shipped. */
  readonly commit?: string;
}

const TITLE = '## Protocol mutants';

/** The section, title and all, without a line break at its end. */
function mutantsSection(mutants: readonly MutantResult[]): string {
  const equivalents = mutants.filter(({ equivalent }) => equivalent !== undefined);
  const killed = mutants.filter(({ message }) => message !== undefined);
  const scripted = killed.filter(({ situation }) => situation !== undefined);
  const random = killed.filter(({ seeds }) => seeds > 0);
  return [
    TITLE,
    '',
    `\`npm run sim:mutants -- --record\` puts deliberate bugs into the protocol, one at a time. Checkers, tests and core's own assertions ("own") detect ${killed.length} of ${mutants.length}:`,
    `${random.length} in random runs, ${killed.length - random.length - scripted.length} in a unit test, and ${scripted.length} in a scripted situation (\`tests/sim/mutants/situations.ts\`). ${equivalents.length} are equivalent to the original code.`,
    'Random runs use `mixFaults` on five nodes, or the main mix if the mutant names some of its features, and count only if the original code passes. The soak tier runs all situations on the original code. "Seeds needed" is an upper bound, because `--again` tries the recorded seed first. "Events" is the length of the trace when it was last shrunk.',
    'The reverted fixes in `tests/sim/regressions` are further mutants, which their own tests must kill.',
    '',
    table(['mutant', 'bug', 'seeds needed', 'detected by', 'events', 'commit'], mutants.map(rowOf)),
  ].join('\n');
}

function rowOf({ name, says, equivalent, ...found }: MutantResult): readonly string[] {
  const { message, seeds, situation, invariant, events, commit = '0.1.2 or earlier' } = found;
  const seedsNeeded = message === undefined ? `not in ${seeds}` : `${seeds}`;
  const missed = equivalent === undefined ? '**survived**' : `equivalent: ${equivalent}`;
  const script = situation === undefined ? 'a unit test' : `situation ${situation}`;
  const detectedBy = message === undefined ? missed : (invariant ?? script);
  return [name, says, seeds > 0 ? seedsNeeded : '-', detectedBy, `${events ?? '-'}`, commit];
}

/** The page with this section in place of the one that it has, or at its end. */
export function withMutants(page: string, mutants: readonly MutantResult[]): string {
  const start = page.indexOf(`${TITLE}\n`);
  const section = `${mutantsSection(mutants)}\n`;
  if (start < 0) return `${page.trimEnd()}\n\n${section}`;
  const after = page.indexOf('\n## ', start);
  return page.slice(0, start) + section + (after < 0 ? '' : page.slice(after));
}
