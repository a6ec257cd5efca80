/** Shows and lists the addresses of all members. Each report names the members that gave no valid reply. */

import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result, refuse } from '@hedgerow/core';
import * as z from 'zod';
import type {
  AddressPage,
  ClusterAddress,
  ClusterAddressDetail,
  ClusterViewMethods,
  MissingMember,
} from '../../contract/clusterView.ts';
import { withPrefixLength } from '../../support/addresses.ts';
import { checkStrictOptions, optional, required } from '../../support/options.ts';
import { eachInTurns } from '../../support/turns.ts';
import { decode, maxPages, type QueryParts, queryMember } from '../addresses/addressQueries.ts';
import { locateAddress, showAddress } from '../addresses/addressViews.ts';
import { durablePoolViews } from '../addresses/durablePoolViews.ts';
import { findLiveAddresses } from '../addresses/liveAddresses.ts';
import { createTotalsPoller } from '../addresses/poolTotals.ts';
import { durablePools, rangePools } from '../runtime/poolKinds.ts';
import type { Tasks } from '../runtime/tasks.ts';
import { knownMembers } from '../status/nodes.ts';
import { namedMember } from '../status/peers.ts';
import { type MethodContext, refuseStopped } from './guard.ts';

const membersPerPage = 16;

/**
 * How long each query of a member waits for the replies to earlier queries. This spreads the replies, which would
 * otherwise all be decrypted in one turn of the event loop.
 */
const staggerMs = 50;

/**
 * The schema of a paging cursor. Members are listed in the order of their ids. `last` is the latest member whose
 * listing has begun, and `open` has the members with more pages.
 */
const cursorSchema = z.object({
  last: z.string(),
  open: z.array(z.tuple([z.string(), z.int(), z.string().optional()])).max(membersPerPage),
});
/** The cursor of the last page, which has the names of `durable=only` pools. */
const durableOnlyCursor = 'names';
type MemberCursor = [member: string, pages: number, after?: string | undefined];

/** Creates the agent's methods for cluster-wide address reports. */
export function clusterViewMethods(
  { parts, stopSignal, guard }: MethodContext,
  { duplicates }: Pick<Tasks, 'duplicates'>,
): ClusterViewMethods {
  const pollPoolTotals = createTotalsPoller(parts);
  return {
    showClusterAddress: async (address) =>
      guard(showOnOwner, { address: required.string })(address),
    listClusterAddresses: async (options = {}) => {
      if (stopSignal.aborted) return refuseStopped();
      const checked = checkStrictOptions(options, {
        name: optional.string,
        cursor: optional.string,
      });
      return checked.ok ? listPage(parts, options.name, options.cursor) : checked;
    },
    poolTotals: async () => (stopSignal.aborted ? refuseStopped() : ok(await pollPoolTotals())),
    findDuplicates: async () =>
      stopSignal.aborted ? refuseStopped() : ok(await duplicates.compareAll()),
    findLiveAddresses: async (prefixes) =>
      guard(findLiveAddresses, { prefixes: required.strings })(prefixes),
  };
}

/** See `Agent.showClusterAddress`. */
export async function showOnOwner(
  parts: QueryParts,
  text: string,
): Promise<Result<ClusterAddressDetail>> {
  const located = locateAddress(parts, text);
  if (located.ok && located.value.pool?.durable)
    return durablePoolViews(parts).showConfirmed(located.value.pool, located.value.address);
  const localResult = showAddress(parts, text);
  if (!localResult.ok) return localResult;
  const { restLeftMs: _, ...localDetail } = localResult.value;
  const { owner, holder, address } = localDetail;
  if (owner === undefined || owner.isSelf || holder !== undefined) return localResult;
  const reply = await queryMember(parts, owner.member, { type: 'show', address });
  if (typeof reply === 'string' || !reply.isOwner) {
    const reason = typeof reply === 'string' ? reply : 'unconfirmed';
    return ok({ ...localDetail, missing: { ...namedMember(parts.env, owner.member), reason } });
  }
  const { isOwner: __, ...reported } = reply;
  // Drop this node's reason for withholding the address: a range that is fenced here may be usable on its owner.
  const { reserved: _reserved, ...baseDetail } = localDetail;
  return ok({ ...baseDetail, ...reported, reportedBy: owner.member });
}

/** The page of a cluster whose pools are all `durable=only`. This node has every name, so a silent member is not missing. */
async function durableOnlyPage(parts: QueryParts, name: string): Promise<Result<AddressPage>> {
  if (name !== '') return durablePoolViews(parts).page(name);
  const queries = knownMembers(parts).map(async (member) => {
    const reply = await queryMember(parts, member, { type: 'list', name });
    if (typeof reply === 'string' || reply.unreachable === undefined) return [];
    return [{ member, unreachable: reply.unreachable }];
  });
  const [page, reports] = await Promise.all([
    durablePoolViews(parts).page(name),
    Promise.all(queries),
  ]);
  return page.ok ? ok({ ...page.value, reachability: reports.flat() }) : page;
}

async function listPage(
  parts: QueryParts,
  name = '',
  cursor?: string,
): Promise<Result<AddressPage>> {
  if (cursor === durableOnlyCursor) return durablePoolViews(parts).page(name);
  if (!cursor && rangePools(parts).length === 0) return durableOnlyPage(parts, name);
  const pageStart = cursor
    ? decode(cursorSchema, Buffer.from(cursor, 'base64url'))
    : { last: '', open: [] };
  if (pageStart === undefined)
    return refuse('bad-option', 'The cursor is not valid. Pass `next` of the previous page.');
  const remainingMembers = knownMembers(parts)
    .filter((member) => member > pageStart.last)
    .sort();
  const newMembers = remainingMembers.splice(0, membersPerPage - pageStart.open.length);
  const addresses: ClusterAddress[] = [];
  const missing: MissingMember[] = [];
  const unfinishedMembers: MemberCursor[] = [];
  const reachability: { member: string; unreachable: readonly string[] }[] = [];
  async function listMemberPage([member, pages, after]: MemberCursor): Promise<void> {
    const node = namedMember(parts.env, member);
    const reply = await queryMember(parts, member, { type: 'list', name, after });
    if (typeof reply === 'string') return void missing.push({ ...node, reason: reply });
    if (pages >= maxPages) return void missing.push({ ...node, reason: 'invalid-reply' });
    if (reply.next !== undefined) unfinishedMembers.push([member, pages + 1, reply.next]);
    if (reply.unreachable) reachability.push({ member, unreachable: reply.unreachable });
    await eachInTurns(reply.rows, (row) => {
      const owner = parts.env.replica.view.lookup(row.pool, withPrefixLength(row.address))?.owner;
      addresses.push({ ...row, node, ...(owner !== member && { unowned: true }) });
    });
  }
  const queries: Promise<void>[] = [];
  for (const position of [
    ...pageStart.open,
    ...newMembers.map((member): MemberCursor => [member, 0]),
  ]) {
    queries.push(listMemberPage(position));
    await Promise.race([Promise.all(queries), sleep(staggerMs)]);
  }
  await Promise.all(queries);
  if (unfinishedMembers.length + remainingMembers.length === 0)
    return ok({
      addresses,
      missing,
      reachability,
      ...(durablePools(parts).length > 0 && { next: durableOnlyCursor }),
    });
  const nextCursor = JSON.stringify({
    last: newMembers.at(-1) ?? pageStart.last,
    open: unfinishedMembers,
  });
  return ok({
    addresses,
    missing,
    reachability,
    next: Buffer.from(nextCursor).toString('base64url'),
  });
}
