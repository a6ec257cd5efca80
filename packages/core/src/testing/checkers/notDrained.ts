/** L13: a member that accepts no grants does not drain its donor. */
import type { Checker } from '../contract/index.ts';
import { isOutsideZone } from './outsideZone.ts';

/** Grants that are decided within this time count as one batch. Milliseconds. */
const batchWindowMs = 10_000;
/**
 * The most batches of grants that may follow an unaccepted grant. Several are allowed, because a donor that lacked a
 * quorum decides its proposed and queued grants late.
 */
const maxUnacceptedBatches = 3;

/**
 * Counts how many batches of grants a donor sends after an unaccepted one, once faults have stopped. Grants that answer
 * no request do not count.
 */
export function unacceptedGrantsBounded(): Checker {
  const unacceptedBatches = new Map<string, { readonly batches: number; readonly atMs: number }>();
  return {
    invariant: 'L13',
    says: 'a donor stops granting space to a member that does not accept it',
    register(node, before, { outbox }) {
      const { cluster, member, name } = node;
      if (cluster.healedAtMs === undefined || node.isLeaving) return undefined;
      for (const { to, counter, record, promisedTo } of outbox) {
        const isNew = counter > (before?.out[to] ?? 0) && record.body.kind === 'grant';
        if (!isNew || promisedTo !== undefined || isOutsideZone(node, record.body.pool)) continue;
        const oldestCounter = outbox.find((entry) => entry.to === to)?.counter;
        if (oldestCounter === counter) continue;
        const key = `${member} ${to} ${oldestCounter}`;
        const { batches = 0, atMs = Number.NEGATIVE_INFINITY } = unacceptedBatches.get(key) ?? {};
        if (cluster.nowMs - atMs < batchWindowMs) continue;
        if (batches === maxUnacceptedBatches)
          return `${name} makes grant ${counter} to ${to}, which has not accepted grant ${oldestCounter}`;
        unacceptedBatches.set(key, { batches: batches + 1, atMs: cluster.nowMs });
      }
      return undefined;
    },
  };
}
