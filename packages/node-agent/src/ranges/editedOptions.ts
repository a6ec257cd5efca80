/** Applies a peer's options `pools` and `ranges` at every start. An edit never returns a range. */
import { must, ok, type Result } from '@hedgerow/core';
import { formatPrefix, parsePrefix } from '@hedgerow/core/address';
import { applyEditedPools } from '../library/edits/editedPools.ts';
import { applyIfEdited } from '../library/edits/lastOptions.ts';
import { rangePools } from '../member/runtime/poolKinds.ts';
import { checkClusterAvoidsLan } from './lan.ts';
import type { Peer, WaitOptions } from './peer.ts';
import { rangePoolKind } from './pools.ts';
import { requestRanges } from './request.ts';
import { checkSetRangePool, setRangePool } from './setPool.ts';

/** Applies the edits of `pools`. A new peer then checks the pools against its LAN. Codes: those of `setPool`. */
export async function applyPools(
  peer: Peer,
  specs: readonly string[],
  signal: AbortSignal = new AbortController().signal,
): Promise<Result<void>> {
  const applied = await applyEditedPools(peer, specs, {
    kind: rangePoolKind,
    check: (spec, earlier) => checkSetRangePool(peer, spec, earlier, signal),
    setPool: (spec) => setRangePool(peer, spec, signal),
  });
  if (!applied.ok || !peer.ranges.isNew) return applied;
  return checkClusterAvoidsLan(rangePools(peer.ranges.node));
}

/** Requests the valid prefixes that are new in `ranges`. One that the program has returned stays so. Codes: those of `requestRange`. */
export function applyRanges(
  peer: Peer,
  cidrs: readonly string[],
  wait: WaitOptions,
): Promise<Result<void>> {
  const wanted = cidrs.map((cidr) => formatPrefix(must(parsePrefix(cidr))));
  return applyIfEdited(peer, 'ranges', wanted, async (last = []) => {
    const known = [...last, ...peer.ranges.stored.map(({ prefix }) => prefix)];
    const added = wanted.filter((cidr) => !known.includes(cidr));
    return added.length === 0 ? ok(undefined) : requestRanges(peer, wait, added);
  });
}
