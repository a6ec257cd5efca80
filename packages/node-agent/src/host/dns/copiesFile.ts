/** Keeps this host's choices among the copies of stateful services in the state directory, so that they outlast a reboot. */
import * as z from 'zod';
import { removeDurably, writeDurably } from '../../support/disk.ts';
import { textOrEmpty } from '../../support/files.ts';
import type { ServiceCopies } from './copies.ts';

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

function copiesPath(stateDir: string): string {
  return `${stateDir}/name-copies.json`;
}

/** Reads the stored choices. A missing or malformed file yields none, and the host then learns the copies from their members. */
export function readCopies(stateDir: string): readonly ServiceCopies[] {
  try {
    return copiesSchema.parse(JSON.parse(textOrEmpty(copiesPath(stateDir))));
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
  const text = JSON.stringify(confirmedCopies);
  if (text !== (textOrEmpty(copiesPath(stateDir)) || '[]'))
    writeDurably(copiesPath(stateDir), text, 0o600);
}

/** Removes the stored choices, if there are any. */
export function removeCopies(stateDir: string): void {
  if (textOrEmpty(copiesPath(stateDir)) !== '') removeDurably(copiesPath(stateDir));
}
