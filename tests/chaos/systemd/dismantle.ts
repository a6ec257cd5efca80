// The end of a run: every host runs `down`, without --force and without a confirmation that dead hosts never boot again.

import { awaitAll } from '../cluster.ts';
import { statusOf } from './health.ts';
import { type Server, type Site, tryCommand } from './site.ts';

/** Rejects if a host refuses `down`, or keeps a device, a route or a member afterwards. */
export async function dismantle(site: Site): Promise<void> {
  await awaitAll(site, site.servers.map(removeContainers));
  await skipHoldDowns(site);
  for (const server of site.servers) {
    const { code, stderr } = await tryCommand(site, server, 'hedgerow down --yes');
    if (code !== 0) throw new Error(`${server.name} refuses "hedgerow down": ${stderr}`);
    const leftovers = await server.sh(listLeftovers);
    if (leftovers !== '')
      throw new Error(`"hedgerow down" left this on ${server.name}: ${leftovers}`);
  }
}

const listLeftovers = `ip route show table all proto 104
  find /sys/class/net /var/lib/hedgerow -mindepth 1 -maxdepth 1 -name 'hedgerow*'`;

function removeContainers(server: Server): Promise<string> {
  return server.sh('docker rm -f $(docker ps -aq); podman rm -af');
}

/** An heir can leave only after a hold-down of a day, which lasts at least two heartbeats, and a probe of many minutes. */
const shortHoldDown = `printf '%s\\n' 'hold-down: 20s' 'heartbeat: 10s' 'hold-down-probe: off' >>/etc/hedgerow/config.yaml
  systemctl restart hedgerow; hedgerow status --wait ready --timeout 4m`;

/** A restart with shorter times stands in for the wait of an heir. Pins have no timer, so they stay. */
async function skipHoldDowns(site: Site): Promise<void> {
  const statuses = await Promise.all(site.servers.map(statusOf));
  const pools = statuses.flatMap((status) => status?.pools ?? []);
  if (pools.every(({ holdDownLeftMs }) => holdDownLeftMs === undefined)) return;
  await awaitAll(
    site,
    site.servers.map((server) => server.sh(shortHoldDown)),
  );
}
