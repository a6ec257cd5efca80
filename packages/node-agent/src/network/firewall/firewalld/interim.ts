/**
 * Forwards the pools until firewalld has loaded the cluster's policy. A running firewalld takes no new policy or zone,
 * so the pools join the zone `trusted` at runtime. The reload that loads the policy also ends that.
 */
import {
  covers,
  enclosingPrefix,
  formatAddress,
  formatPrefix,
  lastAddress,
  parseAddress,
  parsePrefix,
  prefixOf,
} from '@hedgerow/core/address';
import type { KernelAccess } from '../../kernel/access.ts';
import { planTables } from '../../kernel/nftables.ts';
import type { Repair } from '../../kernel/repair.ts';
import { commandRepair, permanentConfigCommand } from './command.ts';
import { hostGuardTable } from './hostGuard.ts';
import { type RunningFirewalld, storedSources } from './read.ts';
import { runningZones, type Zone } from './zones.ts';

const trustedZone = 'trusted';

interface InterimTrustInputs {
  readonly device: string;
  /** The prefixes of all pools. */
  readonly pools: readonly string[];
  /** The prefixes that firewalld should forward, and has no policy for. */
  readonly pendingPools: readonly string[];
}

/** Plans the changes after which the agent has only the waiting pools in the zone `trusted`, behind their guard. */
export async function planInterimTrustedZone(
  kernel: KernelAccess,
  running: RunningFirewalld | undefined,
  { device, pools, pendingPools }: InterimTrustInputs,
): Promise<readonly Repair[]> {
  const needsZones =
    running !== undefined && (pendingPools.length > 0 || running.hasTrustedSources);
  const zones = needsZones ? await runningZones(kernel, running.rules) : [];
  const zone = zones.find(({ name }) => name === trustedZone);
  const isOwn = (source: string): boolean => isOwnSource(source, pools);
  const present = zone?.sources.filter(isOwn) ?? [];
  const trustedPools = pendingPools.filter(
    (pool) => zone?.acceptsAll && !userAssignedZone(zones, pool),
  );
  const wanted = trustedPools.map(ownSourceNotation);
  const added = wanted.filter((source) => !present.includes(source));
  const removed = present.filter((source) => !wanted.includes(source));
  // `firewall-cmd --runtime-to-permanent` stores the sources, but not their guard.
  const stored = storedSources(kernel, 'zone', trustedZone)?.filter(isOwn) ?? [];
  const planSourceChange = (
    program: readonly [string, ...string[]],
    verb: string,
    sources: readonly string[],
  ): readonly Repair[] =>
    commandRepair(
      kernel,
      [...program, `--zone=${trustedZone}`],
      sources.map((source) => `--${verb}-source=${source}`),
    );
  const sourceRepairs = [
    ...planSourceChange(['firewall-cmd'], 'add', added),
    ...planSourceChange(['firewall-cmd'], 'remove', removed),
    ...planSourceChange(permanentConfigCommand(running !== undefined), 'remove', stored),
  ];
  const guardRepairs = await planTables(kernel, [
    hostGuardTable(kernel, device, trustedPools, zones),
  ]);
  return [
    ...(trustedPools.length > 0
      ? [...guardRepairs, ...sourceRepairs]
      : [...sourceRepairs, ...guardRepairs]),
    ...pendingPools.flatMap((pool) => reloadRequest(pool, userAssignedZone(zones, pool) ?? zone)),
  ];
}

/**
 * Spells a prefix with its last address. firewalld compares sources as strings, so this tells the agent's from the
 * user's, and does not conflict with the cluster's permanent zone.
 */
function ownSourceNotation(pool: string): string {
  return pool.replace(/.*(?=\/)/, formatAddress(lastAddress(prefixOf(pool))));
}

/** True for a source that the agent has added for one of these pools, even before the pool grew. */
function isOwnSource(source: string, pools: readonly string[]): boolean {
  const [address = '', length] = source.split('/');
  if (length === undefined || parsePrefix(source).ok) return false;
  const last = parseAddress(address);
  if (!last.ok) return false;
  const prefix = enclosingPrefix(last.value, Number(length));
  return (
    ownSourceNotation(formatPrefix(prefix)) === source &&
    pools.some((pool) => covers(prefixOf(pool), prefix))
  );
}

/** Finds the zone to which the user has assigned the whole pool. */
function userAssignedZone(zones: readonly Zone[], pool: string): Zone | undefined {
  return zones.find(({ sources }) =>
    sources.map(parsePrefix).some((source) => source.ok && covers(source.value, prefixOf(pool))),
  );
}

/** Returns a repair that fails if the pool's zone does not forward it, because only the user may decide on a reload. */
function reloadRequest(pool: string, zone: Zone | undefined): readonly Repair[] {
  if (zone?.acceptsAll) return [];
  const message = `the zone ${zone?.name ?? trustedZone} does not forward ${pool} until firewalld loads the new policy. Run "firewall-cmd --reload", which discards runtime settings`;
  return [{ changes: ['firewall-cmd --reload'], apply: () => Promise.reject(new Error(message)) }];
}
