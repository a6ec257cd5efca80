/**
 * Transfers the force-forgotten members' unclaimed space to this node. One signed override per member replaces its
 * guardians' votes.
 */

import { formatPrefix, overlaps, prefixOf, subtract } from '../../address/index.ts';
import type { Prefix } from '../../address/types.ts';
import type { MemberId } from '../../crypto/types.ts';
import { recordId, signRecord, signRegister } from '../../entries/idsAndSignatures.ts';
import type { GiveUpOrder } from '../../entries/order.ts';
import type { RecordBody, SignedRecord, SignedRegister } from '../../entries/types.ts';
import { isRemnant } from '../../pool/epochs.ts';
import { encodeOverride, merklePaths, signOverride } from '../../register/index.ts';
import { pinsOfOthers } from '../blocks/index.ts';
import type { CensusAnswer } from '../contract/index.ts';
import { latestAcceptor } from '../guarding/index.ts';
import { type Census, estateOf, type Turn } from '../state/index.ts';
import { queueIntent } from '../writes/index.ts';
import { orderFor } from './conditions.ts';

/** The most inherited records that the heir puts into one register write. */
const recordsPerWrite = 64;

/** What the heir takes from one force-forgotten member. */
interface Inheritance {
  readonly order: GiveUpOrder;
  readonly bodies: readonly RecordBody[];
}

/**
 * Signs and queues the records that give this node the force-forgotten members' space, except what census answers list.
 * Returns the value that this node's grant counter for each member will have once the records are written. Does nothing
 * for a member that was force-forgotten before and has no space left.
 */
export function inheritSpace(turn: Turn, census: Census): ReadonlyMap<MemberId, number> {
  const { state, env } = turn;
  const answers = [...census.answers.values()];
  const inheritances = census.owners
    .map((owner) => ({
      order: orderFor(census.orders, owner),
      bodies: unclaimedRecordBodies(turn, owner, answers),
    }))
    .filter(
      ({ order, bodies }) => bodies.length > 0 || !env.replica.registers.isOverridden(order.member),
    );
  const counters = new Map(census.owners.map((owner) => [owner, estateOf(state).in[owner] ?? 0]));
  for (const [owner, records] of certifyWithOverrides(turn, inheritances)) {
    let counter = counters.get(owner) ?? 0;
    for (const part of splitIntoWrites(turn, records, maySkipHoldDown(turn, census, owner))) {
      const change = { kind: 'inherit' as const, from: owner, counter: counter + 1, ...part };
      queueIntent(turn, { kind: 'change', change });
      counter += part.records.length;
    }
    counters.set(owner, counter);
  }
  return counters;
}

/** If an earlier census removed the owner, `--now` must also cover the members that were removed with it. */
function maySkipHoldDown(
  { env }: Turn,
  { now, named, allDestroyed }: Census,
  owner: MemberId,
): boolean {
  const isCovered = (member: MemberId): boolean => allDestroyed === true || named.includes(member);
  return now && env.replica.pins.unconfirmedWith(owner).every(isCovered);
}

interface RecordBatch {
  readonly records: readonly SignedRecord[];
  readonly rest?: true;
}

/**
 * Splits inherited records into register writes, and separates records that need a hold-down from the others.
 *
 * `skipsHoldDown` waives the hold-down, except for space that the force-forgotten member had itself reclaimed. No member can tell
 * any more whether that space was still in hold-down, which only `allDestroyed` makes irrelevant. Nor does it
 * waive the pins of other members. A
 * `durable=only` or removed pool has no containers, and so needs no hold-down.
 */
function splitIntoWrites(
  turn: Turn,
  records: readonly SignedRecord[],
  skipsHoldDown: boolean,
): readonly RecordBatch[] {
  const { state, env } = turn;
  const isPinned = ({ pool, prefix }: RecordBody): boolean =>
    pinsOfOthers(turn, pool, state.censuses.taken?.named).some((pin) =>
      overlaps(pin, prefixOf(prefix)),
    );
  const mayBeInHoldDown = (body: RecordBody): boolean =>
    !state.censuses.taken?.allDestroyed &&
    env.replica.view.kindOf(body.predecessors[0] ?? '') === 'reclaim';
  const needsHoldDown = ({ body }: SignedRecord): boolean =>
    !env.replica.pools.current.get(body.pool)?.durable &&
    !isRemnant(body) &&
    (!skipsHoldDown || mayBeInHoldDown(body) || isPinned(body));
  const parts: RecordBatch[] = [];
  const addBatches = (
    subset: readonly SignedRecord[],
    extraFields: Omit<RecordBatch, 'records'>,
  ): void => {
    for (let index = 0; index < subset.length; index += recordsPerWrite) {
      parts.push({ records: subset.slice(index, index + recordsPerWrite), ...extraFields });
    }
  };
  addBatches(records.filter(needsHoldDown), { rest: true });
  addBatches(
    records.filter((record) => !needsHoldDown(record)),
    {},
  );
  return parts;
}

/** Records that give this node each of the owner's pieces that no census answer lists. Disputed pieces are skipped. */
function unclaimedRecordBodies(
  { state, env }: Turn,
  owner: MemberId,
  answers: readonly CensusAnswer[],
): readonly RecordBody[] {
  const listedByPool = new Map<string, Prefix[]>();
  for (const { held, leaving } of answers) {
    for (const { pool, prefix } of [...held, ...leaving]) {
      const list = listedByPool.get(pool);
      if (list === undefined) listedByPool.set(pool, [prefixOf(prefix)]);
      else list.push(prefixOf(prefix));
    }
  }
  const bodies: RecordBody[] = [];
  for (const { pool, prefix, version, record, disputed } of env.replica.view.ownedBy(owner)) {
    if (disputed) continue;
    for (const piece of subtract(prefixOf(prefix), listedByPool.get(pool) ?? [])) {
      bodies.push({
        network: state.network,
        pool,
        prefix: formatPrefix(piece),
        version: version + 1,
        owner: state.member,
        predecessors: [record],
        kind: 'reclaim',
      });
    }
  }
  return bodies;
}

/**
 * Signs and publishes the overrides, and returns each member's signed records, with its override and their Merkle paths
 * as certificates.
 *
 * The overrides share one tree, by which other nodes tell that these members were removed together. The members' ids are
 * leaves too, so that two censuses without records have different roots. One write publishes all overrides, before any record.
 */
function certifyWithOverrides(
  turn: Turn,
  inheritances: readonly Inheritance[],
): ReadonlyMap<MemberId, readonly SignedRecord[]> {
  const { state, env } = turn;
  const { network } = state;
  const leaves = inheritances.flatMap(({ order, bodies }) => [
    order.member,
    ...bodies.map(recordId),
  ]);
  const paths = new Map(merklePaths(leaves).map((path, index) => [leaves[index], path]));
  const entries: SignedRegister[] = [];
  const records = new Map<MemberId, readonly SignedRecord[]>();
  for (const { order, bodies } of inheritances) {
    const { member: owner } = order;
    const storedEpoch = latestAcceptor(state, owner)?.record.set.epoch ?? 1;
    const epoch = Math.max(storedEpoch, env.replica.registers.latest(owner)?.epoch ?? 1);
    const override = signOverride(network, env.signer, order, { epoch, records: leaves });
    entries.push(
      signRegister(env.signer, { network, owner, certificate: encodeOverride(override) }),
    );
    const certify = (body: RecordBody): SignedRecord => ({
      ...signRecord(env.signer, body),
      certificate: encodeOverride({ ...override, path: paths.get(recordId(body)) ?? [] }),
    });
    records.set(owner, bodies.map(certify));
  }
  if (entries.length > 0) queueIntent(turn, { kind: 'publish', entries });
  return records;
}
