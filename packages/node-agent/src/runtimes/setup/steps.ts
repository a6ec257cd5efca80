/** What `up` and `down` do for the container runtimes. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { stillMemberText } from '../../cli/commands/up/membership.ts';
import type { Step } from '../../cli/commands/up/runner.ts';
import type { Host } from '../../cli/system/host.ts';
import { checkNoOverlap, type UsedRange } from '../../cli/system/ranges.ts';
import { checkExistingNetworks } from './existingNetworks.ts';
import { networkPools } from './networkPools.ts';
import type { NetworkFacts } from './networks.ts';
import { networkName, type Runtime } from './runtime.ts';

/** Warns of the network files that `up` cannot read, and of the runtimes that get no network. */
export function setupWarnings({ cni, runtimes }: NetworkFacts): readonly string[] {
  return [
    ...cni.unreadable.map(
      ({ path, why }) =>
        `warning: cannot check ${path} for ranges that overlap the pools: ${why}. Fix or remove it, and repeat "hedgerow up"`,
    ),
    ...runtimes.flatMap(({ name, obstacle }) =>
      obstacle ? `warning: ${name} gets no network: ${obstacle}, and repeat "hedgerow up"` : [],
    ),
  ];
}

/**
 * Returns the steps that create each runtime's network. They choose and check the pools when they run, because only a
 * running agent knows the pools.
 */
export function networkSteps(
  runtimes: readonly Runtime[],
  usedRanges: readonly UsedRange[],
  hasDns: boolean,
): readonly Step[] {
  return runtimes.map((runtime, at) => ({
    title: `Create the ${runtime.name} network ${networkName}, unless it exists`,
    async run(host) {
      const all = await host.node.pools();
      if (!all.ok) return all;
      const pools = networkPools(all.value);
      if (!pools.ok) return pools;
      if (at === 0) {
        // Check the existing networks of all runtimes in the first step, so that one refusal names them all.
        const networkCheck = checkExistingNetworks(host, runtimes, all.value);
        if (!networkCheck.ok) return networkCheck;
      }
      const overlapCheck = checkNoOverlap(pools.value, usedRanges, stillMemberText);
      if (!overlapCheck.ok) return overlapCheck;
      if (at === 0 && host.isInstalled('firewall-cmd')) {
        // Let the agent finish with firewalld, which the runtimes also change when they create a network.
        const written = await host.node.waitForForwarding();
        if (!written.ok) return written;
      }
      const mtu = await host.node.networkMtu();
      if (!mtu.ok) return mtu;
      return runtime.create(host, { pools: pools.value, hasDns, mtu: mtu.value });
    },
  }));
}

/** Returns the ids of the runtimes to which the steps of `networkSteps` gave no network. */
export async function runtimesLeftOut(
  host: Host,
  runtimes: readonly Runtime[],
): Promise<readonly string[]> {
  const all = await host.node.pools();
  const pools = all.ok ? networkPools(all.value) : all;
  if (!pools.ok) return [];
  return runtimes
    .filter((runtime) => !runtime.obstacle && runtime.whySkipped?.(host, pools.value))
    .map(({ id }) => id);
}

/** The containers that one runtime has on the network of `up`. */
export interface AttachedContainers {
  readonly program: string;
  readonly names: readonly string[];
}

/** Lists the containers, running or not, on each network that `down` would remove. Code: `install`. */
export async function attachedContainers(
  host: Host,
  runtimes: readonly Runtime[],
): Promise<Result<readonly AttachedContainers[]>> {
  const attached: AttachedContainers[] = [];
  for (const { id: program } of runtimes.filter(({ remove }) => remove)) {
    const listed = await host.exec(
      program,
      'ps',
      '--all',
      `--filter=network=${networkName}`,
      '--format={{.Names}}',
    );
    if (!listed.ok)
      return refuse(
        'install',
        `${listed.error.message}. Fix this, or pass --skip ${program}. Nothing was changed.`,
      );
    const names = listed.value.split('\n').filter(Boolean);
    if (names.length > 0) attached.push({ program, names });
  }
  return ok(attached);
}
