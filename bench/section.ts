// Runs one benchmark's script, and hands its section of the report to main.ts.
import { writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { type Cleanup, createCleanup } from '../tests/support/cleanup.ts';

/** The environment variable that names the file for the section's text. */
export const sectionFileVariable = 'BENCH_SECTION_FILE';

/** Prints the text that `measure` returns. Cleans up after a failure or a signal too. */
export async function runSection(measure: (cleanup: Cleanup) => Promise<string>): Promise<void> {
  const cleanup = createCleanup();
  let interrupted: Promise<void> | undefined;
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.on(signal, () => {
      interrupted ??= cleanup.run().finally(() => process.exit(128 + constants.signals[signal]));
    });
  try {
    const text = await measure(cleanup);
    console.log(text);
    const file = process.env[sectionFileVariable];
    if (file !== undefined) writeFileSync(file, text);
  } catch (error) {
    // Reported here, because a failed cleanup would hide it.
    console.error(error);
    process.exitCode = 1;
  }
  await interrupted;
  await cleanup.run();
}

/** Logs the current step, because a section is printed only when it is complete. */
export function logProgress(text: string): void {
  process.stderr.write(`... ${process.uptime().toFixed(0)} s: ${text}\n`);
}

/** The middle value; of an even number, the upper of the two. */
export function median(all: readonly number[]): number {
  return all.toSorted((a, b) => a - b)[all.length >> 1] ?? Number.NaN;
}
