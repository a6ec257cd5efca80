/**
 * Compares the allocations of members, with the questions of `addr ls --all` and `addr show`. It changes nothing.
 *
 * Guarantee: an address that has moved is no duplicate. Each holder must show the same claim in two consecutive rounds of
 * questions, so all held the address between those rounds.
 */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { AddressReport } from '../../contract/addresses.ts';
import type { Duplicate, DuplicateHolder, MissingMember } from '../../contract/clusterView.ts';
import { withPrefixLength } from '../../support/addresses.ts';
import { probeNetwork, tunnelNetwork } from '../../support/holderNames.ts';
import { nameOrId } from '../../support/text.ts';
import { namedMember } from '../status/peers.ts';
import { conflictsAmong, type Holder, maxDuplicates } from '../wording/duplicates.ts';
import { maxPages, type QueryParts, queryMember } from './addressQueries.ts';

/** How many members are listed at once. */
const membersPerBatch = 8;

/** Which members list each address. */
export interface AllocationListing {
  readonly addresses: Map<string, { readonly pool: string; readonly members: Set<MemberId> }>;
  /** The names of Docker's containers by member and address. Only a list has them. */
  readonly dockerNames: Map<string, string>;
  /** The allocations of departed members, without the durable ones, which their heirs keep. */
  readonly departed: (AddressReport & { readonly member: MemberId })[];
  readonly missing: MissingMember[];
}

/** A duplicate, and the members of its two holders. */
export interface ConfirmedDuplicate {
  readonly duplicate: Duplicate;
  readonly members: readonly MemberId[];
}

interface Claim extends Holder {
  readonly member: MemberId;
  readonly claim: string;
}

/** Lists the allocations of these members. */
export async function listAllocations(
  parts: QueryParts,
  members: readonly MemberId[],
): Promise<AllocationListing> {
  const listing: AllocationListing = {
    addresses: new Map(),
    dockerNames: new Map(),
    departed: [],
    missing: [],
  };
  for (let at = 0; at < members.length; at += membersPerBatch) {
    const queries = members.slice(at, at + membersPerBatch).map(async (member) => {
      const reason = await addMemberAllocations(parts, member, listing);
      if (reason !== undefined) listing.missing.push({ ...namedMember(parts.env, member), reason });
    });
    await Promise.all(queries);
  }
  return listing;
}

/** Adds a member's addresses to the listing. Returns the reason if it did not list all. */
async function addMemberAllocations(
  parts: QueryParts,
  member: MemberId,
  { addresses, dockerNames, departed }: AllocationListing,
): Promise<MissingMember['reason'] | undefined> {
  const isDeparted = parts.env.replica.registers.isGone(member);
  let pageCursor: string | undefined;
  for (let pages = 0; pages < maxPages; pages++) {
    const reply = await queryMember(parts, member, { type: 'list', name: '', after: pageCursor });
    if (typeof reply === 'string') return reply;
    for (const row of reply.rows) {
      const { address, pool, network, pod } = row;
      // Skip what no operator needs to stop: a probe of `doctor`, and the tunnel of a removed host.
      if (network === probeNetwork || (isDeparted && network === tunnelNetwork)) continue;
      const members = addresses.get(address)?.members ?? new Set();
      addresses.set(address, { pool, members: members.add(member) });
      if (network === 'docker' && pod) dockerNames.set(`${member} ${address}`, pod);
      if (isDeparted && !row.durable) departed.push({ ...row, member });
    }
    if (reply.next === undefined) return undefined;
    pageCursor = reply.next;
  }
  return 'invalid-reply';
}

/** The member that owns an address, according to this node's ownership view. */
export function ownerOf({ env }: QueryParts, pool: string, address: string): MemberId | undefined {
  return env.replica.view.lookup(pool, withPrefixLength(address))?.owner;
}

/** Asks about each address that several members have listed, and returns the duplicates. */
export async function confirmDuplicates(
  parts: QueryParts,
  { addresses, dockerNames }: AllocationListing,
): Promise<readonly ConfirmedDuplicate[]> {
  const duplicates: (readonly ConfirmedDuplicate[])[] = [];
  for (const [address, { pool, members }] of addresses) {
    if (members.size < 2) continue;
    const firstClaims = await queryClaims(parts, [...members], pool, address);
    if (conflictsAmong(firstClaims).length === 0) continue;
    const secondClaims = await queryClaims(parts, [...members], pool, address);
    const stableClaims = secondClaims.filter(({ member, claim }) =>
      firstClaims.some((each) => each.member === member && each.claim === claim),
    );
    const toHolder = ({ member, node, name }: Claim): DuplicateHolder => ({
      node,
      name: dockerNames.get(`${member} ${address}`) ?? name,
    });
    const confirmedDuplicates = conflictsAmong(stableClaims).map(({ keep, stop }) => ({
      duplicate: { address, pool, keep: toHolder(keep), stop: toHolder(stop) },
      members: [keep.member, stop.member],
    }));
    if (confirmedDuplicates.length > 0) duplicates.push(confirmedDuplicates);
    if (duplicates.length === maxDuplicates) break;
  }
  return duplicates.flat();
}

/** The claims of an address on these members, except those whose container has ended. */
async function queryClaims(
  parts: QueryParts,
  members: readonly MemberId[],
  pool: string,
  address: string,
): Promise<readonly Claim[]> {
  const queries = members.map(async (member): Promise<readonly Claim[]> => {
    const reply = await queryMember(parts, member, { type: 'show', address });
    const holder = typeof reply === 'string' ? undefined : reply.holder;
    if (holder === undefined || holder.netnsState === 'gone') return [];
    const {
      claim,
      container,
      pod: name = container,
      since = '',
      durable: isDurable = false,
    } = holder;
    const isDeparted = parts.env.replica.registers.isGone(member);
    // The machine that replaced a removed host often has the same name.
    const nodeLabel = `${isDeparted ? 'the forgotten host ' : ''}${nameOrId(namedMember(parts.env, member))}`;
    const isOwner = ownerOf(parts, pool, address) === member;
    return [{ member, claim, node: nodeLabel, name, since, isDurable, isOwner }];
  });
  return (await Promise.all(queries)).flat();
}
