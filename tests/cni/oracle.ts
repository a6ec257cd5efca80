// Finds violations in a node's run directory, knowing only the requests to the node and their answers.

import { nodeFiles } from '@hedgerow/cni';
import { formatAddress } from '@hedgerow/core/address';
import { listEntries, ownerOf } from '@hedgerow/core/internal/claims';
import { addressesOf, type PluginResult } from './callPlugin.ts';
import type { NodeEvent } from './nodeEvent.ts';
import type { RunDirectory } from './runDirectory.ts';

export interface Oracle {
  /** A container was answered these addresses: nothing may free them from now on. */
  keep(id: string, addresses: readonly string[]): void;
  /** The runtime forgets a container. */
  lose(id: string): void;
  /** A call begins, which a DEL counts from. */
  begins(event: NodeEvent): void;
  ended(event: NodeEvent, result: PluginResult): void;
  /** Two calls of it at once, which the specification forbids: it may lose what it was answered. */
  contest(id: string): void;
  isContested(id: string): boolean;
  /** What containers were answered and nothing may free. */
  live(): ReadonlyMap<string, readonly string[]>;
  /** Containers that are being added. */
  adding(): ReadonlySet<string>;
  /** An address given twice, one freed that was answered. Empty when nothing is wrong. */
  wrongs(): readonly string[];
}

export function createOracle(run: RunDirectory): Oracle {
  const live = new Map<string, readonly string[]>();
  // An ADD that a DEL of the same attachment overtakes may answer what that DEL has freed or goes on to free.
  const adding = new Set<string>();
  const contested = new Set<string>();
  const oracle: Oracle = {
    keep(id, addresses) {
      if (!contested.has(id)) live.set(id, addresses);
    },
    lose: (id) => void live.delete(id),
    begins(event) {
      const [verb, id = ''] = event.split(' ');
      if (verb === 'ADD') adding.add(id);
      if (verb === 'late') for (const one of adding) if (!live.has(one)) oracle.contest(one);
      if (verb !== 'DEL') return;
      live.delete(id);
      adding.delete(id);
    },
    ended(event, result) {
      const [verb, id = ''] = event.split(' ');
      if (verb !== 'ADD') return;
      if (result.status === 0 && adding.has(id)) oracle.keep(id, addressesOf(result));
      adding.delete(id);
    },
    contest(id) {
      contested.add(id);
      live.delete(id);
    },
    isContested: (id) => contested.has(id),
    live: () => live,
    adding: () => adding,
    wrongs: () => findViolations(run, live),
  };
  return oracle;
}

function findViolations(run: RunDirectory, live: ReadonlyMap<string, readonly string[]>): string[] {
  const ownersByAddress = new Map<string, string[]>();
  for (const entry of listEntries(nodeFiles, run.place)) {
    const owner = ownerOf(nodeFiles, run.place, entry)?.containerId;
    if (owner === undefined) continue;
    const address = formatAddress(entry.address);
    ownersByAddress.set(address, [...(ownersByAddress.get(address) ?? []), owner]);
  }
  const violations = [...ownersByAddress].flatMap(([address, owners]) =>
    owners.length > 1 ? [`${address} belongs to ${owners.join(' and ')}`] : [],
  );
  for (const [id, addresses] of live)
    for (const address of addresses)
      if (!ownersByAddress.get(address)?.includes(id))
        violations.push(`${address} of ${id} was freed`);
  const all = [...live.values()].flat();
  if (new Set(all).size !== all.length) violations.push(`answered twice: ${all.join(', ')}`);
  return violations;
}
