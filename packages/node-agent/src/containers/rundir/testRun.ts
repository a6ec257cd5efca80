/** A run directory of one pool for tests: notes in memory, recorded events, agents that end with the test. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Files } from '@hedgerow/core/internal/claims';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { AddressScan, Namespaces } from '../leaks/index.ts';
import type { NoteStore } from './blockJournal.ts';
import { nodeFiles } from './nodeFiles.ts';
import { createRunDirectory, type RunDirectory, type RunEvent } from './runDirectory.ts';

export const bootId = '01234567-89ab-cdef-0123-456789abcdef';
export const pool: Pool = {
  name: 'default',
  prefix: '10.0.0.0/16',
  blockLength: 26,
  subnet: 'pool',
};
export const block = { pool: 'default', prefix: '10.0.1.0/26' };
const claim = '0123456789abcdef';

let base: string;
export let runDir: string;
export let poolDir: string;
export let notes: MemoryNotes;
export let events: RunEvent[];
export let openRunDirs: RunDirectory[];

class MemoryNotes implements NoteStore {
  readonly entries: Map<string, string> = new Map();
  full = false;
  notes(prefix: string): Result<ReadonlyMap<string, string>> {
    return ok(new Map([...this.entries].filter(([name]) => name.startsWith(prefix))));
  }
  putNotes(changes: Readonly<Record<string, string | undefined>>): Result<void> {
    if (this.full) return refuse('storage', 'disk full');
    for (const [name, text] of Object.entries(changes)) {
      if (text === undefined) this.entries.delete(name);
      else this.entries.set(name, text);
    }
    return ok(undefined);
  }
}

/** Prepares the run directory. Call it before each test. */
export function setUp(): void {
  base = mkdtempSync(join(tmpdir(), 'hg-run-'));
  runDir = join(base, 'run');
  poolDir = join(runDir, bootId, 'pools/default');
  notes = new MemoryNotes();
  events = [];
  openRunDirs = [];
}

/** Cleans up what the test created. Call it after each test. */
export function tearDown(): void {
  for (const run of openRunDirs) run.stop();
  rmSync(base, { recursive: true, force: true });
}

/** The defaults that a test may override. */
export interface Overrides {
  readonly files?: Files;
  readonly notes?: NoteStore;
  readonly bootId?: string;
  readonly wallMs?: () => number;
  readonly uptimeSeconds?: () => number;
  readonly pools?: readonly Pool[];
  readonly namespaces?: Namespaces;
  readonly inUse?: () => Promise<AddressScan>;
  readonly onWriteProblem?: (problem: string) => void;
}

export function create(overrides: Overrides = {}): Result<RunDirectory> {
  const result = createRunDirectory({
    runDir,
    bootId,
    files: nodeFiles,
    notes,
    pools: [pool],
    member: '12D3a',
    name: 'alder',
    onEvent: (event) => events.push(event),
    pollMs: 3_600_000,
    inUse: async () => ({ addresses: [] }),
    ...overrides,
  });
  if (result.ok) openRunDirs.push(result.value);
  return result;
}

export function start(overrides: Overrides = {}): RunDirectory {
  const result = create(overrides);
  if (!result.ok) throw new Error(result.error.message);
  return result.value;
}

/** Returns the events since the last call, without their pool. */
export async function takeEvents(): Promise<readonly unknown[]> {
  await new Promise((resolve) => setImmediate(resolve));
  return events.splice(0).map((event) => ('prefix' in event ? [event.type, event.prefix] : event));
}

export function claimAddress(address: string, area = 'blocks'): void {
  const attachment = join(runDir, bootId, 'attachments/pods/c1:eth0');
  mkdirSync(attachment, { recursive: true });
  symlinkSync(`default 10.0.1.0_26 ${address} `, join(attachment, claim));
  mkdirSync(join(poolDir, area, '10.0.1.0_26', address));
  symlinkSync('pods/c1:eth0', join(poolDir, area, '10.0.1.0_26', address, claim));
}

export function releaseAddress(address: string, area: string): void {
  rmSync(join(poolDir, area, '10.0.1.0_26', address), { recursive: true, force: true });
}

export const published: readonly string[] = ['published', '10.0.1.0/26'];
export const withdrawn: readonly string[] = ['withdrawn', '10.0.1.0/26'];
export const wiped: readonly string[] = ['wiped', '10.0.1.0/26'];

/** Wraps the real files, and calls `before` with the path ahead of each operation. */
export function spyOnFiles(before: (path: string) => void): Files {
  const entries = Object.entries(nodeFiles).map(([name, call]) => [
    name,
    (...args: readonly string[]) => {
      before(args.join(' '));
      return (call as (...args: readonly unknown[]) => unknown)(...args);
    },
  ]);
  return Object.fromEntries(entries) as unknown as Files;
}

/** Files and notes that stop working after so many changes, as if the agent were killed there. */
function crashAfter(changes: number): { readonly files: Files; readonly notes: NoteStore } {
  let left = changes;
  const change =
    <A extends readonly unknown[], R>(call: (...args: A) => R) =>
    (...args: A): R => {
      if (left-- <= 0) throw new Error('killed');
      return call(...args);
    };
  const { mkdir, rmdir, rename, unlink, symlink, writeText, touch } = nodeFiles;
  const files = {
    ...nodeFiles,
    mkdir: change(mkdir),
    // Do not count the removal of a missing directory as a change. The watch for block requests attempts one at every
    // check, even after its agent was "killed".
    rmdir: (path: string) => (nodeFiles.lstat(path) === 'ENOENT' ? 'ENOENT' : change(rmdir)(path)),
    rename: change(rename),
    unlink: change(unlink),
    symlink: change(symlink),
    writeText: change(writeText),
    touch: change(touch),
  };
  const putNotes = change((texts: Parameters<NoteStore['putNotes']>[0]) => notes.putNotes(texts));
  return { files, notes: { notes: (prefix) => notes.notes(prefix), putNotes } };
}

export function runUntilCrash(changes: number, action: (run: RunDirectory) => void): boolean {
  try {
    action(start(crashAfter(changes)));
    return true;
  } catch {
    return false;
  } finally {
    for (const run of openRunDirs.splice(0)) {
      try {
        run.stop();
      } catch {}
    }
  }
}
