/** Decides which of the members' DNS names this host serves, and explains the others. */
import type { MemberId } from '@hedgerow/core/crypto';
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import type { DnsName } from '../../contract/status.ts';
import {
  type MemberFacts,
  type MemberNames,
  type NameClaim,
  settleClaims,
} from '../../host/dns/claims.ts';
import type { Neighbour } from '../../host/dns/dockerFile.ts';
import {
  dnsLimits,
  type NameRecord,
  projectsByAddress,
  servedRecords,
} from '../../host/dns/names.ts';
import { conflictWarnings, hiddenWarnings } from './dnsConflicts.ts';

interface Inputs extends MemberFacts {
  /** The claims of the previous table. */
  readonly claims: readonly NameClaim[];
  /** The claims that other members have sent since then. */
  readonly received: readonly NameClaim[];
  readonly neighbours: readonly Neighbour[];
  hostOf(member: MemberId): string;
}

/** The DNS names of the cluster, as one host sees them at one moment. */
export interface NameTable {
  readonly served: ReadonlyMap<MemberId, readonly NameRecord[]>;
  readonly claims: readonly NameClaim[];
  readonly warnings: readonly Condition[];
  /** Lists all names, including those that this host does not serve. */
  rows(): readonly DnsName[];
}

/** Computes the table of DNS names. It is pure. */
export function nameTable(inputs: Inputs): NameTable {
  const { byMember, hostOf } = inputs;
  const { claims, withheld, passed } = settleClaims(inputs.claims, inputs, inputs.received);
  const undisputed = new Map(
    [...byMember].map(([member, { records }]) => [
      member,
      records.filter(([name]) => !withheld.has(name)),
    ]),
  );
  const served = servedRecords(undisputed, inputs.isReachable);
  const records = [...undisputed.values()].flat();
  const [count, limit] = [records.length, dnsLimits.records];
  const warnings = [
    ...(count > limit ? [warning('dns-incomplete', 'records', { count, limit })] : []),
    ...conflictWarnings({ withheld, passed }, records, hostOf),
    ...hiddenWarnings(inputs.neighbours, records),
  ];
  const rowsOf = ([member, own]: [MemberId, MemberNames]): DnsName[] => {
    const projectOf = projectsByAddress(own.projects ?? []);
    const isServed = new Set(served.get(member));
    return own.records.map((record) => {
      const [name, address] = record;
      const project = projectOf.get(address);
      const reason = withheld.has(name) ? 'conflict' : 'omitted';
      const state = isServed.has(record) ? 'served' : reason;
      return { name, address, member, host: hostOf(member), ...(project && { project }), state };
    });
  };
  const rows = (): readonly DnsName[] =>
    [...byMember].flatMap(rowsOf).sort((a, b) => a.name.localeCompare(b.name));
  return { served, claims, warnings, rows };
}
