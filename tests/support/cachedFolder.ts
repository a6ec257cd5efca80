// Folders in .cache that take long to make. Test files run side by side: one makes the folder, and the others wait for it.

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { cache } from '../../scripts/setup/paths.mjs';
import { until } from './until.ts';

/**
 * The folder for this name and these inputs, filled by `make` unless that was done before. It is made in place, because programs
 * may record their own path, and marked when it is complete.
 */
export async function cachedFolder(
  name: string,
  inputs: readonly string[],
  make: (folder: string) => Promise<void>,
): Promise<string> {
  const fingerprint = createHash('sha256').update(inputs.join()).digest('hex').slice(0, 8);
  const folder = join(cache, 'tools', `${name}-${fingerprint}`);
  const completeMarker = join(folder, '.complete');
  if (existsSync(completeMarker)) return folder;
  const lock = await acquireLock(folder);
  try {
    if (existsSync(completeMarker)) return folder;
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder, { recursive: true });
    await make(folder);
    writeFileSync(completeMarker, '');
    return folder;
  } finally {
    lock.close();
  }
}

/** A lock between processes: an abstract socket, whose name is free again when its owner ends in whatever way. */
export function acquireLock(name: string): Promise<Server> {
  const listen = (): Promise<Server | false> =>
    new Promise((resolve) => {
      const server = createServer();
      server.once('error', () => resolve(false));
      server.listen(`\0${name}`, () => resolve(server));
    });
  return until(`no other process holds ${name}`, listen, 1_800_000);
}
