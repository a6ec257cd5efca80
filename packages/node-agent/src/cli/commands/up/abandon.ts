/**
 * Supports `down --force`, which cleans up a host without leaving the cluster. Its member keeps its space until the
 * other members forget it, so they allocate none of its addresses before that.
 */
import { join } from 'node:path';
import type { Result } from '@hedgerow/core';
import { contains, formatAddress, prefixOf } from '@hedgerow/core/address';
import { forceCommand } from '../../../member/wording/removals.ts';
import { defaultStateDir } from '../../config/paths.ts';
import type { Host, LocalMember } from '../../system/host.ts';
import { parseRanges, type UsedRange } from '../../system/ranges.ts';

const abandonedPoolsFile = join(defaultStateDir, 'abandoned-pools');

/** Returns the pools that a new cluster on this host must not pick by default. */
export function abandonedRanges(host: Host): readonly UsedRange[] {
  return parseRanges(host.read(abandonedPoolsFile), 'an earlier cluster');
}

/** Adds the pools of this host's cluster to `abandonedRanges`. */
export async function recordAbandonedPools(host: Host): Promise<Result<void>> {
  const earlier = host.read(abandonedPoolsFile).split('\n').filter(Boolean);
  const prefixes = new Set([...earlier, ...(await knownPools(host)).map(({ prefix }) => prefix)]);
  return host.write(abandonedPoolsFile, `${[...prefixes].join('\n')}\n`);
}

/** Returns the containers' addresses in routed pools, including those whose records the run directory has lost. */
export async function liveAddresses(host: Host): Promise<readonly string[]> {
  const routed = (await knownPools(host)).filter(({ routes }) => routes !== 'none');
  return (await host.containerAddresses())
    .filter((address) => routed.some(({ prefix }) => contains(prefixOf(prefix), address)))
    .map(formatAddress);
}

async function knownPools({
  node,
}: Host): Promise<readonly { readonly prefix: string; readonly routes?: string }[]> {
  const pools = (await node.isRunning()) ? await node.pools() : node.genesisPools();
  return pools.ok ? pools.value : [];
}

/**
 * Returns the command with which another host reclaims this member's space. If only one other host remains, it has no
 * quorum, so the command is a force-forget.
 */
export function reclaimCommand({ member }: LocalMember, peerCount: number | undefined): string {
  return peerCount === 1 ? forceCommand([member], false) : `hedgerow forget ${member}`;
}
