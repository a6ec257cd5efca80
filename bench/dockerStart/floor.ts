// The least that any IPAM plugin costs: a driver that counts upwards, stores nothing and serves no names.
import { once } from 'node:events';
import { createCallServer } from '../../packages/node-agent/src/runtimes/docker/serve.ts';
import { textOrEmpty } from '../../packages/node-agent/src/support/files.ts';
import type { Cleanup } from '../../tests/support/cleanup.ts';
import { logProgress } from '../page.ts';
import type { Side } from './sides.ts';

const name = 'instant';

/** Gives the second host of Docker's side a bridge with that driver. The driver runs in this process, outside the host's cgroup. */
export async function createBaselineSide(cleanup: Cleanup, docker: Side): Promise<Side> {
  const host = docker.other;
  let count = 0;
  const calls: Readonly<Record<string, () => object>> = {
    '/Plugin.Activate': () => ({ Implements: ['IpamDriver'] }),
    '/IpamDriver.GetCapabilities': () => ({ RequiresMACAddress: true }),
    '/IpamDriver.GetDefaultAddressSpaces': () => ({ LocalDefaultAddressSpace: name }),
    '/IpamDriver.RequestPool': () => ({ PoolID: name, Pool: '10.99.0.0/16' }),
    '/IpamDriver.RequestAddress': () => {
      count++;
      return { Address: `10.99.${count >> 8}.${count & 255}/16` };
    },
  };
  const server = createCallServer(
    async (path) => calls[path]?.() ?? {},
    (error) => logProgress(String(error)),
  );
  await host.sh('mkdir -p /run/docker/plugins');
  const daemon = host.processes().find((pid) => textOrEmpty(`/proc/${pid}/comm`) === 'dockerd\n');
  await once(server.listen(`/proc/${daemon}/root/run/docker/plugins/${name}.sock`), 'listening');
  cleanup.add('the instant driver', async () => void server.close());
  await host.sh(`docker network create --ipam-driver ${name} ${name}`);
  return { ...docker, host, other: docker.host, bridge: name };
}
