// A vitest reporter that shows where the time goes: a running total in logs and pipes, and the slowest files at the end.

import { cpus } from 'node:os';
import { log } from '../setup/progress.mjs';
import { machineIdleMs } from './admission.ts';

const REPORT_INTERVAL_MS = 30_000;
const SLOWEST_FILE_COUNT = 15;

/** Prints how many test files have finished and how idle the CPU was, every 30 seconds, and then the time of each. The quick tier lists only the slowest. */
export default class ProgressReporter {
  #finished = 0;
  #timer;

  onTestRunStart(files) {
    if (process.stdout.isTTY) return;
    const startMs = Date.now();
    let idleBeforeMs = machineIdleMs();
    this.#timer = setInterval(() => {
      const seconds = Math.round((Date.now() - startMs) / 1000);
      const idleMs = machineIdleMs() - idleBeforeMs;
      idleBeforeMs += idleMs;
      const idle = `CPU ${Math.round((100 * idleMs) / (REPORT_INTERVAL_MS * cpus().length))} % idle`;
      log(`${this.#finished} of ${files.length} test files finished after ${seconds} s; ${idle}`);
    }, REPORT_INTERVAL_MS).unref();
  }

  onTestModuleEnd() {
    this.#finished += 1;
  }

  onTestRunEnd(files) {
    clearInterval(this.#timer);
    if (files.length < 2) return;
    const sorted = [...files].sort((a, b) => durationOf(b) - durationOf(a));
    const isQuick = process.env.TEST_TIER === 'quick';
    log(`${isQuick ? 'the slowest' : 'all'} files, with their imports and hooks:`);
    for (const file of isQuick ? sorted.slice(0, SLOWEST_FILE_COUNT) : sorted)
      log(`${(durationOf(file) / 1000).toFixed(0).padStart(6)} s  ${file.relativeModuleId}`);
  }
}

function durationOf(file) {
  const { collectDuration, duration } = file.diagnostic();
  return collectDuration + duration;
}
