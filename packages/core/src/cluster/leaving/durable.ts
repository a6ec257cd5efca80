/** A leaving node grants each block with durable addresses to an heir, once the block has left the run directory. */
import { prefixOf } from '../../address/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import { countBindings, holdingsWeight, maxEstateWeightForNames } from '../../estate/durable.ts';
import type { Holding } from '../../estate/index.ts';
import { mayChangeDurable, usableEstate } from '../blocks/index.ts';
import { knownDurableCount } from '../guarding/index.ts';
import { blockKey, estateOf, isOfflineBlock, type NodeState, type Turn } from '../state/index.ts';
import { queueIntent } from '../writes/index.ts';

/**
 * At most this many grants of blocks with durable addresses may be unacknowledged, because a grant takes more space in
 * the register than its holding.
 */
const maxGrantsInFlight = 64;

/**
 * Queues the grants by which a leaving node passes on its withdrawn blocks with durable addresses. Call it only while
 * no change of the estate is pending.
 */
export function grantDurableBlocks(
  turn: Turn,
  recipientsOf: (pool: string) => readonly MemberId[],
): void {
  const { state } = turn;
  const { durableSerial, outbox } = estateOf(state);
  if (durableSerial === undefined || !mayChangeDurable(state)) return;
  const freeSlots = maxGrantsInFlight - outbox.filter((entry) => entry.durableKeys).length;
  const withdrawn = usableEstate(turn, 'transfer').holdings.filter((each) =>
    isWithdrawn(state, each),
  );
  for (const { pool, prefix, durableKeys } of withdrawn.slice(0, Math.max(0, freeSlots))) {
    if (durableKeys === undefined) {
      // Return the block to the reserve, because its last durable name was released after the block was withdrawn.
      queueIntent(turn, { kind: 'change', change: { kind: 'release', pool, block: prefix } });
      continue;
    }
    const to = chooseHeir(turn, recipientsOf(pool));
    if (to === undefined) continue;
    const { length } = prefixOf(prefix);
    queueIntent(turn, { kind: 'grant', to, pool, length, minLeft: 0, prefix, keepsDurable: true });
  }
}

function isWithdrawn(state: NodeState, { pool, prefix, use, promisedTo }: Holding): boolean {
  if (use !== 'committed' || promisedTo !== undefined) return false;
  if (isOfflineBlock(state, pool, prefix)) return false;
  return state.blocks.get(blockKey(pool, prefix))?.phase === 'withdrawn';
}

/**
 * Chooses the recipient of a leaving node's durable addresses. It prefers the member with the lowest id that seems to
 * have capacity for all of them, so that they stay together. Otherwise it chooses the member with the fewest durable
 * addresses. Members announce only a count, so the estimate of capacity assumes that their addresses are as scattered
 * as this node's.
 */
function chooseHeir({ state, env }: Turn, heirs: readonly MemberId[]): MemberId | undefined {
  const { holdings, outbox } = estateOf(state);
  const blocks = [...holdings, ...outbox].filter((each) => each.durableKeys);
  const count = countBindings(blocks);
  const capacity = (count * maxEstateWeightForNames) / holdingsWeight(blocks);
  const durableCountOf = (heir: MemberId): number => knownDurableCount(state, env, heir);
  const sorted = heirs.toSorted();
  return (
    sorted.find((heir) => durableCountOf(heir) + count <= capacity) ??
    sorted.sort((a, b) => durableCountOf(a) - durableCountOf(b))[0]
  );
}
