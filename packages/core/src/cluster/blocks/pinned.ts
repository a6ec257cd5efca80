/**
 * The heir's side of pins. A forgotten member may boot at any time and allocate from the blocks that it pinned.
 *
 * Guarantee: `endHoldDown` leaves every block that another member pins in hold-down. The only other way out is for that
 * member's replacement (requests/inherit.ts).
 */
import { covers, formatPrefix, overlaps, prefixOf, subtract } from '../../address/index.ts';
import type { Prefix } from '../../address/types.ts';
import type { MemberId } from '../../crypto/types.ts';
import { containing } from '../../estate/index.ts';
import type { PinStatement } from '../../membership/pins.ts';
import type { Env, Piece } from '../contract/index.ts';
import { estateOf, listsBlock, type NodeState, type Turn } from '../state/index.ts';
import { isChangePending, queueIntent } from '../writes/index.ts';

type Node = { readonly state: NodeState; readonly env: Pick<Env, 'replica'> };

/**
 * If pins would split a prefix into more parts than this, the whole prefix stays in hold-down, so that the register
 * stays small. An honest member's blocks are mostly adjacent, and never come close.
 */
const maxPartsAroundPins = 1024;

/** The blocks of a pool that other members pin, apart from the members in `except`. */
export function pinsOfOthers(
  { state, env }: Node,
  pool: string,
  except: readonly MemberId[] = [],
): readonly Prefix[] {
  return env.replica.pins
    .inForce()
    .filter(({ member }) => member !== state.member && !except.includes(member))
    .flatMap(({ blocks }) => blocks.filter((block) => block.pool === pool))
    .map(({ prefix }) => prefixOf(prefix))
    .filter(({ length }) => length === state.pools.get(pool)?.blockLength);
}

/** The statements of departed members whose pins have not ended, in the order of their ids. */
export function departedPins({ replica }: Pick<Env, 'replica'>): readonly PinStatement[] {
  return replica.pins
    .inForce()
    .filter(({ member }) => replica.registers.isGone(member))
    .sort((one, other) => (one.member < other.member ? -1 : 1));
}

/** Returns a test of whether other members pin all of a prefix. It reads the pins once for each pool. */
export function createPinCheck(node: Node): (piece: Piece) => boolean {
  const byPool = new Map<string, readonly Prefix[]>();
  return ({ pool, prefix }) => {
    const pins = byPool.get(pool) ?? pinsOfOthers(node, pool);
    byPool.set(pool, pins);
    return pins.length > 0 && subtract(prefixOf(prefix), pins).length === 0;
  };
}

/** True if this node has the block in hold-down, and a departed member pins it. */
export function holdsPinnedBlock({ state, env }: Node, block: Piece): boolean {
  const holding = containing(estateOf(state).holdings, block.pool, prefixOf(block.prefix));
  return (
    holding?.use === 'resting' && departedPins(env).some(({ blocks }) => listsBlock(blocks, block))
  );
}

/** Queues the end of a prefix's hold-down, except for its pinned blocks. */
export function endHoldDown(turn: Turn, { pool, prefix }: Piece): void {
  const parts = subtract(prefixOf(prefix), pinsOfOthers(turn, pool)).map(formatPrefix);
  if (parts.length > maxPartsAroundPins) return;
  for (const part of parts)
    queueIntent(turn, { kind: 'change', change: { kind: 'rested', pool, prefix: part } });
}

/** Ends the hold-downs that an operator has waived after the `forget`. Called in every step. */
export function applyHoldDownWaivers(turn: Turn): void {
  const { state, env } = turn;
  if (state.holdDownDeadlines.size === 0 && state.pinnedHoldDowns.size === 0) return;
  if (!state.booted || state.quarantined) return;
  const waivers = env.replica.pins.waivers();
  if (waivers.length === 0 || isChangePending(state, 'rested')) return;
  for (const { pool, prefix, use, record } of estateOf(state).holdings) {
    if (use !== 'resting') continue;
    const heldPrefix = prefixOf(prefix);
    for (const waiver of waivers) {
      const waived = prefixOf(waiver.prefix);
      if (!record.startsWith(waiver.record) || !overlaps(waived, heldPrefix)) continue;
      // Skip a part of a block, which only a Byzantine member would list.
      if (waived.length > (state.pools.get(pool)?.blockLength ?? 0)) continue;
      endHoldDown(turn, { pool, prefix: covers(waived, heldPrefix) ? prefix : waiver.prefix });
    }
  }
}
