/** What a step of a migration needs of the other members, and the refusals that name those in its way. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { overlaps, type Prefix, prefixOf } from '@hedgerow/core/address';
import { isLargeCluster } from '@hedgerow/core/cluster';
import type { MemberId } from '@hedgerow/core/crypto';
import { coversAll, hasConfirmed, type Position } from '@hedgerow/core/internal/fence';
import { outdatedMembers } from '../admission/levels.ts';
import type { Parts } from '../runtime/parts.ts';
import { askNode } from '../status/nodes.ts';

/** The feature level from which agents obey fences. */
const fenceLevel = 1;

/**
 * Refuses before anything is published where a member could not confirm a fence over `range`. This is a courtesy: safety rests on
 * the confirmations. Codes: `too-old`, `not-operator`.
 */
export async function checkMembers(
  parts: Parts,
  { fence, self, pool, members, isOperator }: Position,
  range: readonly Prefix[],
): Promise<Result<void>> {
  const isFenced = fence !== undefined && coversAll(fence.range, range);
  const others = members().filter(
    (member) => member !== self && !(isFenced && hasConfirmed(fence, member)),
  );
  const unheard = others.filter((member) => fence?.statements.has(member) !== true);
  const old = tooOld(parts).filter((member) => unheard.includes(member));
  if (old.length > 0) {
    return refuse(
      'too-old',
      `The agent on ${old.join(', ')} is too old to fence pool ${pool}, and could allocate addresses that the old allocator uses. Upgrade it, then repeat this command. Nothing was changed.`,
    );
  }
  if (isFenced || isOperator(self)) return ok(undefined);
  const uses = await Promise.all(unheard.map((member) => isUsing(parts, pool, member)));
  const busy = unheard.filter((_, at) => uses[at]);
  if (busy.length > 0) {
    return refuse(
      'not-operator',
      `Only an operator may fence pool ${pool}, because it is already in use on ${busy.join(', ')}. Run "hedgerow migration begin ${pool}" on an operator node, then repeat this command. Nothing was changed.`,
    );
  }
  return ok(undefined);
}

/** Connected members that have not announced that they obey fences. */
export function tooOld(parts: Parts): readonly MemberId[] {
  return outdatedMembers(parts, fenceLevel).old;
}

async function isUsing(parts: Parts, pool: string, member: MemberId): Promise<boolean> {
  const told = await askNode(parts, member);
  return told?.pools.some((each) => each.pool === pool && each.used > 0) === true;
}

/** Members that are not connected and would have to confirm a new fence over `range`. In a large cluster most are not connected, so none count. */
export function unreachable(
  parts: Parts,
  position: Position,
  range: readonly Prefix[],
): readonly MemberId[] {
  const { fence, self, members } = position;
  const { state } = parts.shell;
  if (isLargeCluster(state) || (fence !== undefined && coversAll(fence.range, range))) return [];
  return members().filter((each) => each !== self && state.peers.get(each)?.connected !== true);
}

/** `consequence`: what is in force by now, as a sentence. */
export function unconfirmed(
  pool: string,
  members: readonly MemberId[],
  consequence: string,
): Result<never> {
  return refuse(
    'unconfirmed',
    `No confirmation of the fence of pool ${pool} from ${members.join(', ')}: plugins there could allocate addresses that the old allocator uses. Start, reconnect or upgrade the agent there, or run "hedgerow forget" for a node that is permanently off. Then repeat this command. ${consequence}`,
  );
}

/**
 * Refuses where another node may have allocations in a range that the old allocator is about to get back: that allocator would not
 * know of them. Code: `used-elsewhere`.
 */
export async function checkUnused(
  parts: Parts,
  { fence, self, pool, members }: Position,
  range: readonly Prefix[],
): Promise<Result<void>> {
  const { view } = parts.env.replica;
  const inRange = (prefix: Prefix): boolean => range.some((each) => overlaps(each, prefix));
  const owners = new Set(
    [...view.pieces(pool)].flatMap(({ prefix, owner }) =>
      inRange(prefixOf(prefix)) ? [owner] : [],
    ),
  );
  const asked = members().filter((member) => member !== self && owners.has(member));
  const findings = await Promise.all(
    asked.map(async (member) => {
      const told = await askNode(parts, member);
      if (told === undefined) return [`${member} owns part of it and does not answer`];
      // In a block that the two ranges share, that member allocates only in its own.
      const { own = [] } = fence?.statements.get(member) ?? {};
      const isShared = (block: Prefix): boolean => own.some((each) => overlaps(each, block));
      return (told.pools.find((each) => each.pool === pool)?.blocks ?? [])
        .filter(
          ({ prefix, used }) =>
            used > 0 && inRange(prefixOf(prefix)) && !isShared(prefixOf(prefix)),
        )
        .map(({ prefix, used }) => `${member} has allocated ${used} in ${prefix}`);
    }),
  );
  if (findings.flat().length === 0) return ok(undefined);
  return refuse(
    'used-elsewhere',
    `The old allocator cannot have its range of pool ${pool} back yet: ${findings.flat().join('; ')}. The range is fenced now, so it gets no new containers. Restart those that "hedgerow addr ls" lists there, then repeat this command.`,
  );
}
