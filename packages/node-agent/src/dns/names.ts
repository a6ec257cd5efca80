/** Decides which DNS names a member sends to the others, and which a host serves. It is pure. */
import { dnsDomain } from '@hedgerow/core/internal/claims';
import { familyOf } from '../support/addresses.ts';

/** This maps each name, without the domain, to its addresses. */
export type AddressesByName = ReadonlyMap<string, readonly string[]>;

/** This pairs a name with one of its addresses. */
export type NameRecord = readonly [name: string, address: string];

/** The records of each member. */
export type MemberRecords = ReadonlyMap<string, readonly NameRecord[]>;

/** The containers of one Compose project on one member. */
export interface Project {
  readonly name: string;
  /** The addresses of its running containers. */
  readonly addresses: readonly string[];
  /** The names of its stopped containers. */
  readonly stopped: readonly string[];
  /** The addresses of its containers that have a writable volume, and are not declared as replicas. */
  readonly stateful?: readonly string[] | undefined;
  /** True if each of its running containers is also on a network that is not Hedgerow's. */
  readonly hasOwnNetwork?: boolean | undefined;
}

/** The containers outside Compose count as one project with this name. */
export const noProject = '';

/** Maps the address of each running container to the name of its project. */
export function projectsByAddress(projects: readonly Project[]): ReadonlyMap<string, string> {
  return new Map(projects.flatMap(({ name, addresses }) => addresses.map((each) => [each, name])));
}

export const dnsLimits = {
  /** The most members whose DNS names a node serves, because it opens at most this many on-demand connections. */
  members: 64,
  names: 2000,
  /** The most records that a host serves. dnsmasq answers nothing while it reloads, which takes quadratic time. */
  records: 16_000,
  /** The largest size of one member's list of DNS names, which must fit in one reply to another member. */
  listBytes: 250_000,
  /**
   * The most addresses of one family for a name. They must fit in a UDP answer, because queries over TCP do not reach
   * dnsmasq.
   */
  addresses: 12,
} as const;

/** `doctor` looks up this record, which every host serves. */
export const probeRecord: NameRecord = ['_probe', '127.0.0.1'];

/** Returns true if a container may have this name. Such a name has no character with a meaning in a hosts file. */
export function isDnsName(name: string): boolean {
  if (name === probeRecord[0] || `${name}.${dnsDomain}`.length > 253) return false;
  return name.split('.').every((label) => /^[a-z0-9_][a-z0-9_-]{0,62}$/.test(label));
}

/** Converts a display name. Nomad's `namespace/job/group@region` becomes `group.job.namespace`. */
export function displayNameToDnsName(pod: string): string {
  return pod
    .replace(/@[^@/]*$/, '')
    .split('/')
    .reverse()
    .join('.');
}

/** Groups records by name, and omits invalid names and the addresses beyond the limit. */
export function groupByName(records: readonly NameRecord[]): AddressesByName {
  const addressesByName = new Map<string, readonly string[]>();
  for (const [name, address] of records)
    if (isDnsName(name)) addRecord(addressesByName, name, address);
  return addressesByName;
}

/**
 * Adds an address to a DNS name in `list`. Returns false, and adds nothing, if the name already has the address or has
 * reached its limit for that address family.
 */
function addRecord(list: Map<string, readonly string[]>, name: string, address: string): boolean {
  const present = list.get(name) ?? [];
  const sameFamily = present.filter((each) => familyOf(each) === familyOf(address));
  if (present.includes(address) || sameFamily.length >= dnsLimits.addresses) return false;
  list.set(name, [...present, address]);
  return true;
}

/** Lists one record for each address of each name. */
export function recordsOf(list: AddressesByName): readonly NameRecord[] {
  return [...list].flatMap(([name, addresses]) =>
    addresses.map((address): NameRecord => [name, address]),
  );
}

/** Returns the first entries of a JSON array that fit in `maxBytes`. */
export function truncateToBytes<T>(entries: readonly T[], maxBytes: number): readonly T[] {
  let bytes = 0;
  return entries.filter((entry) => {
    bytes += Buffer.byteLength(JSON.stringify(entry)) + 1;
    return bytes <= maxBytes;
  });
}

/** Truncates a member's list of DNS names to the count and size in `dnsLimits`, of which `usedBytes` are taken. */
export function truncateToLimits(list: AddressesByName, usedBytes = 0): AddressesByName {
  return new Map(
    truncateToBytes([...list].slice(0, dnsLimits.names), dnsLimits.listBytes - usedBytes),
  );
}

/**
 * Selects the records to serve for each member, up to the limit on records. An unreachable member loses the names that
 * a reachable one has too.
 */
export function servedRecords(
  byMember: ReadonlyMap<string, readonly NameRecord[]>,
  isReachable: (member: string) => boolean,
): ReadonlyMap<string, readonly NameRecord[]> {
  const reachable = [...byMember].filter(([member]) => isReachable(member));
  const reachableNames = new Set(reachable.flatMap(([, records]) => records.map(([name]) => name)));
  const addressesOfAllMembers = new Map<string, readonly string[]>();
  const served = new Map<string, readonly NameRecord[]>();
  let remainingRecords: number = dnsLimits.records;
  for (const [member, records] of byMember) {
    const candidates = isReachable(member)
      ? records
      : records.filter(([name]) => !reachableNames.has(name));
    const added = candidates
      .filter(([name, address]) => addRecord(addressesOfAllMembers, name, address))
      .slice(0, remainingRecords);
    remainingRecords -= added.length;
    served.set(member, added);
  }
  return served;
}
