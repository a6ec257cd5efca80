/**
 * The leader's queue of forwarded batches. A batch that a later command has overtaken keeps its place until its sender
 * renews it, which shows that the callers still wait. Batches behind it then leave its names alone, so a slow member
 * cannot starve.
 */
import { isSuspensionDue } from './confirmation.ts';
import { Draft } from './draft.ts';
import { execute } from './execute.ts';
import { conflictKeysOf } from './lateCalls.ts';
import { maxRequestsPerEntry, peerTimeoutMs } from './limits.ts';
import { batchSize, type CommandBatch } from './messages.ts';
import { type Leader, type QueuedBatch, type Replica, send } from './replica.ts';
import type { Row } from './rows.ts';
import { omitSentValues } from './values.ts';

/** Queues a batch in place of its sender's previous one. */
export function enqueueBatch({ storage }: Replica, { batches }: Leader, batch: CommandBatch): void {
  // The sender knows entries that this leader lacks, so its `seen` says nothing about this history.
  if (batch.seen > storage.head.at.index) return;
  const previous = batches.get(batch.member)?.batch;
  const isRenewed = previous?.id === batch.id;
  if (isRenewed && batch.seen <= previous.seen) return;
  batches.set(batch.member, { batch, isRenewed });
}

/** Executes the batches that are ready, and returns the rows of the next entry. */
export function executeBatches(replica: Replica, { batches, recentKeys }: Leader): readonly Row[] {
  if (batches.size === 0) return [];
  const index = replica.storage.head.at.index + 1;
  const draft = new Draft(replica.storage.table, index);
  const { pools } = replica.view;
  const workspace = {
    draft,
    pools,
    limit: replica.sizes.names,
    isSuspensionDue: isSuspensionDue(replica),
  };
  const sessionRows: Row[] = [];
  const reservedKeys = new Set<string>();
  let size = 0;
  for (const [member, queued] of batches) {
    const { batch } = queued;
    if (size + batchSize(batch) > maxRequestsPerEntry) break;
    if (
      mayBeAlreadyApplied(replica, batch) ||
      !knowsPools(replica, batch) ||
      isRenewalOverdue(replica, queued)
    ) {
      batches.delete(member);
      continue;
    }
    const conflictKeys = batch.commands.flatMap((command) => conflictKeysOf(draft, command));
    if (conflictKeys.some((key) => reservedKeys.has(key))) continue;
    const lastIndex = recentKeys.lastIndex(conflictKeys);
    if (lastIndex > batch.seen) {
      requestBatchRenewal(replica, queued, lastIndex);
      if (queued.isRenewed) for (const key of conflictKeys) reservedKeys.add(key);
      continue;
    }
    batches.delete(member);
    recentKeys.add(conflictKeys, index);
    size += batchSize(batch);
    const outcomes = batch.commands.map((command) =>
      omitSentValues(command, execute(workspace, command)),
    );
    sessionRows.push({ kind: 'session', member, batch: batch.id, index, outcomes });
  }
  return [...draft.rows(), ...sessionRows];
}

function requestBatchRenewal(replica: Replica, queued: QueuedBatch, index: number): void {
  if (queued.renewRequestedAtMs !== undefined) return;
  queued.renewRequestedAtMs = replica.nowMs;
  send(replica, [queued.batch.member], { type: 'renew', batch: queued.batch.id, index });
}

function isRenewalOverdue({ nowMs }: Replica, { renewRequestedAtMs }: QueuedBatch): boolean {
  return renewRequestedAtMs !== undefined && nowMs - renewRequestedAtMs >= peerTimeoutMs;
}

/** True if the batch may be a duplicate, because the table has applied a batch of its sender after the index `seen`. */
function mayBeAlreadyApplied({ storage }: Replica, { member, seen }: CommandBatch): boolean {
  return (storage.table.sessions.get(member)?.index ?? 0) > seen;
}

/**
 * True if the leader knows the pools that the batch needs. A new pool may not have reached the leader yet, and the
 * sender repeats the batch until it has.
 */
function knowsPools({ view }: Replica, { commands }: CommandBatch): boolean {
  return commands
    .flatMap((command) => (command.type === 'allocate' ? command.requests : []))
    .every(({ pools }) => pools.every((pool) => view.pools.has(pool)));
}
