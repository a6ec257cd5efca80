/** Asks the other peers for the feature level of values and large ranges. */
import { ok, type Result } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { rangesLevel } from '@hedgerow/core/internal/membership';
import { membersBelowLevel } from '../member/admission/levels.ts';
import { nameOrId } from '../support/text.ts';
import { type Peer, waitFor } from './peer.ts';

/** A request gives the other peers this many milliseconds to connect. */
const contactWaitMs = 5_000;
/** The connected peers get this many milliseconds to announce the level. */
const levelWaitMs = 60_000;

/**
 * Announces the level, and waits for the connected peers to follow. If some peer still lacks it, returns a clause that
 * names that peer, and says what to do.
 */
export async function requestLevel(
  peer: Peer,
  signal: AbortSignal | undefined,
): Promise<Result<string | undefined>> {
  const { env, shell } = peer.ranges.node;
  peer.ranges.needsLevel = true;
  // The agent reviews its announcement after each input.
  shell.dispatch({ type: 'tick' });
  const contactDeadlineMs = performance.now() + contactWaitMs;
  const mayStillAnswer = (member: MemberId): boolean =>
    performance.now() < contactDeadlineMs || shell.state.peers.get(member)?.connected === true;
  const waited = await waitFor(peer, { waitMs: levelWaitMs, signal }, () =>
    peersWithoutLevel(peer).some(mayStillAnswer) ? undefined : ok(undefined),
  );
  if (!waited.ok && waited.error.code !== 'not-ready') return waited;
  const names = peersWithoutLevel(peer).map((member) =>
    nameOrId({ member, name: env.replica.members.get(member)?.name ?? '' }),
  );
  if (names.length === 0) return ok(undefined);
  return ok(
    `every peer must first confirm that it runs Hedgerow 0.7.0 or later. Start ${names.join(', ')}, or remove() those that are destroyed`,
  );
}

function peersWithoutLevel({ agent, ranges }: Peer): readonly MemberId[] {
  const { env } = ranges.node;
  const isInUse = env.replica.levels.needed >= rangesLevel;
  return isInUse ? [] : membersBelowLevel(env, agent.member, rangesLevel);
}
