/** Keeps this host's choices among the copies of stateful services in the state directory, so that they outlast a reboot. */
import * as z from 'zod';
import { removeDurably, writeDurably } from '../support/disk.ts';
import { textOrEmpty } from '../support/files.ts';
import type { ServiceCopies } from './copies.ts';
import type { CopyInUse } from './copiesInUse.ts';

const serviceCopySchema = z.object({
  member: z.string(),
  container: z.string(),
  runtime: z.enum(['docker', 'podman']).optional(),
  id: z.string().optional(),
  state: z.enum(['running', 'stopped', 'unreachable']),
  /** Stored by releases up to 0.7.0, and no longer used. */
  bootingSince: z.number().optional(),
});
const copiesSchema = z.array(
  z.object({
    name: z.string(),
    project: z.string(),
    copies: z.array(serviceCopySchema),
    chosen: z.string(),
  }),
);

const inUseSchema = z.array(
  z.object({ name: z.string(), project: z.string(), member: z.string(), bindsAtMs: z.number() }),
);

function inUsePath(stateDir: string): string {
  return `${stateDir}/name-copies-in-use.json`;
}

function copiesPath(stateDir: string): string {
  return `${stateDir}/name-copies.json`;
}

/** Reads the stored choices. A missing or malformed file yields none, and the host then learns the copies from their members. */
export function readCopies(stateDir: string): readonly ServiceCopies[] {
  return readList(copiesPath(stateDir), copiesSchema);
}

/** Reads the stored copies in use. A missing or malformed file yields none. */
export function readCopiesInUse(stateDir: string): readonly CopyInUse[] {
  return readList(inUsePath(stateDir), inUseSchema);
}

function readList<T>(path: string, schema: z.ZodType<T[]>): readonly T[] {
  try {
    return schema.parse(JSON.parse(textOrEmpty(path)));
  } catch {
    return [];
  }
}

/** Stores the copies that are proven to have run together, if they have changed. It throws if the file cannot be written. */
export function writeCopies(stateDir: string, all: readonly ServiceCopies[]): void {
  const confirmedCopies = all.map((each) => ({
    ...each,
    copies: each.copies.filter(({ firstSeenIn }) => firstSeenIn === undefined),
  }));
  writeList(copiesPath(stateDir), confirmedCopies);
}

/** Stores the copies in use, if they have changed. It throws if the file cannot be written. */
export function writeCopiesInUse(stateDir: string, all: readonly CopyInUse[]): void {
  writeList(inUsePath(stateDir), all);
}

function writeList(path: string, list: readonly object[]): void {
  const text = JSON.stringify(list);
  if (text !== (textOrEmpty(path) || '[]')) writeDurably(path, text, 0o600);
}

/** Removes the stored choices, if there are any. */
export function removeCopies(stateDir: string): void {
  for (const path of [copiesPath(stateDir), inUsePath(stateDir)])
    if (textOrEmpty(path) !== '') removeDurably(path);
}
