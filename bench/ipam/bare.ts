// Starts three replicas of `bareHost.ts`, whose speed is the floor for the library.

import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import type { Cleanup } from '../../tests/support/cleanup.ts';
import { startRemote } from '../../tests/support/remote.ts';
import type { BareHost } from './bareHost.ts';
import type { LinkName } from './bareLinks.ts';
import type { Allocator } from './subject.ts';

export async function startMinimalReplicas(
  cleanup: Cleanup,
  home: string,
  link: LinkName,
): Promise<readonly Allocator[]> {
  const command = [process.execPath, ...process.execArgv, join(import.meta.dirname, 'bareHost.ts')];
  const remotes = ['b1', 'b2', 'b3'].map((name) => {
    const remote = startRemote<BareHost>(command, join(home, `${name}.log`));
    cleanup.add(name, remote.kill);
    return remote;
  });
  const addresses = await Promise.all(
    remotes.map((remote, at) => remote.call('open', mkdtempSync(join(home, 'b')), link, at + 1)),
  );
  for (const remote of remotes) await remote.call('connect', addresses);
  return remotes.map((remote) => ({
    pid: () => remote.pid,
    allocate: (count, callers) => remote.call('allocate', count, callers),
  }));
}
