/** The secret in the address of the live map. It stays over restarts, so that bookmarks and open pages do. */
import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';

/** 192 bits, as text that needs no escapes. */
const tokenBytes = 24;
const shape = /^[\w-]{32}$/;

/** Reads the token of the state directory, or makes one. To have a new one, delete the file. Refusals: `ui`. */
export function readToken(stateDir: string): Result<string> {
  const path = join(stateDir, 'ui.token');
  try {
    const token = readFileSync(path, 'utf8').trim();
    if (shape.test(token)) return ok(token);
    return refuse(
      'ui',
      `${path} does not contain a valid live map token. Delete it, and the agent creates a new one.`,
    );
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') return unusable(path, error);
  }
  const token = randomBytes(tokenBytes).toString('base64url');
  try {
    writeFileSync(path, `${token}\n`, { mode: 0o600, flag: 'wx' });
    return ok(token);
  } catch (error) {
    return unusable(path, error);
  }
}

function unusable(path: string, error: unknown): Result<never> {
  return refuse('ui', `Cannot store the live map token in ${path}: ${(error as Error).message}`);
}
