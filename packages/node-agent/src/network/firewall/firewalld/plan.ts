/**
 * Keeps one permanent firewalld policy, which forwards packets that come from the routed pools. firewalld itself accepts replies and
 * published ports. Version 2 applies no policy between two interfaces that are in no zone, so there the pools also get a zone.
 *
 * The agent never reloads firewalld. That would discard what other programs have set at runtime, such as bans.
 */

import { parseCidr } from '@hedgerow/core/address';
import { tunnelDeviceName } from '../../../containers/networks/localNetwork.ts';
import { familyOf } from '../../../support/addresses.ts';
import type { KernelAccess } from '../../kernel/access.ts';
import type { Repair } from '../../kernel/repair.ts';
import type { Cluster } from '../../state.ts';
import { commandRepair, permanentConfigCommand } from './command.ts';
import { createPolicyOrZone } from './create.ts';
import { planInterimTrustedZone } from './interim.ts';
import {
  acceptedSources,
  type FirewalldObjectKind,
  isFirewalldInstalled,
  policyOrZoneName,
  type RunningFirewalld,
  runningFirewalld,
  sourcesSentToZone,
  storedSources,
} from './read.ts';
import { runningZones } from './zones.ts';

/**
 * The source prefixes of a firewalld policy or zone. `stored` or `active` is undefined if the permanent or the running
 * configuration lacks that object.
 */
interface PolicyOrZoneSources {
  readonly kind: FirewalldObjectKind;
  readonly name: string;
  readonly wanted: readonly string[];
  readonly stored: readonly string[] | undefined;
  readonly active: readonly string[] | undefined;
}

/**
 * Plans the changes that give the firewalld policy and zone the prefixes in `sources`, or remove both if it is empty.
 * firewalld cannot unload them, so they stay in its runtime configuration without sources.
 */
export async function planFirewalld(
  kernel: KernelAccess,
  { network, pools }: Cluster,
  sources: readonly string[],
): Promise<readonly Repair[]> {
  if (!isFirewalldInstalled(kernel)) return [];
  const device = tunnelDeviceName(network);
  const running = await runningFirewalld(kernel);
  // A stopped firewalld gets nothing new. Its start changes the kernel's rules, which makes the agent read them again.
  const policiesAndZones = running ? await readSources(kernel, running, device, sources) : [];
  const isLoaded = policiesAndZones.every(({ active, wanted }) => active || wanted.length === 0);
  // The stored policy names the pools if `down` has lost them with the database, so it is deleted last.
  const stored = policiesAndZones.flatMap((object) => object.stored ?? []);
  const knownPrefixes = [...pools, ...stored.filter((prefix) => parseCidr(prefix).ok)];
  const isRemoving = sources.length === 0;
  const steps = [
    ...(isRemoving
      ? []
      : policiesAndZones.flatMap((object) => planPermanentConfig(kernel, object))),
    ...policiesAndZones.flatMap((object) => sourceChanges(kernel, object, 'active')),
    ...(await planInterimTrustedZone(kernel, running, {
      device,
      pools: knownPrefixes,
      pendingPools: isLoaded ? [] : sources,
    })),
    ...(isRemoving ? planPolicyAndZoneRemoval(kernel, device, running !== undefined) : []),
  ];
  const apply = async (): Promise<undefined> => {
    for (const step of steps) await step.apply();
  };
  return steps.length === 0 ? [] : [{ changes: steps.flatMap(({ changes }) => changes), apply }];
}

async function readSources(
  kernel: KernelAccess,
  running: RunningFirewalld,
  device: string,
  wanted: readonly string[],
): Promise<readonly PolicyOrZoneSources[]> {
  const name = policyOrZoneName('policy', device);
  const stored = storedSources(kernel, 'policy', name);
  const active = await acceptedSources(kernel, running, name);
  const policy: PolicyOrZoneSources = { kind: 'policy', name, wanted, stored, active };
  if (!running.needsZone) return [policy];
  return [await readZone(kernel, running, policyOrZoneName('zone', device), wanted), policy];
}

async function readZone(
  kernel: KernelAccess,
  { rules }: RunningFirewalld,
  name: string,
  pools: readonly string[],
): Promise<PolicyOrZoneSources> {
  const stored = storedSources(kernel, 'zone', name);
  const sourcesInKernel = sourcesSentToZone(rules, name);
  // The kernel's rules suffice while the zone has all pools.
  if (pools.every((pool) => sourcesInKernel.includes(pool)))
    return { kind: 'zone', name, wanted: pools, stored, active: sourcesInKernel };
  const zones = await runningZones(kernel, rules);
  // Skip prefixes that another zone has. A source can be in only one zone, and the user's zone works as well.
  const otherZoneSources = zones.flatMap((zone) => (zone.name === name ? [] : zone.sources));
  const wanted = pools.filter((pool) => !otherZoneSources.includes(pool));
  const active = zones.find((zone) => zone.name === name)?.sources;
  return { kind: 'zone', name, wanted, stored, active };
}

function planPermanentConfig(kernel: KernelAccess, object: PolicyOrZoneSources): readonly Repair[] {
  const { kind, name, wanted, stored } = object;
  if (stored !== undefined) return sourceChanges(kernel, object, 'stored');
  const changes = [`create the firewalld ${kind} ${name} for ${wanted.join(', ')}`];
  return [{ changes, apply: () => createPolicyOrZone(kernel, kind, name, wanted) }];
}

/**
 * Returns the commands that update the sources of a firewalld policy or zone. Additions come first, so that the
 * containers of a grown pool always have a rule.
 */
function sourceChanges(
  kernel: KernelAccess,
  object: PolicyOrZoneSources,
  where: 'stored' | 'active',
): readonly Repair[] {
  const { kind, name, wanted, [where]: present } = object;
  if (present === undefined) return [];
  const target = [...(where === 'stored' ? ['--permanent'] : []), `--${kind}=${name}`];
  const add = wanted.filter((prefix) => !present.includes(prefix));
  const remove = present.filter((prefix) => !wanted.includes(prefix));
  return Object.entries({ add, remove }).flatMap(([verb, prefixes]) => {
    const options = prefixes.map((prefix) =>
      kind === 'zone'
        ? `--${verb}-source=${prefix}`
        : `--${verb}-rich-rule=rule family=ipv${familyOf(prefix)} source address=${prefix} accept`,
    );
    return commandRepair(kernel, ['firewall-cmd', ...target], options);
  });
}

function planPolicyAndZoneRemoval(
  kernel: KernelAccess,
  device: string,
  isRunning: boolean,
): readonly Repair[] {
  return (['policy', 'zone'] as const).flatMap((kind) => {
    const name = policyOrZoneName(kind, device);
    if (storedSources(kernel, kind, name) === undefined) return [];
    return commandRepair(kernel, permanentConfigCommand(isRunning), [`--delete-${kind}=${name}`]);
  });
}
