// Describes the machine, and checks that it can run a benchmark.
import { spawnSync } from 'node:child_process';
import { cpus, release, totalmem } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Script } from './benchmarks.ts';

export function describeMachine(): string {
  const memory = Math.round(totalmem() / 2 ** 30);
  const linux = release().split('-')[0];
  return `${cpus()[0]?.model.trim()}, ${cpus().length} CPUs, ${memory} GB, Linux ${linux}, Node ${process.versions.node}`;
}

/** Returns how many CPUs are in use, on average over three seconds. The load average would remember the build. */
export async function measureBusyCpus(): Promise<number> {
  const usedMs = (): number =>
    cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0);
  const [beforeMs, sampleMs] = [usedMs(), 3000];
  await sleep(sampleMs);
  return (usedMs() - beforeMs) / sampleMs;
}

/** Returns what the script needs and lacks. */
export function findMissing({ needsRoot, programs = [] }: Script): readonly string[] {
  const missing = programs.filter(
    (program) => spawnSync('sh', ['-c', 'command -v "$0"', program]).status !== 0,
  );
  return needsRoot && process.getuid?.() !== 0 ? ['root', ...missing] : missing;
}
