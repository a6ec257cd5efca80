// Runs programs side by side, and records each result at once, so that an interrupted or failed run resumes where it was.

import { appendFileSync, closeSync, existsSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../setup/paths.mjs';
import { runAttached } from '../setup/progress.mjs';

const PROGRESS_INTERVAL_MS = 60_000;
const TAIL_LINES = 60;

/** A program that passes or fails as a whole. */
export interface Part {
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
}

/** Parts of which `width` run at once. */
export interface Phase {
  readonly width: number;
  readonly parts: readonly Part[];
}

interface Options {
  /** Holds the results and logs of runs on the same inputs. */
  readonly folder: string;
  /** Once aborted, no part starts and no result is recorded. */
  readonly signal: AbortSignal;
  /** False if the inputs have changed since the start. That ends the run too. */
  isCurrent(): boolean;
  say(line: string): void;
}

interface Result {
  readonly name: string;
  readonly code: number;
  readonly seconds: number;
}

/** Runs the parts that have not passed yet, phase by phase. True if all have passed in the end. */
export async function runResumably(phases: readonly Phase[], options: Options): Promise<boolean> {
  const { folder, signal, isCurrent, say } = options;
  mkdirSync(folder, { recursive: true });
  const journal = join(folder, 'results.jsonl');
  const names = phases.flatMap(({ parts }) => parts.map(({ name }) => name));
  const results = readResults(journal).filter(({ name }) => names.includes(name));
  const passed = passedNames(results);
  say(`${passed.size} of ${names.length} parts have passed before. Logs: ${folder}`);

  let finished = passed.size;
  const running = new Set<string>();
  const runQueue = async (queue: Part[]): Promise<void> => {
    for (let part = queue.shift(); part && !signal.aborted && isCurrent(); part = queue.shift()) {
      running.add(part.name);
      const { details, ...result } = await runPart(part, folder);
      running.delete(part.name);
      if (signal.aborted || !isCurrent()) return;
      appendFileSync(journal, `${JSON.stringify(result)}\n`);
      results.push(result);
      const outcome = `${result.code === 0 ? 'passed' : 'FAILED'} in ${result.seconds} s`;
      say([`[${++finished}/${names.length}] ${part.name} ${outcome}`, ...details].join('\n'));
    }
  };
  const progressTimer = setInterval(
    () => say(`running: ${[...running].join(', ')}`),
    PROGRESS_INTERVAL_MS,
  ).unref();
  for (const { width, parts } of phases) {
    const queue = parts.filter(({ name }) => !passed.has(name));
    await Promise.all(Array.from({ length: width }, () => runQueue(queue)));
  }
  clearInterval(progressTimer);
  if (!isCurrent()) say('The tree changed during the run. Undo the change to resume.');
  for (const line of summary(results, names.length)) say(line);
  return passedNames(results).size === names.length;
}

/** The details are the end of a failed part's output, or what a passed part skipped. */
async function runPart(
  { name, command, args }: Part,
  folder: string,
): Promise<Result & { readonly details: readonly string[] }> {
  const startMs = Date.now();
  const log = join(folder, `${name.replace(/\W+/g, '-')}-${startMs}.log`);
  const file = openSync(log, 'w');
  const code = await runAttached(command, args, { cwd: root, stdio: ['ignore', file, file] });
  closeSync(file);
  const lines = readFileSync(log, 'utf8').trimEnd().split('\n');
  const details =
    code === 0 ? lines.filter((line) => line.startsWith('skipped: ')) : lines.slice(-TAIL_LINES);
  return { name, code, seconds: Math.round((Date.now() - startMs) / 1000), details };
}

function readResults(journal: string): Result[] {
  const lines = existsSync(journal) ? readFileSync(journal, 'utf8').split('\n').slice(0, -1) : [];
  return lines.map((line) => JSON.parse(line));
}

function passedNames(results: readonly Result[]): ReadonlySet<string> {
  return new Set(results.filter(({ code }) => code === 0).map(({ name }) => name));
}

/** Names the parts that needed another try too: resuming must not hide a flaky test. */
function summary(results: readonly Result[], total: number): readonly string[] {
  const passed = passedNames(results);
  const failed = new Set(results.filter(({ code }) => code !== 0).map(({ name }) => name));
  const slowest = [...results].sort((a, b) => b.seconds - a.seconds).slice(0, 5);
  return [
    `slowest: ${slowest.map(({ name, seconds }) => `${name} (${seconds} s)`).join(', ')}`,
    ...[...failed].map(
      (name) => `${passed.has(name) ? 'passed after a failure' : 'FAILED'}: ${name}`,
    ),
    `${passed.size} of ${total} parts passed`,
  ];
}
