/**
 * The changes that recover space from an estate whose owner is silent or has departed.
 *
 * Guarantees: space that leaves the holdings enters the outbox under the heir's next counters, and stays there until it
 * is acknowledged or taken back. So no space is duplicated or lost. A sealed estate has no holdings: space that it
 * takes back goes directly to an heir.
 */

import { prefixOf } from '../address/index.ts';
import type { Cidr } from '../address/types.ts';
import type { MemberId, NetworkId } from '../crypto/types.ts';
import { recordId } from '../entries/idsAndSignatures.ts';
import type { RecordBody, SignedRecord } from '../entries/types.ts';
import { ok, refuse } from '../result.ts';
import { isShut } from './census.ts';
import type { ChangeResult, NumberedGrant, Recovery } from './changes.ts';
import { durableAddressCount, isReleaseConfirmed } from './durable.ts';
import { addHolding, durableFieldsOf } from './durableTransfer.ts';
import { earmarkOf } from './earmarks.ts';
import { stamp } from './floor.ts';
import { containing, heldPrefixes, overlapping, without } from './holdings.ts';
import type { Estate, Holding, OutboxEntry, Stamped } from './types.ts';

/**
 * Builds the unsigned records that transfer holdings to an heir. A `seal` transfers all holdings, and a `reclaim` only
 * the reserve.
 */
export function reclaimBodies(
  estate: Estate,
  network: NetworkId,
  heir: MemberId,
  kind: 'reclaim' | 'seal',
): readonly RecordBody[] {
  return holdingsToReclaim(estate, kind).map((holding) => reclaimBody(network, heir, holding));
}

/** The body of the record that hands one part of the reserve to an heir. Undefined if that part is not in reserve. */
export function partialReclaimBody(
  { holdings }: Estate,
  network: NetworkId,
  heir: MemberId,
  part: PoolPrefix,
): RecordBody | undefined {
  const holding = reserveHoldingFor(holdings, part);
  return holding && reclaimBody(network, heir, holding);
}

interface PoolPrefix {
  readonly pool: string;
  readonly prefix: Cidr;
}

function reserveHoldingFor(
  holdings: readonly Holding[],
  { pool, prefix }: PoolPrefix,
): Holding | undefined {
  const holding = containing(holdings, pool, prefixOf(prefix));
  return holding?.use === 'reserve' ? { ...holding, prefix } : undefined;
}

function reclaimBody(network: NetworkId, owner: MemberId, holding: Holding): RecordBody {
  const { pool, prefix, version, record } = holding;
  const recordFields = { network, pool, prefix, version: version + 1, owner };
  return { ...recordFields, predecessors: [record], kind: 'reclaim' };
}

/**
 * The number of prefixes at which an estate allows no more partial reclaims. It is half of what a census answer can
 * list.
 */
const partialReclaimPrefixLimit = 1024;

/**
 * True if the estate is too fragmented for another reclaim of only part of its reserve. Each such reclaim cuts a block
 * out of a larger prefix, which leaves one fragment for every prefix length between the two.
 */
export function isTooFragmented(estate: Estate): boolean {
  return (
    estate.holdings.length > partialReclaimPrefixLimit &&
    heldPrefixes(estate).length > partialReclaimPrefixLimit
  );
}

/** Hands the parts of the reserve that the records name to an heir. */
function applyPartialReclaim(estate: Estate, change: Recovery & { kind: 'reclaim' }): ChangeResult {
  const { to, counter, records, generation } = change;
  if (records.length === 0) return refuse('nothing', 'a partial reclaim names no prefix');
  if (isTooFragmented(estate)) return refuse('nothing', `${estate.member} has too many fragments`);
  let { holdings } = estate;
  for (const record of records) {
    const part = reserveHoldingFor(holdings, record.body);
    if (part === undefined || !isReclaimOf(part, to, record))
      return refuse('record', `the record does not reclaim ${record.body.prefix} from the reserve`);
    holdings = without(holdings, part.pool, prefixOf(part.prefix));
  }
  const entries = records.map((record, index) => ({
    to,
    counter: counter + index,
    record,
    ...stamp(generation),
  }));
  const out = { ...estate.out, [to]: counter + records.length - 1 };
  return ok({ ...estate, holdings, out, outbox: [...estate.outbox, ...entries] });
}

function holdingsToReclaim(estate: Estate, kind: 'reclaim' | 'seal'): readonly Holding[] {
  return kind === 'seal'
    ? estate.holdings
    : estate.holdings.filter((each) => each.use === 'reserve');
}

/** Hands holdings to an heir, all at once: the records must be exactly those of `reclaimBodies`. */
export function applyReclaim(
  estate: Estate,
  change: Recovery & { kind: 'reclaim' | 'seal' },
): ChangeResult {
  const { kind, to, counter, records } = change;
  const needsHoldDown = change.kind === 'reclaim' || change.now !== true;
  if (to === estate.member) return refuse('not-owner', 'a member cannot be its own heir');
  const keepsDurable = change.kind === 'seal' && change.keepsDurable === true;
  if (
    change.kind === 'seal' &&
    !keepsDurable &&
    !isReleaseConfirmed(durableAddressCount(estate), change.releaseDurable)
  )
    return refuse('record', 'the seal does not name the number of durable addresses');
  if (kind === 'reclaim' && isShut(estate, to)) {
    return refuse('shut', `${to} was force-forgotten and cannot be an heir`);
  }
  const last = estate.out[to] ?? 0;
  const reclaimedHoldings = holdingsToReclaim(estate, kind);
  if (counter !== last + 1) {
    return refuse('counter', `reclaim ${counter} for ${to} does not follow ${last}`);
  }
  if (change.kind === 'reclaim' && change.isPartial) return applyPartialReclaim(estate, change);
  if (kind === 'reclaim' && reclaimedHoldings.length === 0) {
    return refuse('nothing', `${estate.member} has no reserve to reclaim`);
  }
  if (
    reclaimedHoldings.length !== records.length ||
    !reclaimedHoldings.every((each, i) => isReclaimOf(each, to, records[i]))
  ) {
    return refuse('record', 'the records are not those of the holdings that are reclaimed');
  }
  const entries = reclaimedHoldings.map((holding, index): OutboxEntry => {
    const { use } = holding;
    const record = records[index] as SignedRecord;
    const entry = {
      to,
      counter: counter + index,
      record,
      ...stamp(change.generation),
      ...earmarkOf(holding),
      ...(keepsDurable && durableFieldsOf(holding)),
    };
    return use === 'resting' || (use === 'committed' && needsHoldDown)
      ? { ...entry, rest: true }
      : entry;
  });
  const estateAfterReclaim: Estate = {
    ...estate,
    holdings: estate.holdings.filter((each) => !reclaimedHoldings.includes(each)),
    out: entries.length === 0 ? estate.out : { ...estate.out, [to]: last + entries.length },
    outbox: [...estate.outbox, ...entries],
  };
  return ok(kind === 'seal' ? { ...estateAfterReclaim, sealed: true } : estateAfterReclaim);
}

function isReclaimOf(holding: Holding, heir: MemberId, record: SignedRecord | undefined): boolean {
  const body = record?.body;
  return (
    body?.kind === 'reclaim' &&
    body.owner === heir &&
    body.pool === holding.pool &&
    body.prefix === holding.prefix &&
    isSuccessorOf(body, holding.version, holding.record)
  );
}

function isSuccessorOf(body: RecordBody, version: number, record: string): boolean {
  return (
    body.version === version + 1 &&
    body.predecessors.length === 1 &&
    body.predecessors[0] === record
  );
}

/** Takes back a grant that was never accepted. A sealed estate passes the space to an heir in the same change. */
export function applyTakeBack(
  estate: Estate,
  { to, counter, record, onward: onwardGrant }: Recovery & { kind: 'takeBack' },
): ChangeResult {
  const entry = estate.outbox.find((each) => each.to === to && each.counter === counter);
  if (entry === undefined) return refuse('nothing', `no grant ${counter} to ${to} is on its way`);
  const { body } = record;
  const granted = entry.record.body;
  const isOwnTakeBack = body.kind === 'take-back' && body.owner === estate.member;
  if (!isOwnTakeBack || !succeedsSamePrefix(body, granted, recordId(granted))) {
    return refuse('record', `the record does not take back grant ${counter} to ${to}`);
  }
  const outbox = estate.outbox.filter((each) => each !== entry);
  if (estate.sealed) return forwardToHeir({ ...estate, outbox }, entry, body, onwardGrant);
  if (overlapping(estate.holdings, body.pool, prefixOf(body.prefix)).length > 0) {
    return refuse('overlap', `${body.prefix} overlaps what this member holds already`);
  }
  const { rest, ...earmark } = takeBackFields(entry);
  const holding: Holding = {
    pool: body.pool,
    prefix: body.prefix,
    version: body.version,
    record: recordId(body),
    use: rest ? 'resting' : 'reserve',
    ...earmark,
    ...durableFieldsOf(entry),
  };
  return ok(addHolding({ ...estate, outbox }, holding));
}

/**
 * Returns the hold-down and handover fields of a grant that is taken back. An address that was earmarked for a handover
 * returns in hold-down, because a pod on the target may use it. The address stays earmarked, unless the target is the
 * grant's recipient, whose register is now sealed.
 */
function takeBackFields({
  to,
  rest,
  promisedTo,
}: OutboxEntry): Pick<OutboxEntry, 'rest' | 'promisedTo'> {
  if (promisedTo === undefined) return rest ? { rest } : {};
  return promisedTo.member === to ? { rest: true } : { rest: true, promisedTo };
}

function succeedsSamePrefix(body: RecordBody, before: RecordBody, record: string): boolean {
  const isSamePrefix = body.pool === before.pool && body.prefix === before.prefix;
  return isSamePrefix && isSuccessorOf(body, before.version, record);
}

function forwardToHeir(
  estate: Estate,
  returnedGrant: OutboxEntry,
  takeBack: RecordBody,
  onwardGrant: (NumberedGrant & Stamped) | undefined,
): ChangeResult {
  if (onwardGrant === undefined) {
    return refuse('sealed', 'a sealed estate keeps nothing: name the heir of what comes back');
  }
  const { to, counter, record } = onwardGrant;
  const last = estate.out[to] ?? 0;
  if (counter !== last + 1) {
    return refuse('counter', `reclaim ${counter} for ${to} does not follow ${last}`);
  }
  const isReclaim = record.body.kind === 'reclaim' && record.body.owner === to;
  if (!isReclaim || !succeedsSamePrefix(record.body, takeBack, recordId(takeBack))) {
    return refuse('record', 'the record does not hand on what was taken back');
  }
  const entry: OutboxEntry = {
    ...onwardGrant,
    ...takeBackFields(returnedGrant),
    ...durableFieldsOf(returnedGrant),
  };
  return ok({
    ...estate,
    out: { ...estate.out, [to]: counter },
    outbox: [...estate.outbox, entry],
  });
}

/** Drops the counter of grants to a departed member. Refuses while any of them is in flight. */
export function applyPrune(estate: Estate, { member }: Recovery & { kind: 'prune' }): ChangeResult {
  if (estate.out[member] === undefined) return refuse('nothing', `no counter for ${member}`);
  if (estate.outbox.some((entry) => entry.to === member)) {
    return refuse('counter', `grants to ${member} are still on their way`);
  }
  const { [member]: _, ...out } = estate.out;
  return ok({ ...estate, out });
}
