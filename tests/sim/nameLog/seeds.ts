// Runs consecutive seeds of the name log for `npm run sim -- --name-log`.
import { simulateNameLog } from './simulate.ts';

interface Options {
  readonly seed: number;
  readonly forMs: number;
  readonly trace: boolean;
}

/** Prints every violation and the totals, and returns the exit code. */
export function runNameLogSeeds({ seed: first, forMs, trace }: Options): number {
  const untilMs = Date.now() + forMs;
  const totals = new Map<string, number>();
  let violations = 0;
  let seed = first;
  do {
    const run = simulateNameLog(seed);
    if (trace) print(run.trace.join('\n'));
    for (const [kind, count] of run.counts) totals.set(kind, (totals.get(kind) ?? 0) + count);
    if (run.violation !== undefined) {
      violations++;
      print(`${run.violation}\nagain: npm run sim -- --name-log --seed ${seed} --trace`);
    }
    seed++;
  } while (Date.now() < untilMs);
  print(
    Array.from(totals, ([kind, count]) => `${kind}: ${count}`)
      .sort()
      .join(', '),
  );
  print(`seeds ${first} to ${seed - 1}: ${violations} violations`);
  return violations === 0 ? 0 : 1;
}

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}
