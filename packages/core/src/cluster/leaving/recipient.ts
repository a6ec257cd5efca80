/**
 * Chooses who gets a prefix of a leaving or draining node: the owner of the adjacent space, so that the two can
 * coalesce, or else a member with a small share. Arbitrary recipients would unbalance and fragment the pool, and each
 * fragment costs a record.
 */
import { bitsOf, formatPrefix, prefixOf, sizeOf, supernet } from '../../address/index.ts';
import type { Cidr, Prefix } from '../../address/types.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { Piece } from '../contract/index.ts';
import type { Turn } from '../state/index.ts';
import { queueIntent } from '../writes/index.ts';

/** Queues the grant of a reserve prefix to the best of `heirs`, which must not be empty. */
export function grantToBestHeir(
  turn: Turn,
  { pool, prefix }: Piece,
  heirs: readonly MemberId[],
): void {
  const neighbour = adjacentOwner(turn, { pool, prefix });
  const to =
    heirs.find((heir) => heir === neighbour) ?? pickHeirWithSmallerShare(turn, pool, heirs);
  const { length } = prefixOf(prefix);
  queueIntent(turn, { kind: 'grant', to, pool, length, minLeft: 0, prefix });
}

/** The owner of the space with which a prefix could coalesce. */
export function adjacentOwner({ env }: Turn, { pool, prefix }: Piece): MemberId | undefined {
  return env.replica.view.lookup(pool, adjacentAddress(prefixOf(prefix)))?.owner;
}

/**
 * Draws two of `heirs`, which must not be empty, and returns the one with the smaller share of the pool. Always
 * choosing the smallest owner would fail if it is leaving too and has not said so: three such members would pass the
 * same prefixes around forever.
 */
function pickHeirWithSmallerShare(
  { env }: Turn,
  pool: string,
  heirs: readonly MemberId[],
): MemberId {
  const shares = env.replica.view.shares(pool);
  const drawHeir = (): MemberId => heirs[Math.floor(env.random() * heirs.length)] as MemberId;
  const [one, other] = [drawHeir(), drawHeir()];
  return (shares.get(one) ?? 0n) < (shares.get(other) ?? 0n) ? one : other;
}

/**
 * The adjacent address in a prefix's sibling, the other half of its supernet: 10.0.2.255 for 10.0.3.0/24, and not
 * 10.0.4.0.
 */
function adjacentAddress(prefix: Prefix): Cidr {
  const parent = supernet(prefix) ?? prefix;
  const isFirst = parent.value === prefix.value;
  const value = isFirst ? prefix.value + sizeOf(prefix) : prefix.value - 1n;
  return formatPrefix({ ...prefix, value, length: bitsOf(prefix.family) });
}
