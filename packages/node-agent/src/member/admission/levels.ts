/**
 * Checks feature levels. Refuses a change that some member's agent could not read, and refuses a joining agent that
 * is too old for the cluster.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Env, NodeState } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { largeHostRangesLevel, rangesLevel } from '@hedgerow/core/internal/membership';
import { hasLargeBlocks, type Pool } from '@hedgerow/core/internal/pool';
import { formatList, shortId } from '../../support/text.ts';
import type { Audience } from '../audience.ts';

/** What a running agent knows about the other members. */
interface LevelContext {
  readonly audience: Audience;
  readonly env: Pick<Env, 'replica'>;
  readonly shell: { readonly state: Pick<NodeState, 'member' | 'peers'> };
}

/** Other members that have not announced the required feature level. */
interface OutdatedMembers {
  /**
   * The outdated members that are connected. They certainly need an upgrade, because a running agent announces its
   * feature level as soon as it has read its register.
   */
  readonly old: readonly MemberId[];
  /** Members that are not connected. They may have been upgraded since the last contact. */
  readonly unknown: readonly MemberId[];
}

/** A refusal names at most this many members in each list. */
const maxMembersInMessage = 20;

/** The members other than `self` below `level`, including those that were admitted and never started. */
export function membersBelowLevel(
  { replica }: LevelContext['env'],
  self: MemberId,
  level: number,
): readonly MemberId[] {
  const { admissions, registers, levels } = replica;
  return admissions
    .members()
    .filter((each) => each !== self && !registers.isGone(each) && levels.of(each) < level);
}

/** The members below `level`, divided by whether they are connected. */
function outdatedMembers({ env, shell }: LevelContext, level: number): OutdatedMembers {
  const { member: self, peers } = shell.state;
  const outdated = membersBelowLevel(env, self, level);
  const isConnected = (member: MemberId): boolean => peers.get(member)?.connected === true;
  return {
    old: outdated.filter(isConnected),
    unknown: outdated.filter((each) => !isConnected(each)),
  };
}

/**
 * Refuses a change that needs `level` while a member may be below it. `change` begins a sentence. Codes: `too-old`, or
 * `version-unknown` if none of those members is connected.
 */
export function checkFeatureLevel(
  context: LevelContext,
  level: number,
  change: string,
): Result<void> {
  // Skip the check if the replicated set already needs this level. Every member that can read the set then has the
  // level, whether or not it has announced that.
  if (level <= context.env.replica.levels.needed) return ok(undefined);
  return checkLevelRequest(context, level, change, () => false);
}

/** Like `checkFeatureLevel`, but accepts the members of which `willFollow` expects that they announce the level on request. */
export function checkLevelRequest(
  context: LevelContext,
  level: number,
  change: string,
  willFollow: (member: MemberId) => boolean,
): Result<void> {
  const { members } = context.env.replica;
  const outdated = outdatedMembers(context, level);
  const old = outdated.old.filter((each) => !willFollow(each));
  const unknown = outdated.unknown.filter((each) => !willFollow(each));
  if (old.length + unknown.length === 0) return ok(undefined);
  const formatNames = (list: readonly MemberId[]): string => {
    const names = list.map((member) => members.get(member)?.name || shortId(member)).sort();
    return formatList(names, maxMembersInMessage);
  };
  const sentences = [
    `${change} needs this version of Hedgerow on every host: an older agent would stop following the cluster.`,
    old.length > 0 &&
      `Too old: ${formatNames(old)}. Upgrade the agent there, and wait until it is ready.`,
    unknown.length > 0 &&
      `Unreachable, and not known to be upgraded: ${formatNames(unknown)}. Start or reconnect an upgraded agent there, or ${context.audience.advice.removeOutdated}`,
    'Then try again. Nothing was changed.',
  ];
  return refuse(
    old.length > 0 ? 'too-old' : 'version-unknown',
    sentences.filter(Boolean).join(' '),
  );
}

/**
 * Refuses a joining agent that could not read the replicated set or serve large ranges, or is older than 0.7.0 and so
 * could never connect. `level` is the highest that it reads. `pools` are those of this host. Code: `too-old`.
 */
export function checkJoinerLevel(
  { replica: { levels, members } }: Pick<Env, 'replica'>,
  level: number,
  pools: readonly Pool[] = [],
): Result<void> {
  const hostsHaveLargeRanges =
    pools.some(hasLargeBlocks) ||
    [...members.keys()].some((member) => levels.of(member) >= largeHostRangesLevel);
  const lowestLevel = hostsHaveLargeRanges ? largeHostRangesLevel : rangesLevel;
  if (level >= Math.max(lowestLevel, levels.needed)) return ok(undefined);
  return refuse(
    'too-old',
    'This version of Hedgerow is too old for the cluster. Upgrade Hedgerow on this machine, then join again with the same token, which was not used.',
  );
}
