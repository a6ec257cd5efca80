/** Keeps the claims of projects on DNS names in the state directory, so that they outlast a reboot. */
import * as z from 'zod';
import { removeDurably, writeDurably } from '../support/disk.ts';
import { textOrEmpty } from '../support/files.ts';
import type { NameClaim } from './claims.ts';

const claimsSchema = z.array(
  z.object({
    name: z.string(),
    project: z.string(),
    members: z.array(z.string()),
    wasServed: z.boolean(),
    hasOwnNetwork: z.boolean().optional(),
    goneAt: z.number().optional(),
  }),
);

function claimsPath(stateDir: string): string {
  return `${stateDir}/name-claims.json`;
}

/** Reads the stored claims. A missing or malformed file yields none, and running containers then claim their names again. */
export function readClaims(stateDir: string): readonly NameClaim[] {
  try {
    return claimsSchema.parse(JSON.parse(textOrEmpty(claimsPath(stateDir))));
  } catch {
    return [];
  }
}

/** Stores the claims if they have changed. It throws if the file cannot be written. */
export function writeClaims(stateDir: string, claims: readonly NameClaim[]): void {
  const text = JSON.stringify(claims);
  if (text !== (textOrEmpty(claimsPath(stateDir)) || '[]'))
    writeDurably(claimsPath(stateDir), text, 0o600);
}

/** Removes the stored claims, which mean nothing to another cluster. */
export function removeClaims(stateDir: string): void {
  removeDurably(claimsPath(stateDir));
}
