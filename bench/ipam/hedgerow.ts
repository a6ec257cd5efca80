// Replicas of `openIpam` with default settings, on loopback. Each runs in its own process, together with its callers.

import { join } from 'node:path';
import type { Cleanup } from '../../tests/support/cleanup.ts';
import { freePort } from '../../tests/support/freePort.ts';
import { type Remote, startRemote } from '../../tests/support/remote.ts';
import type { Host } from './host.ts';
import type { Member } from './subject.ts';

interface Replicas {
  /** Starts a replica. If no other one runs, it founds a cluster. */
  add(): Promise<Member>;
  /** The longest stalls of any event loop: during the import, and since then in the processes that still run. */
  longestStalls(): Promise<{ importMs: number; laterMs: number }>;
}

export function createReplicas(cleanup: Cleanup, home: string): Replicas {
  const running = new Set<Remote<Host>>();
  let importMs = 0;
  let added = 0;

  async function add(): Promise<Member> {
    const [sponsor] = running;
    const name = `h${++added}`;
    const options = {
      name,
      stateDir: join(home, name),
      listen: [`/ip4/127.0.0.1/tcp/${await freePort()}`],
      pools: ['vpn=10.8.0.0/15'],
      ...(sponsor && { join: await sponsor.call('invite') }),
    };
    let create = sponsor === undefined;
    let remote: Remote<Host>;
    const member: Member = {
      pid: () => remote.pid,
      allocate: (count, callers) => remote.call('allocate', count, callers),
      allocateEventually: () => remote.call('allocateEventually'),
      count: () => remote.call('count'),
      async start() {
        remote = startRemote(
          [process.execPath, join(import.meta.dirname, 'host.ts')],
          join(home, `${name}.log`),
        );
        running.add(remote);
        await remote.call('load');
        importMs = Math.max(importMs, await remote.call('takeStallMs'));
        await remote.call('open', { ...options, create });
        create = false;
      },
      kill() {
        running.delete(remote);
        return remote.kill();
      },
    };
    cleanup.add(name, member.kill);
    await member.start();
    return member;
  }

  async function longestStalls(): Promise<{ importMs: number; laterMs: number }> {
    const stallsMs = await Promise.all([...running].map((remote) => remote.call('takeStallMs')));
    return { importMs, laterMs: Math.max(...stallsMs) };
  }

  return { add, longestStalls };
}
