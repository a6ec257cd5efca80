// Starts three replicas of `bareHost.ts`, whose speed is the floor for the library.

import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import type { Cleanup } from '../../tests/support/cleanup.ts';
import { startRemote } from '../../tests/support/remote.ts';
import type { BareHost } from './bareHost.ts';
import type { Allocator } from './subject.ts';

export async function startBare(cleanup: Cleanup, home: string): Promise<readonly Allocator[]> {
  const command = [process.execPath, ...process.execArgv, join(import.meta.dirname, 'bareHost.ts')];
  const members: Allocator[] = [];
  let leaderPort: number | undefined;
  for (const name of ['b1', 'b2', 'b3']) {
    const remote = startRemote<BareHost>(command, join(home, `${name}.log`));
    cleanup.add(name, remote.kill);
    const port = await remote.call('open', mkdtempSync(join(home, name)), leaderPort);
    leaderPort ??= port;
    members.push({
      pid: () => remote.pid,
      allocate: (count, callers) => remote.call('allocate', count, callers),
    });
  }
  return members;
}
