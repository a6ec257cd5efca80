// A vitest reporter for logs and pipes, where vitest shows no running total of its own.

import { say } from '../setup/progress.mjs';

const EVERY_MS = 30_000;

/** Prints how many test files have finished, every 30 seconds. */
export default class ProgressReporter {
  #finished = 0;
  #timer;

  onTestRunStart(files) {
    if (process.stdout.isTTY) return;
    const began = Date.now();
    this.#timer = setInterval(() => {
      const seconds = Math.round((Date.now() - began) / 1000);
      say(`${this.#finished} of ${files.length} test files finished after ${seconds} s`);
    }, EVERY_MS).unref();
  }

  onTestModuleEnd() {
    this.#finished += 1;
  }

  onTestRunEnd() {
    clearInterval(this.#timer);
  }
}
