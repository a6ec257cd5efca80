/** Pure functions that derive journal entries from changes of the status, of ownership and of pools. */

import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { SignedRecord } from '@hedgerow/core/internal/entries';
import type { Pool } from '@hedgerow/core/internal/pool';
import { poolProperties } from '@hedgerow/core/internal/pool';
import { decodeProof } from '@hedgerow/core/internal/register';
import type { JournalEvent } from '../../contract/journal.ts';
import type { Status } from '../../contract/status.ts';
import { nameOrId, shortId } from '../../support/text.ts';

/** Returns a member's display name. */
export type MemberNameLookup = (member: MemberId) => string;

/** Journal entries for changes in this node's state, blocks and guardians, and in the membership. */
export function changesBetween(before: Status | undefined, after: Status): readonly JournalEvent[] {
  return [
    ...stateEvents(before, after),
    ...(before === undefined
      ? []
      : [...blockEvents(before, after), ...memberEvents(before, after)]),
    ...guardianEvents(before, after),
  ];
}

function stateEvents(before: Status | undefined, { state }: Status): readonly JournalEvent[] {
  if (before?.state === state) return [];
  const previousText = before === undefined ? '' : ` (was ${before.state})`;
  const level = state === 'isolated' || state === 'quarantined' ? 'warn' : 'info';
  return [{ level, code: 'state', message: `this host is ${state}${previousText}` }];
}

function blockEvents(before: Status, after: Status): readonly JournalEvent[] {
  const openBefore = openBlocks(before);
  const openAfter = openBlocks(after);
  const opened = [...openAfter].filter(([key]) => !openBefore.has(key));
  const closed = [...openBefore].filter(([key]) => !openAfter.has(key));
  return [
    ...opened.map(([, block]) => blockEntry('opened', block)),
    ...closed.map(([, block]) => blockEntry('closed', block)),
  ];
}

interface Block {
  readonly pool: string;
  readonly prefix: string;
}

function blockEntry(verb: 'opened' | 'closed', { pool, prefix }: Block): JournalEvent {
  return { level: 'info', code: 'block', message: `${verb} ${prefix} of ${pool}`, pool, prefix };
}

function openBlocks({ pools }: Status): ReadonlyMap<string, Block> {
  const open = new Map<string, Block>();
  for (const { name, holdings } of pools) {
    for (const { prefix, use } of holdings) {
      if (use === 'committed') open.set(`${name} ${prefix}`, { pool: name, prefix });
    }
  }
  return open;
}

function memberEvents(before: Status, after: Status): readonly JournalEvent[] {
  const oldMembers = currentMemberNames(before);
  const newMembers = currentMemberNames(after);
  const joined = [...newMembers].filter(([member]) => !oldMembers.has(member));
  const departed = [...oldMembers].filter(([member]) => !newMembers.has(member));
  const revokedBefore = new Set(before.peers.filter(({ revoked }) => revoked).map(memberIdOf));
  const revoked = after.peers.filter(
    ({ member, revoked }) => revoked && !revokedBefore.has(member),
  );
  return [
    ...revoked.map(({ member, name }) =>
      memberEntry(
        member,
        `${name || shortId(member)} was revoked: power it off, then run "hedgerow forget"`,
      ),
    ),
    ...joined.map(([member, name]) => memberEntry(member, `${name || shortId(member)} joined`)),
    ...departed.map(([member, name]) =>
      memberEntry(member, `${name || shortId(member)} is no longer in the cluster`),
    ),
  ];
}

function memberEntry(member: MemberId, message: string): JournalEvent {
  return { level: 'info', code: 'member', message, member };
}

/** The id of a peer. */
export const memberIdOf = ({ member }: { readonly member: MemberId }): MemberId => member;

/** The names of the current members. Omits those that left or were forgotten, even if they are still connected. */
function currentMemberNames({ peers }: Status): ReadonlyMap<MemberId, string> {
  return new Map(
    peers.flatMap(({ member, name, gone: departed }) =>
      departed === true ? [] : [[member, name] as const],
    ),
  );
}

function guardianEvents(
  before: Status | undefined,
  { guardians }: Status,
): readonly JournalEvent[] {
  if (before === undefined || before.guardians.members.join() === guardians.members.join())
    return [];
  const names = guardians.connections.map(nameOrId);
  const nameList = names.length === 0 ? 'this host itself' : names.join(', ');
  return [{ level: 'info', code: 'guardians', message: `guardians of this host: ${nameList}` }];
}

/** The journal entry for a grant or a reclaim. Undefined for other kinds of record. */
export function transferEvent(
  { body, writer, certificate }: SignedRecord,
  nameOf: MemberNameLookup,
): JournalEvent | undefined {
  const { pool, prefix, owner, kind } = body;
  if (kind !== 'grant' && kind !== 'reclaim') return undefined;
  const originText =
    kind === 'reclaim' ? reclaimOriginText(certificate, nameOf) : `from ${nameOf(writer)}`;
  const message = `${nameOf(owner)} now owns ${prefix} of ${pool}, ${originText}`;
  return { level: 'info', code: 'space', message, member: owner, pool, prefix };
}

/**
 * Says whose space a reclaim took, and why. A member that leaves grants all its space before the seal, so a reclaim from
 * a sealed register follows a `forget`.
 */
function reclaimOriginText(certificate: Uint8Array | undefined, nameOf: MemberNameLookup): string {
  const decoded = certificate && decodeProof(certificate);
  if (!decoded?.ok) return 'reclaimed from another host';
  const proof = decoded.value;
  const isForgotten = 'kind' in proof || proof.head.sealed;
  return `from ${nameOf(proof.owner)}, which was ${isForgotten ? 'forgotten' : 'unreachable'}`;
}

/** The journal entry for a changed pool. It lists all the properties that are set, in command-line syntax. */
export function poolEvent(pool: Pool): JournalEvent {
  const { name } = pool;
  const properties = poolProperties.flatMap(({ key, field, format }) =>
    pool[field] === undefined ? [] : format(pool[field]).map((text) => `${key}=${text}`),
  );
  const prefix = pool.grownFrom === undefined ? [] : [`prefix=${pool.prefix}`];
  const summary = [...prefix, ...properties].join(' ') || 'all defaults';
  const message = pool.isEnding
    ? `the removal of pool ${name} has begun`
    : `properties of pool ${name} changed: ${summary}`;
  return { level: 'info', code: 'pool', message, pool: name };
}
