/** Values and large ranges need a feature level that the other peers announce only once one of them asks for it. */
import { ok, type Result } from '@hedgerow/core';
import { rangesLevel } from '@hedgerow/core/internal/levels';
import { type OutdatedMembers, outdatedMembers } from '../../agent/admission/levels.ts';
import { nameOrId } from '../../support/text.ts';
import { type Peer, waitFor } from './peer.ts';

/** How long connected peers may take to announce the level, in milliseconds. Those of an older release never do. */
const levelWaitMs = 20_000;

/**
 * Asks all peers for the level, and waits for the connected ones. If some lack it, returns a clause that names them, and
 * what to do. Codes: those of `waitFor`, except `not-ready`.
 */
export async function requestRangesLevel(
  peer: Peer,
  signal: AbortSignal | undefined,
): Promise<Result<string | undefined>> {
  const { ranges } = peer;
  ranges.needsLevel = true;
  // The agent reviews its announcement after each input.
  ranges.node.shell.dispatch({ type: 'tick' });
  const waited = await waitFor(peer, { waitMs: levelWaitMs, signal }, () =>
    lackingPeers(peer).old.length === 0 ? ok(undefined) : undefined,
  );
  if (!waited.ok && waited.error.code !== 'not-ready') return waited;
  const { old, unknown } = lackingPeers(peer);
  const { members } = ranges.node.env.replica;
  const namesOf = (list: readonly string[]): string =>
    list.map((member) => nameOrId({ member, name: members.get(member)?.name ?? '' })).join(', ');
  if (old.length > 0)
    return ok(`every peer needs Hedgerow 0.7.0 or later for that. Upgrade ${namesOf(old)}`);
  if (unknown.length === 0) return ok(undefined);
  return ok(
    `every peer must first confirm that it runs Hedgerow 0.7.0 or later. Start ${namesOf(unknown)}, or remove() those that are destroyed`,
  );
}

function lackingPeers({ ranges: { node } }: Peer): OutdatedMembers {
  const isInUse = (node.env.replica.levels?.needed ?? 0) >= rangesLevel;
  return isInUse ? { old: [], unknown: [] } : outdatedMembers(node, rangesLevel);
}
