/**
 * Writes the owner hints, from which plugins name an address's owner in their messages. They are rewritten soon after
 * ownership changes, at a rate that their cost limits.
 */

import { prefixOf } from '@hedgerow/core/address';
import type { OwnerHint } from '@hedgerow/core/internal/claims';
import { departedPins } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { shellSafeName } from '@hedgerow/core/internal/diagnostics';
import type { MemberBody } from '@hedgerow/core/internal/entries';
import type { Ownership, OwnershipView } from '@hedgerow/core/internal/ownership';
import type { Task } from '../../member/runtime/tasks.ts';
import { forgottenHostText } from '../../member/wording/pins.ts';
import type { Host } from '../host.ts';

/** The most owner hints in one pool's file. */
const maxHints = 4096;
const minPauseMs = 1000;
/** The largest share of its time that the agent spends writing owner hints. A slow write delays the next one. */
const maxTimeShare = 0.02;
/**
 * The pause between writes grows by this much per member. A larger cluster has both a longer file and more changes, and
 * the cost must not grow with their product.
 */
const pauseMsPerMember = 10;

/** Writes the owner hints. Call `check` after each reducer step. */
export interface OwnerHints extends Task {
  check(): void;
}

/** Creates the task that writes the owner hints. */
export function createOwnerHints(parts: Host): OwnerHints {
  let timer: NodeJS.Timeout | undefined;
  let pauseMs = 0;
  // Write the hints at once when the reason why a requested block has not arrived changes, because a plugin is waiting.
  const obstacles = watchGrantObstacles(parts, write);
  function scheduleWrite(): void {
    timer ??= setTimeout(write, pauseMs);
  }
  function write(): void {
    clearTimeout(timer);
    timer = undefined;
    const startMs = performance.now();
    const { view, members, present } = parts.env.replica;
    for (const { name } of parts.pools) {
      const owners = ownerHints(view, name, members, parts.state.key.member);
      parts.runDirectory.setOwners(name, [...obstacles.hints(name), ...owners]);
    }
    const costMs = performance.now() - startMs;
    pauseMs = Math.max(minPauseMs, costMs / maxTimeShare, present.size * pauseMsPerMember);
  }
  return {
    check: obstacles.check,
    start() {
      scheduleWrite();
      for (const event of ['ownership', 'members'] as const) parts.events.on(event, scheduleWrite);
    },
    stop() {
      obstacles.stop();
      clearTimeout(timer);
    },
  };
}

/** Builds the owner hints for the pieces of a pool that other members own, largest piece first. */
export function ownerHints(
  view: Pick<OwnershipView, 'pieces'>,
  pool: string,
  members: ReadonlyMap<MemberId, Pick<MemberBody, 'name'>>,
  self: MemberId,
): readonly OwnerHint[] {
  const byLength = new Map<number, Ownership[]>();
  for (const piece of view.pieces(pool)) {
    if (piece.owner === self) continue;
    const length = Number(piece.prefix.slice(piece.prefix.lastIndexOf('/') + 1));
    const sameLength = byLength.get(length);
    if (sameLength === undefined) byLength.set(length, [piece]);
    else if (sameLength.length < maxHints) sameLength.push(piece);
  }
  const sizes = [...byLength].sort(([a], [b]) => a - b);
  return sizes
    .flatMap(([, pieces]) => pieces)
    .slice(0, maxHints)
    .map(({ prefix, owner }) => ({
      prefix: prefixOf(prefix),
      name: shellSafeName(members.get(owner)?.name, owner),
    }));
}

// The code below tells plugins of obstacles. An obstacle is the reason why the block of a requested address has not
// reached this node. Plugins use obstacles only in messages.

/**
 * The delay before plugins are told why a requested block has not arrived, in milliseconds. Most blocks arrive sooner,
 * and so cost no write.
 */
const checkDelayMs = 100;

/** Tracks why the blocks that waiting containers have requested have not arrived. */
interface ObstacleWatcher {
  /** Schedules a check of why requested blocks have not arrived. Call it after each step of the reducer. */
  check(): void;
  hints(pool: string): readonly OwnerHint[];
  stop(): void;
}

/**
 * Watches the reasons why requested blocks have not arrived. It calls `changed` when they change, at most ten times a
 * second.
 */
export function watchGrantObstacles({ shell, env }: Host, changed: () => void): ObstacleWatcher {
  let timer: NodeJS.Timeout | undefined;
  let lastReported = '';
  let isStopped = false;
  const spaceRequests = () => [...shell.state.requests.values()];
  function compare(): void {
    timer = undefined;
    const current = spaceRequests()
      .map(({ pool, block, owner, obstacle }) => JSON.stringify([pool, block, owner, obstacle]))
      .join();
    if (current !== lastReported) changed();
    lastReported = current;
  }
  return {
    check() {
      const isIdle = lastReported === '' && shell.state.requests.size === 0;
      if (!isIdle && !isStopped) timer ??= setTimeout(compare, checkDelayMs);
    },
    hints: (name) =>
      spaceRequests().flatMap(({ pool, block, owner, obstacle }) => {
        if (pool !== name || owner === undefined || obstacle === undefined) return [];
        const { kind, ...detail } = pinnedBlockObstacle(env, pool, block) ?? obstacle;
        const node = shellSafeName(env.replica.members.get(owner)?.name, owner);
        return [{ prefix: prefixOf(block), name: node, obstacle: kind, ...detail }];
      }),
    stop() {
      isStopped = true;
      clearTimeout(timer);
    },
  };
}

/** The obstacle for a block that a forgotten member pins. It outlasts any other, so even the heir advises no retry. */
function pinnedBlockObstacle(
  env: Host['env'],
  pool: string,
  block: string,
): { readonly kind: 'hold-down'; readonly detail: string } | undefined {
  const pin = departedPins(env).find(({ blocks }) =>
    blocks.some((each) => each.pool === pool && each.prefix === block),
  );
  if (pin === undefined) return undefined;
  const name = env.replica.members.get(pin.member)?.name;
  const detail = `it is kept for ${forgottenHostText({ member: pin.member, name })}, which was forgotten but may boot again and use it`;
  return { kind: 'hold-down', detail };
}
