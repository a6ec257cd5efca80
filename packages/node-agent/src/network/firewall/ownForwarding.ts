/**
 * Remembers the address families in which the agent has turned on forwarding. The kernel does not show who did, so a
 * file in the run directory does, until the next boot. Forwarding that the agent finds on belongs to the user or Docker.
 */

import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { contains, prefixOf } from '@hedgerow/core/address';
import { tunnelDeviceName } from '../../containers/networks/localNetwork.ts';
import { interfaceAddresses } from '../../containers/networks/networks.ts';
import { textOrEmpty } from '../../support/files.ts';
import { forwardingSysctls, readSysctl } from '../forwarding.ts';
import { type KernelAccess, realKernel } from '../kernel/access.ts';
import type { Cluster } from '../state.ts';
import { defaultBackend } from './iptables/backends.ts';

/** Without systemd, Docker is expected to start within this time after a boot. Seconds. */
const dockerStartSeconds = 120;

/** The address families whose forwarding is the agent's own. */
export class AgentEnabledForwarding {
  readonly #path: string;
  readonly #bootId: string;
  readonly #kernel: KernelAccess;
  #families: readonly (4 | 6)[];
  #offAtStart: readonly (4 | 6)[];

  /** Call it before any container can start, because the standard CNI plugins turn on forwarding too. */
  constructor(runDir: string, bootId: string, kernel: KernelAccess = realKernel) {
    this.#path = join(runDir, 'forwarding');
    this.#bootId = bootId;
    this.#kernel = kernel;
    this.#offAtStart = ([4, 6] as const).filter((family) => this.#isOff(family));
    const [storedBoot, ...stored] = textOrEmpty(this.#path).split(' ');
    this.#families = ([4, 6] as const).filter(
      (family) => storedBoot === bootId && stored.includes(String(family)),
    );
  }

  /**
   * Adds those of the `wanted` families that the host does not forward, and returns all. It lets Docker start first,
   * which sets the policy of FORWARD to DROP only if it finds forwarding off.
   */
  async claim(wanted: readonly (4 | 6)[]): Promise<readonly (4 | 6)[]> {
    const disabledFamilies = wanted.filter(
      (family) => this.#offAtStart.includes(family) || this.#isOff(family),
    );
    this.#offAtStart = [];
    if (disabledFamilies.length > 0 && !(await isDockerStarting(this.#kernel)))
      this.#families = [...new Set([...this.#families, ...disabledFamilies])].sort();
    if (this.#families.length > 0) this.#store();
    return this.#families;
  }

  /** Turns forwarding off again, unless something else may need it by now. Call it before the cluster's rules are removed. */
  async release(cluster: Cluster): Promise<void> {
    if (this.#families.length === 0) return;
    for (const family of this.#families) {
      if (await hasOtherForwardingUsers(this.#kernel, cluster, family)) continue;
      this.#kernel.writeFile(`/proc/sys/${forwardingSysctls[family].replaceAll('.', '/')}`, '0');
    }
    this.#families = [];
    rmSync(this.#path, { force: true });
  }

  #isOff(family: 4 | 6): boolean {
    return readSysctl(forwardingSysctls[family], (path) => this.#kernel.readFile(path)) === '0';
  }

  #store(): void {
    const text = [this.#bootId, ...this.#families].join(' ');
    if (text === textOrEmpty(this.#path)) return;
    try {
      writeFileSync(`${this.#path}.new`, text);
      renameSync(`${this.#path}.new`, this.#path);
    } catch {
      // The next round writes the file again, and the agent reports an unwritable run directory elsewhere.
    }
  }
}

/** True if the host has other containers or VMs, or a rule of another program that may accept forwarded packets. */
async function hasOtherForwardingUsers(
  kernel: KernelAccess,
  { network, pools }: Cluster,
  family: 4 | 6,
): Promise<boolean> {
  const hasOtherContainersOrVms = (await interfaceAddresses(kernel.readIp))
    .filter(({ device, isBridge }) => isBridge || device.startsWith('veth'))
    .filter(({ address }) => address.family === family)
    .some(({ address }) => !pools.some((pool) => contains(prefixOf(pool), address)));
  if (hasOtherContainersOrVms) return true;
  const saved = await kernel.run(`${defaultBackend(kernel, family).program}-save`, []);
  if (saved.status !== 0 || saved.stdout.includes('is incompatible')) return true;
  const rules = saved.stdout
    .split('\n')
    .filter((rule) => !rule.includes(tunnelDeviceName(network)));
  return rules.some((rule) => /^-A (?!INPUT|OUTPUT).* -j (ACCEPT|DNAT)/.test(rule));
}

async function isDockerStarting(kernel: KernelAccess): Promise<boolean> {
  const jobs = await kernel.run('systemctl', ['list-jobs', '--no-legend', '--full']);
  if (jobs.status === 0) return /\b(docker|dockerd)\.service +(re)?start/.test(jobs.stdout);
  const isBooting = Number.parseFloat(kernel.readFile('/proc/uptime')) < dockerStartSeconds;
  if (!isBooting || kernel.readFile('/proc/self/net/dev').includes('docker0:')) return false;
  return (await kernel.run('dockerd', ['--version'])).status === 0;
}
