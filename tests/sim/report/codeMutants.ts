// The part of tests/sim/report/README.md about mutants of core's code, out of what `npm run mutants` counted.

/** What became of the mutants of one folder of core. */
interface FolderScore {
  /** Day, `YYYY-MM-DD`. */
  readonly measured: string;
  readonly killed: number;
  readonly timedOut: number;
  readonly survived: number;
  /** No test reaches them. */
  readonly untested: number;
  readonly ignored: number;
  /** With them the tests could not be loaded. */
  readonly invalid: number;
}

/** By folder, as tests/sim/report/mutationScore.json has it. */
export type CodeScore = Readonly<Record<string, FolderScore>>;

const TITLE = '## Code mutants';

/** The section, title and all, without a line break at its end. */
export function codeMutantsSection(score: CodeScore): string {
  const rows = Object.entries(score).map(([folder, each]) => {
    const { killed, timedOut, survived, untested, ignored, invalid, measured } = each;
    const detected = killed + timedOut;
    const percent = ((100 * detected) / (detected + survived + untested)).toFixed(1);
    return `| \`${folder}/\` | ${killed} | ${timedOut} | ${survived} | ${untested} | **${percent} %** | ${ignored} | ${invalid} | ${measured} |`;
  });
  return [
    TITLE,
    '',
    "`npm run mutants` uses Stryker to make small changes to core, one at a time, and runs core's unit tests on each. A mutant is detected",
    'if a test fails or times out. The score leaves out changes to the wording of errors (ignored), because programs read their codes, and',
    'mutants with which the tests do not load (invalid).',
    '',
    '| folder | killed | timed out | survived | not covered | score | ignored | invalid | measured |',
    '| --- | --- | --- | --- | --- | --- | --- | --- | --- |',
    ...rows,
  ].join('\n');
}

/** The page with this section in place of the one that it has, or at its end. */
export function withCodeMutants(page: string, score: CodeScore): string {
  const start = page.indexOf(`${TITLE}\n`);
  const section = `${codeMutantsSection(score)}\n`;
  if (start < 0) return `${page.trimEnd()}\n\n${section}`;
  const after = page.indexOf('\n## ', start);
  return page.slice(0, start) + section + (after < 0 ? '' : page.slice(after));
}
