/** Gets new ranges, and waits for the other peers meanwhile. */

import { type Result, refuse } from '@hedgerow/core';
import { prefixOf } from '@hedgerow/core/address';
import { lacksVoucher, type Piece } from '@hedgerow/core/internal/cluster';
import {
  listRanges,
  RangeAttempt,
  type RangeWant,
  wantOfPools,
  wantOfPrefixes,
} from '@hedgerow/core/internal/ranges';
import type { RangeRequest } from '../contract/ranges.ts';
import { foundingPools } from '../library/foundingPools.ts';
import { rangePools } from '../member/runtime/poolKinds.ts';
import { type Peer, waitFor } from './peer.ts';
import { selectPools } from './pools.ts';

const defaultWaitMs = 30_000;
/** How long a request searches again for a block that may be moving between peers. Milliseconds. */
const transitGraceMs = 3_000;
/** How long a request waits for a hold-down that a recent `remove` with `now` may be ending. Milliseconds. */
const holdDownGraceMs = 3_000;

/** Implements `Ranges.requestRange`. A first start passes its option `ranges` as `cidrs`. */
export async function requestRanges(
  peer: Peer,
  { pools: names, cidr, waitMs = defaultWaitMs, signal }: RangeRequest,
  cidrs: readonly string[] | undefined = cidr === undefined ? undefined : [cidr],
): Promise<Result<readonly Piece[]>> {
  if (!(waitMs >= 0))
    return refuse('bad-option', `\`waitMs\` is ${waitMs}, but must be 0 or more.`);
  let attempt: RangeAttempt | undefined;
  const graceEndsAtMs = performance.now() + Math.min(transitGraceMs, waitMs / 2);
  let holdDownEndsByMs = performance.now() + holdDownGraceMs;
  const outcome = await waitFor(peer, { waitMs, signal }, () => {
    // A peer that has not settled may not know all pools yet.
    if (peer.ranges.settlement === undefined) return undefined;
    if (attempt === undefined) {
      const want = parseWant(peer, names, cidrs);
      if (!want.ok) return want;
      attempt = new RangeAttempt(peer.ranges, want.value);
    }
    const step = attempt.advance();
    const holdDown = step === undefined ? attempt.describeHoldDown() : undefined;
    if (holdDown === undefined) holdDownEndsByMs = performance.now() + holdDownGraceMs;
    else if (performance.now() >= holdDownEndsByMs) return refuse('not-ready', holdDown);
    const isFull = step?.ok === false && step.error.code === 'no-space';
    if (!isFull || performance.now() >= graceEndsAtMs || !mayHaveBlockInTransit(peer)) return step;
    attempt.end();
    attempt = undefined;
    return undefined;
  });
  const isOverdue = !outcome.ok && outcome.error.code === 'not-ready';
  const holdDown = isOverdue ? attempt?.describeHoldDown() : undefined;
  const explained = isOverdue ? attempt?.explainTimeout() : undefined;
  attempt?.end();
  return holdDown === undefined ? (explained ?? outcome) : refuse('not-ready', holdDown);
}

/** False if every block is some peer's range. Otherwise a donor may have reported no space because its grant is on the way. */
function mayHaveBlockInTransit({ ranges }: Peer): boolean {
  if (ranges.node.env.replica.present.size < 2) return false;
  const listed = listRanges(ranges);
  return rangePools(ranges.node).some(({ name, prefix, blockLength }) => {
    const blockCount = 2 ** (blockLength - prefixOf(prefix).length);
    return listed.filter(({ pool }) => pool === name).length < blockCount;
  });
}

function parseWant(
  peer: Peer,
  names: readonly string[] | undefined,
  cidrs: readonly string[] | undefined,
): Result<RangeWant> {
  if (cidrs === undefined && !peer.ranges.isNew && lacksVoucher(peer.ranges.node.shell.state))
    return refuse(
      'restored',
      'The state directory was copied, moved or restored, and no other peer can vouch for it, so ranges that seem free may be in use. If peers joined after the copy was made, join them with an empty `stateDir`. Otherwise request each range that own() lacks by its `cidr`, then call confirmRestore().',
    );
  const pools = selectPools(peer, names);
  if (!pools.ok) return pools;
  const { zone = '' } = peer.ranges.node.options;
  return cidrs === undefined
    ? wantOfPools(pools.value, zone, names !== undefined, foundingPools(peer.membership))
    : wantOfPrefixes(pools.value, zone, cidrs);
}
