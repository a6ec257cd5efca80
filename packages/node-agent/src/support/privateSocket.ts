/** Creates Unix sockets that only their owner can open, and removes those that a killed agent left. */
import { existsSync, lstatSync, unlinkSync } from 'node:fs';
import type { Server } from 'node:net';
import { ok, type Result, refuse } from '@hedgerow/core';
import { reportBug } from './bugs.ts';
import { isSocketListening } from './sockets.ts';

/** Removes a stale socket. If a process still listens on it, refuses with `already-running` and the message `inUseMessage`. */
export async function clearSocket(
  path: string,
  inUseMessage = `Another agent already serves ${path}. Stop it first, or give this one its own --run directory.`,
): Promise<Result<true>> {
  // An inaccessible path looks absent here; the later attempt to listen reports that error.
  if (!existsSync(path)) return ok(true);
  if (!lstatSync(path).isSocket())
    return refuse(
      'socket',
      `${path} exists and is not a socket. Nothing was changed. Remove it, or use another path.`,
    );
  if (await isSocketListening(path)) return refuse('already-running', inUseMessage);
  try {
    unlinkSync(path);
    return ok(true);
  } catch (error) {
    return refuse('socket', `Cannot remove the stale socket ${path}: ${(error as Error).message}`);
  }
}

/**
 * Listens on a socket that has mode 0600 from its creation. A temporary umask suffices, because `listen` creates the
 * file synchronously. In a worker of Node's `cluster`, that needs `exclusive`.
 */
export function listenPrivately(server: Server, path: string): Promise<Result<true>> {
  return new Promise((resolve) => {
    const onError = (error: Error): void => {
      resolve(refuse('socket', `Cannot listen on ${path}: ${error.message}`));
    };
    server.once('error', onError);
    const umask = process.umask(0o177);
    try {
      server.listen({ path, exclusive: true }, () => {
        server.off('error', onError).on('error', reportBug);
        resolve(ok(true));
      });
    } finally {
      process.umask(umask);
    }
  });
}
