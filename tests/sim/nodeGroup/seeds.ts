// Runs consecutive seeds for `npm run sim -- --node-group`.
import { type Upgrades, upgradeNodeGroup } from './upgrade.ts';

interface Options extends Upgrades {
  readonly seed: number;
  readonly forMs: number;
}

/** Prints a line for each seed, and returns the exit code. */
export function runNodeGroupSeeds({ seed: first, forMs, nodes, rounds }: Options): number {
  const untilMs = Date.now() + forMs;
  let failures = 0;
  let seed = first;
  do {
    const before = process.cpuUsage();
    try {
      const { steps } = upgradeNodeGroup(seed, { nodes, rounds });
      print(
        `seed ${seed}: ${steps} steps, ${(process.cpuUsage(before).user / 1e6).toFixed(1)} s of CPU`,
      );
    } catch (error) {
      failures += 1;
      print(`seed ${seed}: ${(error as Error).message}`);
      print(
        `again: npm run sim -- --node-group --seed ${seed} --nodes ${nodes} --rounds ${rounds}`,
      );
    }
    seed += 1;
  } while (Date.now() < untilMs);
  print(`seeds ${first} to ${seed - 1}: ${failures} failures`);
  return failures === 0 ? 0 : 1;
}

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}
