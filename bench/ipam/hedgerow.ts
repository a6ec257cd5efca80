// Replicas of `openIpam` with default settings, on loopback. Each runs in its own process, together with its callers.

import { join } from 'node:path';
import type { Cleanup } from '../../tests/support/cleanup.ts';
import { freePort } from '../../tests/support/freePort.ts';
import { type Remote, startRemote } from '../../tests/support/remote.ts';
import type { Host, Stall } from './host.ts';
import type { Member } from './subject.ts';

interface Replica extends Member {
  readonly call: Remote<Host>['call'];
}

export interface Replicas {
  /** Starts a replica. If no other one runs, it founds a cluster. */
  add(): Promise<Replica>;
  /** Assigns to this phase the stalls that are not recorded yet. */
  endPhase(phase: string): Promise<void>;
  /** For each phase, the longest stall of each process. */
  readonly stalls: ReadonlyMap<string, readonly Stall[]>;
}

export function createReplicas(cleanup: Cleanup, home: string): Replicas {
  const running = new Set<Remote<Host>>();
  const stalls = new Map<string, readonly Stall[]>();
  let added = 0;

  async function record(phase: string, remote: Remote<Host>): Promise<void> {
    const stall = await remote.call('takeStall');
    stalls.set(phase, [...(stalls.get(phase) ?? []), stall]);
  }

  async function add(): Promise<Replica> {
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
    const member: Replica = {
      call: (method, ...args) => remote.call(method, ...args),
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
        await record('importing the module', remote);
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

  async function endPhase(phase: string): Promise<void> {
    for (const remote of running) await record(phase, remote);
  }

  return { add, endPhase, stalls };
}
