// Makes the syncs of a process slow, and counts them. Needs `cc`.

import { mkdtempSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mustRun } from './run.ts';

export interface SlowDisk {
  /** The variables with which the process must start. */
  readonly env: Readonly<Record<string, string>>;
  /** The words that start a command with these variables. */
  readonly enter: readonly string[];
  /** Sets the time of a sync, in steps of 20 ms. It also applies to the syncs that are under way. */
  setDelay(ms: number): void;
  /** How many syncs have begun, and how many of them on the event loop. */
  syncs(): { readonly all: number; readonly blocking: number };
}

/** Keeps its files in a new folder inside `home`. The delay starts at 0. */
export async function createSlowDisk(home: string): Promise<SlowDisk> {
  const folder = mkdtempSync(join(home, 'slow-disk-'));
  const env = {
    LD_PRELOAD: join(folder, 'slowDisk.so'),
    SYNC_DELAY_FILE: join(folder, 'delay'),
    SYNC_TALLY_FILE: join(folder, 'tally'),
  };
  const source = join(import.meta.dirname, 'slowDisk.c');
  await mustRun('cc', ['-shared', '-fPIC', '-o', env.LD_PRELOAD, source]);
  for (const file of [env.SYNC_DELAY_FILE, env.SYNC_TALLY_FILE]) writeFileSync(file, '');
  return {
    env,
    enter: ['env', ...Object.entries(env).map(([name, value]) => `${name}=${value}`)],
    setDelay: (ms) => truncateSync(env.SYNC_DELAY_FILE, ms),
    syncs() {
      const tally = readFileSync(env.SYNC_TALLY_FILE, 'utf8');
      return { all: tally.length, blocking: tally.replaceAll('t', '').length };
    },
  };
}
