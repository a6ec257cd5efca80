/**
 * Divides the space of a 0.1.0 cluster among the founders of the new cluster, according to all members' export files.
 * The result depends neither on the order of the files nor on the node that computes it.
 *
 * Two exports may list the same space, because they are made at different times, and running agents reclaim the reserve
 * of stopped ones. A block in use then takes precedence over space in hold-down, which takes precedence over reserve.
 * One member receives the space that no export lists, and puts it into hold-down like the space of a forgotten member.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import {
  formatPrefix,
  mergePrefixes,
  type Prefix,
  prefixOf,
  subtract,
} from '@hedgerow/core/address';
import { decodeGenesis, encodeGenesis, type Founder } from '@hedgerow/core/internal/membership';
import { type NodeExport, type OldPool, type PoolPrefix, prefixesIn } from './nodeExport.ts';

/** The cluster that replaces one of release 0.1.0, with its space divided among the founders. */
export interface SpaceDivision {
  readonly cluster: string;
  readonly network: string;
  readonly pools: readonly OldPool[];
  readonly founders: readonly (Founder & { readonly name: string })[];
  /** The space that no node's export file names. The first founder receives it. */
  readonly unclaimed: readonly PoolPrefix[];
}

type Member = Pick<NodeExport, 'member' | 'name'>;

/**
 * Divides the pools of a 0.1.0 cluster among its members, according to their export files. `stoppedMembers` has the names or ids
 * of members without an export, which the operator confirms to be off. Codes: `input`, `unknown-member`,
 * `exports-missing`, `exports-conflict`.
 */
export function divideSpace(
  unsorted: readonly NodeExport[],
  stoppedMembers: readonly string[],
): Result<SpaceDivision> {
  const exports = unsorted.toSorted((a, b) => (a.member < b.member ? -1 : 1));
  const [first] = exports;
  if (first === undefined) return refuse('input', 'Specify the export of each host.');
  const refusal =
    checkSameCluster(first, exports) ??
    checkAllMembersExported(exports, stoppedMembers) ??
    checkNoSharedBlocks(exports);
  if (refusal !== undefined) return refusal;
  const founders = exports.map(({ member, name }) => ({
    member,
    name,
    prefixes: [] as PoolPrefix[],
  }));
  const unclaimed: PoolPrefix[] = [];
  for (const pool of first.pools) {
    const { shares, unassigned } = dividePool(pool, exports);
    const toPoolPrefix = (prefix: Prefix): PoolPrefix => ({
      pool: pool.name,
      prefix: formatPrefix(prefix),
    });
    shares[0]?.push(...unassigned);
    unclaimed.push(...unassigned.map(toPoolPrefix));
    for (const [at, share] of shares.entries())
      founders[at]?.prefixes.push(...mergePrefixes(share).map(toPoolPrefix));
  }
  const { cluster, network, pools } = first;
  return ok({ cluster, network, pools, founders, unclaimed });
}

/** Refuses a cluster that exceeds the limits of a genesis on founders, prefixes or bytes. Code: `too-large`. */
export function checkGenesisLimits(
  { cluster, pools }: Pick<SpaceDivision, 'cluster' | 'pools'>,
  founders: readonly Founder[],
): Result<unknown> {
  const authorities = founders.slice(0, 1).map(({ member }) => member);
  const trialGenesis = { cluster, pools, founders, authorities, nonce: '0'.repeat(32) };
  const read = decodeGenesis(encodeGenesis(trialGenesis));
  if (read.ok) return read;
  return refuseUnchanged(
    'too-large',
    `This cluster does not fit into a new genesis: ${read.error.message}.`,
  );
}

function dividePool(
  pool: OldPool,
  exports: readonly NodeExport[],
): { readonly shares: readonly Prefix[][]; readonly unassigned: readonly Prefix[] } {
  const shares = exports.map((): Prefix[] => []);
  let assignedSpace: readonly Prefix[] = [];
  for (const rank of ['blocks', 'holdDown', 'reserve'] as const) {
    for (const [at, exported] of exports.entries()) {
      const claimedSpace = mergePrefixes(prefixesIn(pool.name, exported[rank]));
      shares[at]?.push(...claimedSpace.flatMap((prefix) => subtract(prefix, assignedSpace)));
      assignedSpace = mergePrefixes([...assignedSpace, ...claimedSpace]);
    }
  }
  return { shares, unassigned: subtract(prefixOf(pool.prefix), assignedSpace) };
}

function checkSameCluster(
  first: NodeExport,
  exports: readonly NodeExport[],
): Result<never> | undefined {
  for (const [at, each] of exports.entries()) {
    if (each.network !== first.network)
      return refuseUnchanged(
        'input',
        `The exports of ${memberLabel(first)} and ${memberLabel(each)} are of two clusters. Import one cluster at a time.`,
      );
    if (each.member === exports[at - 1]?.member)
      return refuseUnchanged(
        'input',
        `Two exports are of ${memberLabel(each)}. Specify one file for each host.`,
      );
  }
  return undefined;
}

/**
 * Checks that each member has an export file or is confirmed to be off. Any other member may still run, and allocate
 * from space that the new cluster would also use.
 */
function checkAllMembersExported(
  exports: readonly NodeExport[],
  stoppedMembers: readonly string[],
): Result<never> | undefined {
  const knownMembers = exports.flatMap(({ members }) => members);
  const departed = new Set(knownMembers.filter(({ isGone }) => isGone).map(({ member }) => member));
  const forgotten = exports.find(({ member }) => departed.has(member));
  if (forgotten !== undefined) {
    const why = `${memberLabel(forgotten)} was forgotten, and other hosts own its space.`;
    return refuseUnchanged(
      'exports-conflict',
      `${why} Stop its containers, and leave out its export.`,
    );
  }
  const missing = new Map<string, Member>();
  for (const { member, name } of knownMembers) {
    if (departed.has(member) || exports.some((each) => each.member === member)) continue;
    missing.set(member, { member, name: name || (missing.get(member)?.name ?? '') });
  }
  for (const nameOrId of new Set(stoppedMembers)) {
    const [match, other] = [...missing.values()].filter(
      ({ member, name }) => nameOrId === member || nameOrId === name,
    );
    if (match === undefined || other !== undefined) {
      const why =
        match === undefined ? 'no host that lacks an export' : 'several hosts: use the member id';
      return refuseUnchanged('unknown-member', `--gone ${nameOrId} names ${why}.`);
    }
    missing.delete(match.member);
  }
  if (missing.size === 0) return undefined;
  return refuseUnchanged(
    'exports-missing',
    `There is no export of ${[...missing.values()].map(memberLabel).join(', ')}. A host without one may still allocate addresses. ` +
      'Run "hedgerow import 623671a --export FILE --yes" there and add the file. If the machine is permanently off, name it with --gone.',
  );
}

function checkNoSharedBlocks(exports: readonly NodeExport[]): Result<never> | undefined {
  const users = new Map<string, Member>();
  for (const each of exports) {
    for (const { prefix } of each.blocks) {
      const other = users.get(prefix);
      users.set(prefix, each);
      if (other === undefined || other === each) continue;
      return refuseUnchanged(
        'exports-conflict',
        `${memberLabel(other)} and ${memberLabel(each)} both use the block ${prefix}, so its addresses may be live twice already. ` +
          'Stop the containers of one of the two and power it off, leave out its export, and name it with --gone.',
      );
    }
  }
  return undefined;
}

function memberLabel({ member, name }: Member): string {
  return name === '' ? member : `${name} (${member})`;
}

function refuseUnchanged(code: string, message: string): Result<never> {
  return refuse(code, `${message} Nothing was changed.`);
}
