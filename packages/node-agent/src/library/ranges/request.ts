/** Gets new ranges, and waits for the other peers meanwhile. */
import { type Result, refuse } from '@hedgerow/core';
import type { Piece } from '@hedgerow/core/internal/offline';
import {
  RangeAttempt,
  type RangeWant,
  wantOfPools,
  wantOfPrefixes,
} from '@hedgerow/core/internal/ranges';
import type { RangeRequest } from '../../contract/ranges.ts';
import { type Peer, waitFor } from './peer.ts';
import { selectPools } from './pools.ts';

const defaultWaitMs = 30_000;

/** Implements `Ranges.requestRange`. A first start passes its option `ranges` as `cidrs`. */
export async function requestRanges(
  peer: Peer,
  { pools: names, cidr, waitMs = defaultWaitMs, signal }: RangeRequest,
  cidrs: readonly string[] | undefined = cidr === undefined ? undefined : [cidr],
): Promise<Result<readonly Piece[]>> {
  if (!(waitMs >= 0))
    return refuse('bad-option', `\`waitMs\` is ${waitMs}, but must be 0 or more.`);
  let attempt: RangeAttempt | undefined;
  const outcome = await waitFor(peer, { waitMs, signal }, () => {
    // A peer that has not settled may not know all pools yet.
    if (peer.ranges.settlement === undefined) return undefined;
    if (attempt === undefined) {
      const want = parseWant(peer, names, cidrs);
      if (!want.ok) return want;
      attempt = new RangeAttempt(peer.ranges, want.value);
    }
    return attempt.advance();
  });
  attempt?.end();
  return outcome;
}

function parseWant(
  peer: Peer,
  names: readonly string[] | undefined,
  cidrs: readonly string[] | undefined,
): Result<RangeWant> {
  const pools = selectPools(peer, names);
  if (!pools.ok) return pools;
  const { zone = '' } = peer.ranges.node.options;
  return cidrs === undefined
    ? wantOfPools(pools.value, zone, names !== undefined)
    : wantOfPrefixes(pools.value, zone, cidrs);
}
