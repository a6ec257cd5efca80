/**
 * Guards `init` and `join` against containers that still have addresses of an earlier cluster. Such a cluster leaves its
 * allocations in the run directory. A new cluster divides the pool afresh, and would allocate the same addresses on other nodes.
 */
import { existsSync } from 'node:fs';
import { ok, type Result, refuse } from '@hedgerow/core';
import { type Address, contains, formatAddress, prefixOf } from '@hedgerow/core/address';
import {
  listAttachments,
  ownerText,
  podOf,
  readAgentFile,
  runPlace,
} from '@hedgerow/core/internal/claims';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { Command } from 'commander';
import type { CommandContext } from '../../cli/commands/types.ts';
import { decodeToken } from '../../member/identity/token/index.ts';
import { checkStateDirUnused } from '../../member/store/index.ts';
import { tunnelNetwork } from '../../support/holderNames.ts';
import { formatList } from '../../support/text.ts';
import { machineNamespaces, namespaceState } from '../leaks/index.ts';
import { nodeFiles, readBootId } from '../rundir/index.ts';

/** An address that a container or a pod has now. */
export interface LiveAddress {
  readonly address: Address;
  /** The name of the pod that has the address, or else the name of the attachment. */
  readonly holder: string;
  /** True for the address of an agent's tunnel device. */
  readonly isTunnel?: boolean;
}

/** The node's directories, and the command line that may turn off the checks for live addresses. */
interface CheckContext {
  readonly config: Pick<CommandContext['config'], 'run' | 'state'>;
  readonly command?: Command | undefined;
}

const maxListedAddresses = 8;

/** True if the operator has turned off the checks for live addresses of an earlier cluster. */
export function ignoresLiveAddresses(command: Command | undefined): boolean {
  return command?.opts<{ ignoreLiveAddresses?: boolean }>().ignoreLiveAddresses === true;
}

/** Refuses pools that contain a live allocation of this machine. Codes: `live-addresses`, `run-directory`. */
export function checkBeforeInit(
  { config, command }: CheckContext,
  pools: readonly Pool[],
): Result<void> {
  if (skipsLiveAddressCheck({ config, command }) || pools.every((pool) => pool.durable))
    return ok(undefined);
  const live = liveAllocations(config.run);
  if (!live.ok) return live;
  const overlapping = addressesInPools(live.value, pools);
  if (overlapping.length === 0) return ok(undefined);
  if (overlapping.every(({ isTunnel }) => isTunnel)) return refuseOldTunnel(overlapping);
  return refuse(
    'live-addresses',
    `Containers on this machine still have addresses that an earlier cluster allocated: ${liveAddressesText(overlapping)}. A new cluster would ` +
      "allocate them again. Stop that cluster's containers on every host, or restore its state directory, or choose a pool that " +
      'does not overlap. Nothing was changed.',
  );
}

/**
 * Refuses the token of any cluster but the one that made this machine's live allocations. A token does not list the pools, so
 * overlap cannot be checked here. Codes: `live-addresses`, `run-directory`.
 */
export function checkBeforeJoin({ config, command }: CheckContext, token: string): Result<void> {
  const decoded = decodeToken(token);
  // Let a malformed token pass. The join itself refuses it, after checking the state directory.
  if (!decoded.ok) return ok(undefined);
  const earlierId = earlierClusterId(config.run);
  if (skipsLiveAddressCheck({ config, command }) || earlierId === decoded.value.invitation.network)
    return ok(undefined);
  const live = liveAllocations(config.run);
  if (!live.ok) return live;
  if (live.value.length === 0) return ok(undefined);
  if (live.value.every(({ isTunnel }) => isTunnel)) return refuseOldTunnel(live.value);
  const clusterText = earlierId ? `another cluster (${earlierId})` : 'an earlier cluster';
  return refuse(
    'live-addresses',
    `Containers on this machine still have addresses that ${clusterText} allocated: ${liveAddressesText(live.value)}. If the token's cluster has a ` +
      'pool with these addresses, any of its hosts can allocate them again, so stop these containers now. If it has no such pool, or ' +
      'is the same cluster, run "hedgerow join" with --ignore-live-addresses. Nothing was changed.',
  );
}

/** The device outlives its agent, and no container is left to stop. */
function refuseOldTunnel(live: readonly LiveAddress[]): Result<void> {
  const addresses = formatList(live.map(({ address }) => formatAddress(address)));
  return refuse(
    'live-addresses',
    `The tunnel device of an earlier cluster still has ${addresses} on this machine, which another cluster could allocate again. ` +
      'Reboot this machine to remove the device. Nothing was changed.',
  );
}

/** The id of the cluster whose agent last ran on this boot: '' if the agent did not record it, undefined if none ran. */
export function earlierClusterId(runDir: string): string | undefined {
  const agent = readAgentFile(nodeFiles, runDir);
  if (typeof agent === 'string' || !agent.ok) return undefined;
  return agent.value.bootId === readBootId() ? (agent.value.cluster ?? '') : undefined;
}

/** The addresses that lie in one of the pools. */
export function addressesInPools(
  live: readonly LiveAddress[],
  pools: readonly Pool[],
): readonly LiveAddress[] {
  const prefixes = pools.map(({ prefix }) => prefixOf(prefix));
  return live.filter(({ address }) => prefixes.some((prefix) => contains(prefix, address)));
}

/** The first few addresses with their holders, and the number of the others. */
export function liveAddressesText(live: readonly LiveAddress[]): string {
  const addressLabels = live.map(({ address, holder }) => `${formatAddress(address)} (${holder})`);
  return formatList(addressLabels, maxListedAddresses);
}

/**
 * True if the check for live addresses is turned off, or the state directory has a member. `init` and `join` refuse
 * such a directory anyway, and `memberIn` looks for its containers.
 */
export function skipsLiveAddressCheck({ config, command }: CheckContext): boolean {
  return ignoresLiveAddresses(command) || !checkStateDirUnused(config.state).ok;
}

/**
 * Lists the allocations in the run directory, except those whose namespace was seen once and has since been removed.
 */
function liveAllocations(runDir: string): Result<readonly LiveAddress[]> {
  // A system without /proc has no boot id, and so no agent has served containers on it.
  if (!existsSync('/proc/self')) return ok([]);
  const runPaths = runPlace(runDir, readBootId());
  if (runPaths === undefined) return ok([]);
  const found = listAttachments(nodeFiles, runPaths);
  if (found === 'ENOENT' || found === 'ENOTDIR') return ok([]);
  if (typeof found === 'string') {
    const why = 'so addresses of an earlier cluster cannot be ruled out';
    return refuse('run-directory', `Cannot read ${runPaths.boot} (${found}), ${why}. Run as root.`);
  }
  return ok(
    found.flatMap(({ attachment, claims }) =>
      claims.flatMap(({ record, held }) => {
        if (record === undefined || held === undefined) return [];
        const { netns, sight } = record;
        if (sight && namespaceState(machineNamespaces, netns, sight.directory) === 'gone')
          return [];
        const holder = podOf(nodeFiles, runPaths, attachment) ?? ownerText(attachment);
        return [{ address: held.address, holder, isTunnel: attachment.network === tunnelNetwork }];
      }),
    ),
  );
}
