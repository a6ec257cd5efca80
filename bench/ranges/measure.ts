// The work that the hosts do, and the CPU time that it costs them.

import type { Remote } from '../../tests/support/remote.ts';
import { type HostFunctions, rangeCount } from './subject.ts';

type Host = Remote<HostFunctions>;

/** Hosts that have one range each. */
export interface Subject {
  readonly hosts: readonly Host[];
  /** The CPU time so far of the hosts, and of their servers. */
  cpuMs(): Promise<number>;
}

export async function cpuOfHosts(hosts: readonly Host[]): Promise<number> {
  const times = await Promise.all(hosts.map((host) => host.call('cpuMs')));
  return times.reduce((a, b) => a + b, 0);
}

export async function untilAllWatched(hosts: readonly Host[], count: number): Promise<void> {
  await Promise.all(hosts.map((host) => host.call('untilWatched', count)));
}

/** All hosts request equal shares of the pool at once. Returns the CPU milliseconds per range. */
export async function measureFill({ hosts, cpuMs }: Subject): Promise<number> {
  await untilAllWatched(hosts, hosts.length);
  const free = rangeCount - hosts.length;
  const before = await cpuMs();
  await Promise.all(
    hosts.map((host, at) => host.call('request', Math.floor((free + at) / hosts.length))),
  );
  await untilAllWatched(hosts, rangeCount);
  return ((await cpuMs()) - before) / free;
}
