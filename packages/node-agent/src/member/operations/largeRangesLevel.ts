/**
 * Holds back a host's new pool of large ranges until every member has announced the feature level for it. A member that
 * has announced the level cannot return to 0.7.0, so this node asks for it only if all members seem able to follow.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result } from '@hedgerow/core';
import { isLargeCluster } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { ClusterEntry } from '@hedgerow/core/internal/entries';
import { largeHostRangesLevel } from '@hedgerow/core/internal/membership';
import { hasLargeBlocks, type Pool } from '@hedgerow/core/internal/pool';
import { detach } from '../../support/bugs.ts';
import { formatList, nameOrId } from '../../support/text.ts';
import { checkLevelRequest, membersBelowLevel } from '../admission/levels.ts';
import type { Parts } from '../runtime/parts.ts';

type Dependencies = Pick<Parts, 'env' | 'audience' | 'shell' | 'state' | 'transport'>;

/** The first version of the direct protocol whose agents can announce the level. */
const firstCapableProtocol = 17;
/** The members get this many milliseconds to announce the level. */
const levelWaitMs = 120_000;
const pollMs = 50;
const maxMembersInMessage = 20;

/** True if adding this pool on this node needs the level. */
export function needsLargeRangesLevel({ blocks }: Pick<Parts, 'blocks'>, pool: Pool): boolean {
  return !blocks.poolRules?.allowsLargeBlocks && hasLargeBlocks(pool);
}

/** Refuses the pool while a member may be unable to announce the level. Codes: `too-old`, `version-unknown`. */
export function checkLargeRangesSupport(parts: Dependencies, pool: Pool): Result<void> {
  const change = `Setting "block=${pool.blockLength}"`;
  return checkLevelRequest(parts, largeHostRangesLevel, change, (member) => {
    const protocol = parts.transport.versionOf(member);
    // In a large cluster, most running members are not connected to this node.
    return protocol === undefined
      ? isLargeCluster(parts.shell.state)
      : protocol >= firstCapableProtocol;
  });
}

/** Announces the level, which the other members then follow, and publishes `entries` once all have. */
export function publishAfterLevel(
  parts: Dependencies,
  pool: Pool,
  entries: readonly ClusterEntry[],
): Result<void> {
  const { shell, state } = parts;
  const supportCheck = checkLargeRangesSupport(parts, pool);
  if (!supportCheck.ok) return supportCheck;
  const marked = state.store.markLevel(largeHostRangesLevel);
  if (!marked.ok) return marked;
  const body = shell.state.announcement;
  if (body) shell.dispatch({ type: 'announce', body, level: largeHostRangesLevel });
  detach(publishWhenConfirmed(parts, entries));
  return ok(undefined);
}

async function publishWhenConfirmed(
  parts: Dependencies,
  entries: readonly ClusterEntry[],
): Promise<void> {
  const { env, shell } = parts;
  const untilMs = env.nowMs + levelWaitMs;
  while (!shell.isStopped && env.nowMs < untilMs) {
    if (unconfirmedMembers(parts).length === 0)
      return shell.dispatch({ type: 'membership', entries });
    await sleep(pollMs, undefined, { ref: false });
  }
}

/** Names the members that hold the pool back, in words that complete "it waits ...". Undefined if there are none. */
export function describeLevelWait(parts: Dependencies): string | undefined {
  const { members } = parts.env.replica;
  const names = unconfirmedMembers(parts).map((member) =>
    nameOrId({ member, name: members.get(member)?.name ?? '' }),
  );
  if (names.length === 0) return undefined;
  return `for ${formatList(names, maxMembersInMessage)} to confirm a version after 0.7.0: upgrade or start the agent there`;
}

function unconfirmedMembers({ env, shell }: Dependencies): readonly MemberId[] {
  return membersBelowLevel(env, shell.state.member, largeHostRangesLevel);
}
