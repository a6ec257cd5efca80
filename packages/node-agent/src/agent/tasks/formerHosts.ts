/**
 * The hosts behind which the containers of a block in hold-down may still run. Routes to them end with the `forget`, and a checkpoint
 * drops their announcements, so the heir stores their addresses when it first sees the block.
 */
import { type RecordId, recordId, type SignedRecord } from '@hedgerow/core/entries';
import { decodeProof } from '@hedgerow/core/register';
import type { Replica } from '@hedgerow/core/replica';
import * as z from 'zod';
import type { Parts } from '../runtime/parts.ts';

const note = 'hosts of blocks in hold-down';
const shape = z.record(z.string(), z.array(z.array(z.string())));
/** A block in hold-down passes on when its heir is forgotten too. */
const mostOwners = 4;

/** For each record in hold-down, the node addresses of its former owners, latest first. For the prefix of a handover, those of its target. */
export type FormerHosts = Readonly<Record<RecordId, readonly (readonly string[])[]>>;

/** Returns a function that brings the stored list up to date, and returns it. */
export function trackFormerHosts({ state, shell, env, log }: Parts): () => FormerHosts {
  const stored = state.store.note(note);
  let known: FormerHosts = shape.parse(JSON.parse((stored.ok && stored.value) || '{}'));
  let searched = '';
  return () => {
    const next: Record<RecordId, FormerHosts[RecordId]> = {};
    const { holdings } = shell.state.register.value.estate;
    const held = holdings.filter(({ use, promisedTo }) => use === 'resting' || promisedTo);
    // A search reads the whole set, so it is repeated only when something has changed.
    const inputs = `${env.replica.size} ${JSON.stringify(held)}`;
    if (inputs === searched) return known;
    searched = inputs;
    let transfers: Transfers | undefined;
    for (const { prefix, record, use, promisedTo } of held) {
      // If the target is forgotten, the address gets a hold-down, and no record names that host.
      const target = promisedTo && env.replica.members.get(promisedTo.member);
      const targets = target ? [target.nodeAddresses] : known[prefix];
      if (targets !== undefined) next[prefix] = targets;
      if (use !== 'resting') continue;
      if (known[record] === undefined) transfers ??= transfersIn(env.replica);
      const hosts = known[record] ?? hostsOf(env.replica, transfers, record);
      if (hosts.length > 0) next[record] = hosts;
    }
    if (JSON.stringify(next) === JSON.stringify(known)) return known;
    known = next;
    const written = state.store.putNotes({ [note]: JSON.stringify(next) });
    if (!written.ok) log.warn({}, `cannot store the ${note}: ${written.error.message}`);
    return known;
  };
}

type Transfers = ReadonlyMap<RecordId, SignedRecord>;

/** The records that took space from a member without a grant. Their certificates name that member. */
function transfersIn(replica: Replica): Transfers {
  const transfers = new Map<RecordId, SignedRecord>();
  for (const id of replica.ids()) {
    const entry = replica.get(id);
    if (entry?.type === 'ownership' && ['reclaim', 'take-back'].includes(entry.body.kind))
      transfers.set(recordId(entry.body), entry);
  }
  return transfers;
}

function hostsOf(
  replica: Replica,
  transfers: Transfers | undefined,
  record: RecordId,
): FormerHosts[RecordId] {
  const hosts: (readonly string[])[] = [];
  let entry = transfers?.get(record);
  while (entry !== undefined && hosts.length < mostOwners) {
    const proof = entry.certificate && decodeProof(entry.certificate);
    const owner = proof?.ok ? replica.members.get(proof.value.owner) : undefined;
    if (owner !== undefined) hosts.push(owner.nodeAddresses);
    entry = transfers?.get(entry.body.predecessors[0] ?? '');
  }
  return hosts;
}
