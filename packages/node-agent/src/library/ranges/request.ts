/** Gets new ranges. A peer requests each block as the plugin does for a container that can use none of the open ones. */
import { ok, type Result, refuse } from '@hedgerow/core';
import {
  findChoosableBlock,
  maxPins,
  type Piece,
  unchoosableBlocks,
} from '@hedgerow/core/internal/offline';
import { internalState } from '@hedgerow/core/internal/state';
import { servesZone } from '@hedgerow/core/internal/zones';
import type { Pool } from '@hedgerow/core/pool';
import type { RangeRequest } from '../../contract/ranges.ts';
import { type Peer, pollUntil, waitUntilUsable } from './peer.ts';
import { selectPools } from './pools.ts';

const defaultWaitMs = 30_000;

/** Implements `Ranges.requestRange`. */
export async function requestRanges(
  peer: Peer,
  { pools: names, waitMs = defaultWaitMs, signal }: RangeRequest,
): Promise<Result<readonly Piece[]>> {
  if (!(waitMs >= 0))
    return refuse('bad-option', `\`waitMs\` is ${waitMs}, but must be 0 or more.`);
  const { ranges } = peer;
  const { shell } = ranges.node;
  const startedAtMs = performance.now();

  async function addBlocks(blocks: readonly Piece[]): Promise<Result<readonly Piece[]>> {
    const wait = { waitMs: startedAtMs + waitMs - performance.now(), signal };
    const added = await ranges.add(blocks, () => waitUntilUsable(peer, blocks, wait));
    return added.ok ? ok(blocks) : added;
  }

  return pollUntil(peer, { waitMs, signal }, () => {
    const pools = servedPools(peer, names);
    if (!pools.ok) return pools;
    if (ranges.chosen.length + pools.value.length > maxPins)
      return refuse('limit', `A peer has at most ${maxPins} ranges. Call returnRange() first.`);
    const blocks = pools.value.flatMap((pool) => findChoosableBlock(shell.state, pool) ?? []);
    const poolsWithoutBlock = pools.value.filter(
      ({ name }) => !blocks.some(({ pool }) => pool === name),
    );
    if (poolsWithoutBlock.length === 0) return addBlocks(blocks);
    for (const pool of poolsWithoutBlock) {
      if (isPoolFull(peer, pool, startedAtMs)) return refuseNoSpace(pool);
      const excluded = unchoosableBlocks(shell.state, pool);
      shell.dispatch({ type: 'wanted', pool: pool.name, excluded });
    }
    return undefined;
  });
}

function servedPools(peer: Peer, names: readonly string[] | undefined): Result<readonly Pool[]> {
  const selected = selectPools(peer, names);
  if (!selected.ok) return selected;
  const { zone = '' } = peer.ranges.node.options;
  const served = selected.value.filter((pool) => !pool.disabled && servesZone(pool, zone));
  const skipped = selected.value.find((pool) => !served.includes(pool));
  if (skipped === undefined || (names === undefined && served.length > 0)) return ok(served);
  if (skipped.disabled)
    return refuse('no-space', `Pool ${skipped.name} is disabled. Request a range of another pool.`);
  return refuse(
    'outside',
    `Pool ${skipped.name} does not serve this peer's zone. Open it with one of these as \`zone\`: ${skipped.zone?.join(', ')}.`,
  );
}

/** True if all owners of the pool have answered since `sinceMs` that they can spare no block. */
function isPoolFull({ ranges }: Peer, { name }: Pool, sinceMs: number): boolean {
  const { shell, env } = ranges.node;
  const sinceWallMs = (env.wallMs ?? 0) - (env.nowMs - sinceMs);
  return [...internalState(shell.state).searches.values()].some(({ pool, shortage }) => {
    if (pool !== name || shortage === undefined) return false;
    return ['full', 'stranded'].includes(shortage.kind) && shortage.checkedWallMs >= sinceWallMs;
  });
}

function refuseNoSpace({ name, prefix, blockLength }: Pool): Result<never> {
  return refuse(
    'no-space',
    `Pool ${name} (${prefix}) has no free /${blockLength}. Call returnRange() on a peer that can spare one.`,
  );
}
