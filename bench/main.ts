// Runs the benchmarks one after the other, and writes the report. `npm run bench -- --help` says how.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { type Script, type SectionName, sectionNames, sections, tuningAids } from './benchmarks.ts';
import { describeMachine, findMissing, measureBusyCpus } from './machine.ts';
import { withFigures } from './readme.ts';
import { parseReport, type Report, renderReport, withSection } from './report.ts';
import { sectionFileVariable } from './section.ts';

const reportPath = join(import.meta.dirname, '../docs/reference/benchmarks.md');
const readmePath = join(import.meta.dirname, '../README.md');
/** With more CPUs than this in use, the machine counts as busy. */
const maxBusyCpus = 0.25;
/** Ends a section that hangs, so that the others still run. */
const sectionTimeoutMs = 30 * 60_000;
const scripts: Readonly<Record<string, Script>> = { ...sections, ...tuningAids };

const describeScripts = (all: Readonly<Record<string, Script & { title?: string }>>): string =>
  Object.entries(all)
    .map(([name, { title, file, options }]) => {
      return `  ${name.padEnd(13)}${title ?? file}${options ? ` (${options})` : ''}`;
    })
    .join('\n');
const help = `Usage: npm run bench -- [--write] [--whereabouts PATH] [--only NAME [its options]]

Measures all sections of the report, in about 50 minutes on two CPUs.
  --write             rewrites docs/reference/benchmarks.md and the figures in README.md
  --allow-busy        writes on a busy machine too, and says so in the report
  --whereabouts PATH  also measures this executable of whereabouts
  --only NAME         runs one section or tuning aid

Sections:
${describeScripts(sections)}

Tuning aids:
${describeScripts(tuningAids)}`;

const args = process.argv.slice(2);

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}

/** Removes a flag from `args`, and returns whether it was there. */
function takeFlag(flag: string): boolean {
  return args.includes(flag) && args.splice(args.indexOf(flag), 1).length > 0;
}

/** Removes an option from `args`, and returns its value. */
function takeOption(option: string): string | undefined {
  if (!args.includes(option)) return undefined;
  return args.splice(args.indexOf(option), 2)[1] ?? refuse(`${option} needs a value.`);
}

if (takeFlag('--help') || takeFlag('-h')) {
  console.log(help);
  process.exit();
}
const [shouldWrite, isBusyAllowed] = [takeFlag('--write'), takeFlag('--allow-busy')];
const [only, whereabouts] = [takeOption('--only'), takeOption('--whereabouts')];
const selected = new Map(
  (only === undefined ? sectionNames : [only]).map((name) => [
    name,
    scripts[name] ?? refuse(`There is no benchmark "${name}".\n\n${help}`),
  ]),
);

function checkRequest(): void {
  if (only === undefined && args.length > 0)
    refuse(`There is no option ${args[0]} without --only.\n\n${help}`);
  if (shouldWrite && only !== undefined && only in tuningAids)
    refuse(`"${only}" has no section in the report. Run it without --write.`);
  if (whereabouts !== undefined && !existsSync(whereabouts))
    refuse(`--whereabouts: ${whereabouts} does not exist. Name the plugin's executable.`);
  for (const [name, script] of selected) {
    const missing = findMissing(script);
    if (missing.length > 0) refuse(`The benchmark "${name}" needs ${missing.join(' and ')}.`);
  }
}

/** A whole run begins an empty report, so that a section that fails leaves no figures of an earlier run. */
async function openReport(): Promise<Report> {
  const busyCpus = await measureBusyCpus();
  const isBusy = busyCpus > maxBusyCpus;
  if (isBusy && !isBusyAllowed)
    refuse(`Other programs use ${busyCpus.toFixed(1)} CPUs. Stop them, or run without --write.`);
  const machine = describeMachine() + (isBusy ? ', busy with other work' : '');
  if (only === undefined) return { machine, days: [], texts: {} };
  const report = parseReport(readFileSync(reportPath, 'utf8'));
  if (report.machine !== machine)
    refuse(`The report is from another machine. Run without --only, to measure all sections here.
  the report's: ${report.machine}
  this one:     ${machine}`);
  return report;
}

/** Returns whether the script succeeded, and its section if it has one. */
function run(script: Script): { isOk: boolean; text: string | undefined } {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'hedgerow-bench-'));
  const sectionFile = join(directory.path, 'section.md');
  const { file, nodeFlags = [], options = '' } = script;
  const peer =
    whereabouts !== undefined && options.includes('--whereabouts')
      ? ['--whereabouts', resolve(whereabouts)]
      : [];
  const command = [...process.execArgv, ...nodeFlags, join(import.meta.dirname, file)];
  const { status } = spawnSync(process.execPath, [...command, ...peer, ...args], {
    stdio: 'inherit',
    env: { ...process.env, [sectionFileVariable]: sectionFile },
    timeout: only === undefined ? sectionTimeoutMs : undefined,
  });
  const text = existsSync(sectionFile) ? readFileSync(sectionFile, 'utf8') : undefined;
  return { isOk: status === 0, text };
}

function updateReadme(report: Report): void {
  const absent = sectionNames.filter((name) => report.texts[name] === undefined);
  if (absent.length === 0)
    writeFileSync(readmePath, withFigures(readFileSync(readmePath, 'utf8'), report));
  else
    console.log(
      `README.md is unchanged, because the report lacks: ${absent.join(', ')}. Run each with --write --only NAME.`,
    );
}

checkRequest();
let report = shouldWrite ? await openReport() : undefined;
const outcomes: string[] = [];
for (const [name, script] of selected) {
  console.log(`\n## ${name}\n`);
  const beganMs = performance.now();
  const { isOk, text } = run(script);
  const seconds = ((performance.now() - beganMs) / 1000).toFixed(0);
  outcomes.push(`${name.padEnd(13)}${seconds.padStart(5)} s  ${isOk ? 'ok' : 'FAILED'}`);
  if (!isOk) process.exitCode = 1;
  if (report === undefined || text === undefined) continue;
  report = withSection(report, name as SectionName, text, new Date().toISOString().slice(0, 10));
  writeFileSync(reportPath, renderReport(report));
}
console.log(`\n${outcomes.join('\n')}`);
if (report !== undefined) updateReadme(report);
