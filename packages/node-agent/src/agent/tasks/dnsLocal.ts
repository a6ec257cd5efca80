/** Reads the names of this node's containers from the run directory, and applies the limits on names and members. */
import type { RunPlace } from '@hedgerow/core/claims';
import type { MemberId } from '@hedgerow/core/crypto';
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import { aliasesOf } from '@hedgerow/core/internal/podNames';
import type { AddressReport } from '../../contract/addresses.ts';
import { endpointKey, readDockerNames } from '../../host/dns/dockerFile.ts';
import {
  dnsLimits,
  fromDisplayName,
  isDnsName,
  listOf,
  type NameList,
  type NameRecord,
  withinLimits,
} from '../../host/dns/names.ts';
import { nodeFiles } from '../../rundir/index.ts';

/** Returns the members whose containers this node serves in DNS, and a warning if the limit on members omits some. */
export function servedMembers(all: readonly MemberId[]): {
  readonly members: readonly MemberId[];
  readonly warnings: readonly Condition[];
} {
  const [count, limit] = [all.length, dnsLimits.members];
  const warnings = count > limit ? [warning('dns-incomplete', 'members', { count, limit })] : [];
  return { members: all.slice(0, limit), warnings };
}

/** Returns the DNS names of these allocations for other members, and warnings about the names that it omits. */
export function localNames(
  place: RunPlace,
  rows: readonly AddressReport[],
): { readonly list: NameList; readonly warnings: readonly Condition[] } {
  const docker = readDockerNames(place.root);
  const records = rows.flatMap(
    ({ address, network, container, interface: ifname, pod, durable }) => {
      if (durable) return [];
      const names = docker[endpointKey(container, address)] ?? [
        ...(pod === undefined ? [] : [fromDisplayName(pod)]),
        ...aliasesOf(nodeFiles, place, { network, containerId: container, ifname }),
      ];
      return names.map((name): NameRecord => [name.toLowerCase(), address]);
    },
  );
  const all = listOf(records);
  const list = withinLimits(all);
  const warnings: Condition[] = [];
  const invalid = records.find(([name]) => !isDnsName(name));
  if (invalid) warnings.push(warning('dns-incomplete', 'invalid', { name: invalid[0] }));
  if (list.size < all.size)
    warnings.push(warning('dns-incomplete', 'names', { count: all.size, limit: list.size }));
  return { list, warnings };
}
