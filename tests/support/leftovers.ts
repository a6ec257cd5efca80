// A run of the tests leaves no process behind. Everything that tests start inherits a mark in its
// environment; at the end whoever still carries it is named, ended, and fails the run.
// This matters for workers without a PID namespace (see scripts/test/isolatedPool.ts), whose processes can outlive them.

import { randomUUID } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

const MARKER_VARIABLE = 'TEST_RUN_OF_HEDGEROW';
const GRACE_MS = 20_000;

/** A process that carries a mark. */
export interface Leftover {
  readonly pid: number;
  readonly command: string;
}

/** Called by vitest once before all tests; what it returns is called once after them. */
export default function setup(): () => Promise<void> {
  const marker = `${MARKER_VARIABLE}=${randomUUID()}`;
  process.env[MARKER_VARIABLE] = marker.slice(MARKER_VARIABLE.length + 1);
  return async () => {
    // The kernel may still be ending the processes of the last worker's namespace.
    const deadline = Date.now() + GRACE_MS;
    while (leftovers(marker).length > 0 && Date.now() < deadline) await sleep(100);
    const remaining = leftovers(marker);
    for (const { pid } of remaining) kill(pid);
    if (remaining.length === 0) return;
    const list = remaining.map(({ pid, command }) => `  ${pid} ${command}`).join('\n');
    throw new Error(`tests left these processes behind, which were ended now:\n${list}`);
  };
}

/** Processes with this variable in the environment they were started with, but for vitest's own workers. */
export function leftovers(marker: string): readonly Leftover[] {
  if (!existsSync('/proc/self/environ')) return [];
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .filter((name) => read(name, 'environ').split('\0').includes(marker))
    .map((name) => ({
      pid: Number(name),
      command: read(name, 'cmdline').replaceAll('\0', ' ').trim(),
    }))
    .filter(({ pid, command }) => pid !== process.pid && isTestProcess(command));
}

/** A zombie has no command line any more; vitest ends its workers and its watchdog by itself. */
function isTestProcess(command: string): boolean {
  return command !== '' && !/\bvitest\b/.test(command);
}

/** A file of a process; nothing when it ended meanwhile, or belongs to someone else. */
function read(pid: string, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch {
    return '';
  }
}

function kill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // it ended by itself meanwhile
  }
}
