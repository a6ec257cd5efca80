// Starts the run's containers, and finds them through the kernel, without asking Hedgerow or a runtime.

import { readFileSync, statSync } from 'node:fs';
import { type Runtime, runtimes } from './schedule.ts';
import type { Server } from './site.ts';

/** A running container. */
export interface Container {
  readonly name: string;
  readonly pid: number;
  /** The inode of its network namespace. */
  readonly namespace: number;
  readonly addresses: readonly string[];
}

/** Each container serves its name as /hostname. As process 1, the server would ignore SIGTERM. */
const serverCommand = 'httpd -f -h /etc';

/** Returns the command that starts a container with this restart policy. */
export function runCommand(runtime: Runtime, name: string, policy: string): string {
  return `${runtime} run -d --name ${name} --hostname ${name} --restart ${policy} --stop-signal KILL --network hedgerow busybox ${serverCommand}`;
}

/** Starts the containers that must survive every fault, and in each runtime one that its user then stops. */
export async function startServices(server: Server): Promise<void> {
  for (const [runtime, policy] of [
    ['docker', 'always'],
    ['docker', 'unless-stopped'],
    ['podman', 'always'],
    ['podman', 'unless-stopped'],
  ] as const) {
    const name = `${server.name}-${runtime}-${policy}`;
    await server.sh(runCommand(runtime, name, policy));
    server.wanted.add(name);
  }
  for (const runtime of runtimes) {
    const name = `${server.name}-${runtime}-parked`;
    await server.sh(`${runCommand(runtime, name, 'unless-stopped')}; ${runtime} stop ${name}`);
    server.stopped.add(name);
  }
}

/** Lists the containers that run on a host now. */
export function containersOn(server: Server): readonly Container[] {
  const found = server
    .processes()
    .toSorted((a, b) => b - a)
    .flatMap((pid) => containerOf(pid) ?? []);
  // The web server forks for each request, and the map keeps the oldest process.
  return [...new Map(found.map((each) => [each.namespace, each])).values()];
}

function containerOf(pid: number): Container | undefined {
  const read = (file: string): string => readFileSync(`/proc/${pid}/${file}`, 'utf8');
  try {
    if (read('comm') !== 'httpd\n') return undefined;
    const local = read('net/fib_trie').match(/[\d.]+(?=\n\s+\/32 host LOCAL)/g);
    return {
      name: read('root/etc/hostname').trim(),
      pid,
      namespace: statSync(`/proc/${pid}/ns/net`).ino,
      addresses: [...new Set(local)].filter((address) => !address.startsWith('127.')),
    };
  } catch {
    // The process has ended meanwhile.
    return undefined;
  }
}
