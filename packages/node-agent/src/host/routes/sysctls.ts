/** Turns on IP forwarding, and the kernel settings that must come with it. */
import { forwardingSwitches } from '../machine/forwarding.ts';
import { type KernelAccess, outputOf } from './access.ts';
import type { Repair } from './repair.ts';
import { rowsOf } from './runIp.ts';

/** The bridge of the Docker network that `up` creates. */
export const bridgeName = 'hedgerow0';

/** The one failure to turn on forwarding that ends by itself. */
export const awaitingDocker = 'waiting for Docker to start, so that it sets its firewall policy';

/** Without systemd, Docker is expected to start within this time after a boot. Seconds. */
const bootSeconds = 120;

/** A path below /proc/sys, and its value. */
type Setting = readonly [path: string, value: string];

/** The bridge answers ARP for the containers of other hosts. It loses these settings when Docker recreates it. */
const bridgeSettings: readonly Setting[] = [
  [`net/ipv4/conf/${bridgeName}/proxy_arp`, '1'],
  [`net/ipv4/neigh/${bridgeName}/proxy_delay`, '0'],
];

/** Compares the settings for these families. Skips those that the host lacks. */
export async function planSysctls(
  kernel: KernelAccess,
  families: readonly (4 | 6)[],
): Promise<readonly Repair[]> {
  const repairs: Repair[] = [];
  for (const family of families) {
    const forwarding = forwardingSwitches[family].replaceAll('.', '/');
    const before = family === 4 ? bridgeSettings : await uplinkSettings(kernel);
    const differing = [...before, [forwarding, '1'] as const].filter(
      ([path, value]) => !['', value].includes(read(kernel, path)),
    );
    if (differing.length === 0) continue;
    repairs.push({
      changes: differing.map(([path, value]) => `sysctl ${path}=${value}`),
      async apply() {
        for (const [path, value] of differing) {
          // Docker sets the policy of FORWARD to DROP only if it finds forwarding off. Without it, the host would route for its neighbours.
          if (path === forwarding && (await isDockerStarting(kernel)))
            throw new Error(awaitingDocker);
          kernel.writeFile(`/proc/sys/${path}`, value);
        }
      },
    });
  }
  return repairs;
}

function read(kernel: KernelAccess, path: string): string {
  return kernel.readFile(`/proc/sys/${path}`).trim();
}

/** With accept_ra=1, forwarding would remove a default route that a router advertised. */
async function uplinkSettings(kernel: KernelAccess): Promise<readonly Setting[]> {
  const listed = await kernel.readIp(['-6', '-json', 'route', 'show'], '');
  return rowsOf<{ dst?: string; dev?: string; protocol?: string }>(outputOf('ip -6 route', listed))
    .filter(({ dst, protocol }) => dst === 'default' && protocol === 'ra')
    .map(({ dev }): Setting => [`net/ipv6/conf/${dev}/accept_ra`, '2'])
    .filter(([path]) => read(kernel, path) === '1');
}

async function isDockerStarting(kernel: KernelAccess): Promise<boolean> {
  const jobs = await kernel.run('systemctl', ['list-jobs', '--no-legend', '--full']);
  if (jobs.status === 0) return /\b(docker|dockerd)\.service +(re)?start/.test(jobs.stdout);
  const isBooting = Number.parseFloat(kernel.readFile('/proc/uptime')) < bootSeconds;
  if (!isBooting || kernel.readFile('/proc/self/net/dev').includes('docker0:')) return false;
  return (await kernel.run('dockerd', ['--version'])).status === 0;
}
