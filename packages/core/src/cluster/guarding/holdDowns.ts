/**
 * Carries the progress of a hold-down from one heir to the next. An owner reports to its guardians how long its blocks
 * still have to wait. The guardian that inherits them when the owner is forgotten waits only that long. If it started
 * again at every heir, a hold-down would never end in a cluster whose machines live for less than its length.
 *
 * Guarantees: reports are kept in memory only, and without one the hold-down starts again; a late report only lengthens
 * it; a report applies only to blocks that were still in hold-down in the value that was sealed.
 */
import type { MemberId } from '../../crypto/types.ts';
import { recordId } from '../../entries/idsAndSignatures.ts';
import type { RecordBody, RecordId } from '../../entries/types.ts';
import type { Estate } from '../../estate/index.ts';
import { minHoldDownMs } from '../blocks/index.ts';
import { type Message, maxHoldDowns } from '../contract/index.ts';
import { blockKey, estateOf, send, sliceOf, type Turn } from '../state/index.ts';
import { currentAcceptor } from './acceptors.ts';

type HoldDownReport = Extract<Message, { type: 'holdDown' }>;

/** Hold-down reports name a record by the start of its id, which keeps them small. */
const shortRecordId = (record: RecordId): string => record.slice(0, 16);

/**
 * Builds the report of this node's remaining hold-down times for its guardians. Returns undefined without a block in
 * hold-down.
 */
export function ownHoldDownReport({ state, env }: Turn): HoldDownReport | undefined {
  if (state.holdDownDeadlines.size === 0) return undefined;
  const leftMsByRecord = new Map<string, number>();
  const endingSoon = new Set<string>();
  for (const { pool, prefix, use, record } of estateOf(state).holdings) {
    if (use !== 'resting' || state.pinnedHoldDowns.has(blockKey(pool, prefix))) continue;
    const key = shortRecordId(record);
    const leftMs = Math.ceil(
      (state.holdDownDeadlines.get(blockKey(pool, prefix)) ?? 0) - env.nowMs,
    );
    // Leave out a hold-down that is about to end: it may have been extended because its former owner still runs, so the
    // next heir must wait in full.
    if (leftMs <= minHoldDownMs(state) + 1) endingSoon.add(key);
    else leftMsByRecord.set(key, Math.max(leftMs, leftMsByRecord.get(key) ?? 0));
  }
  const blocks = [...leftMsByRecord]
    .filter(([record]) => !endingSoon.has(record))
    .map(([record, leftMs]) => ({ record, leftMs }))
    .sort((one, other) => one.leftMs - other.leftMs);
  return { type: 'holdDown', owner: state.member, blocks: blocks.slice(0, maxHoldDowns) };
}

/**
 * Stores an owner's report of its remaining hold-down times. A report that another guardian forwards is accepted only
 * if this node has none for that owner.
 */
export function onHoldDownReport(
  turn: Turn,
  from: MemberId,
  { owner, blocks }: HoldDownReport,
): void {
  const { state, env } = turn;
  const set = currentAcceptor(turn, owner)?.record.set;
  if (set === undefined) return;
  const isFirst = !state.holdDowns.has(owner);
  if (from !== owner && !(isFirst && set.members.some(({ member }) => member === from))) return;
  const untilMs = new Map(blocks.map(({ record, leftMs }) => [record, env.nowMs + leftMs]));
  sliceOf(state, 'guarding').holdDowns.set(owner, { epoch: set.epoch, untilMs });
}

/**
 * Passes the hold-down report of a silent owner on after its guardians have changed: a new guardian may become the
 * heir.
 */
export function forwardHoldDownReport(turn: Turn, owner: MemberId): void {
  const { state, env } = turn;
  const report = state.holdDowns.get(owner);
  const set = currentAcceptor(turn, owner)?.record.set;
  if (report === undefined || set === undefined || set.epoch === report.epoch) return;
  sliceOf(state, 'guarding').holdDowns.set(owner, { ...report, epoch: set.epoch });
  const blocks = [...report.untilMs].map(([record, untilMs]) => ({
    record,
    leftMs: Math.max(0, Math.ceil(untilMs - env.nowMs)),
  }));
  for (const { member } of set.members) {
    if (member !== state.member) send(turn, member, { type: 'holdDown', owner, blocks });
  }
}

/**
 * Records when each inherited hold-down ends, as this node proposes to seal an estate. `bodies` has the new record for
 * each holding, in the same order.
 */
export function inheritHoldDown(
  { state }: Turn,
  { member, holdings }: Estate,
  bodies: readonly RecordBody[],
): void {
  const report = state.holdDowns.get(member);
  if (report === undefined) return;
  const inherited = new Map<RecordId, number>();
  for (const [index, { use, record }] of holdings.entries()) {
    const untilMs = use === 'resting' ? report.untilMs.get(shortRecordId(record)) : undefined;
    if (untilMs !== undefined) inherited.set(recordId(bodies[index] as RecordBody), untilMs);
  }
  sliceOf(state, 'guarding').holdDowns.set(member, { ...report, inherited });
}

/** Drops the hold-down reports about registers that this node no longer stores. */
export function dropHoldDowns({ state }: Turn): void {
  for (const owner of state.holdDowns.keys()) {
    if (!state.keptEpochs.has(owner)) sliceOf(state, 'guarding').holdDowns.delete(owner);
  }
}
