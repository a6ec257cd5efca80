// Starts the hosts of either allocator, with default settings, on loopback.

import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import type { Cleanup } from '../../tests/support/cleanup.ts';
import { usageOf } from '../../tests/support/processUsage.ts';
import { type Remote, startRemote } from '../../tests/support/remote.ts';
import { startEtcd } from '../ipam/etcd.ts';
import type { EtcdHost } from './etcdHost.ts';
import { cpuOfHosts, type Subject } from './measure.ts';
import type { PeerHost } from './peerHost.ts';

/** Three servers, each with one client that has its first range. */
export async function startEtcdHosts(
  cleanup: Cleanup,
  home: string,
  program: string,
): Promise<Subject> {
  const servers = await startEtcd(cleanup, home, program);
  const command = [process.execPath, join(import.meta.dirname, 'etcdHost.ts')];
  const hosts = await Promise.all(
    servers.map(async ({ url }, at) => {
      const host = startRemote<EtcdHost>(command, join(home, `client${at}.log`));
      cleanup.add('a client of etcd', host.kill);
      await host.call('open', url);
      return host;
    }),
  );
  const cpuOfServers = () => servers.reduce((sum, { pid }) => sum + usageOf(pid()).cpuMs, 0);
  return { hosts, cpuMs: async () => (await cpuOfHosts(hosts)) + cpuOfServers() };
}

/** Processes that have imported the library, and have no peer yet. */
export function startPeerHosts(
  cleanup: Cleanup,
  home: string,
  count: number,
): readonly Remote<PeerHost>[] {
  const command = [process.execPath, join(import.meta.dirname, 'peerHost.ts')];
  return Array.from({ length: count }, (_, at) => {
    const host = startRemote<PeerHost>(command, join(home, `h${at}.log`));
    cleanup.add('a peer', host.kill);
    return host;
  });
}

/** The first host founds a new cluster, and all others join at once. Each then has its first range. */
export async function openPeers(
  hosts: readonly Remote<PeerHost>[],
  home: string,
): Promise<Subject> {
  const [founder, ...others] = hosts;
  if (founder === undefined) throw new Error('A cluster needs a founder.');
  const optionsOf = (name: string) => ({
    name,
    stateDir: mkdtempSync(join(home, name)),
    listen: ['/ip4/127.0.0.1/tcp/0'],
    pools: ['pods=10.244.0.0/16,block=24'],
  });
  await founder.call('open', { ...optionsOf('h0'), create: true });
  const invitation = await founder.call('invite');
  await Promise.all(
    others.map((host, at) => host.call('open', { ...optionsOf(`h${at + 1}`), join: invitation })),
  );
  return { hosts, cpuMs: () => cpuOfHosts(hosts) };
}
