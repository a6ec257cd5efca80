/**
 * Plans the removal of a pool, and names what delays it.
 *
 * Safety does not depend on these checks, because space in use never leaves its owner. They spare the operator a request
 * that cannot finish, and the cluster a feature level that it then would not need.
 */
import { ok, type Result } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { shellSafeName } from '@hedgerow/core/internal/diagnostics';
import { isFenceInForce } from '@hedgerow/core/internal/fence';
import { removalOf } from '@hedgerow/core/internal/membership';
import type { Pool } from '@hedgerow/core/internal/pool';
import { announcedRanges, publishedRanges } from '@hedgerow/core/internal/ranges';
import type { AdditionPlan, PoolMethods } from '../../contract/pools.ts';
import { required } from '../../support/options.ts';
import { formatList, plural } from '../../support/text.ts';
import { waitUntil } from '../../support/waitUntil.ts';
import { isMemberQueryable } from '../addresses/addressQueries.ts';
import type { Parts } from '../runtime/parts.ts';
import { queryKind } from '../status/memberKind.ts';
import { decodeSummary, type NodeSummary, ownSummary } from '../status/nodeSummary.ts';
import { requestLevel } from './featureLevel.ts';
import type { MethodContext } from './guard.ts';
import { checkAuthority } from './members.ts';
import { describeKeystoneWait, refuseNoChange, refuseUnknownPool } from './pools.ts';
import { checkHasPoolVoter } from './poolVoters.ts';

/** A host needs a moment to report that its last container or bridge is gone. */
const settling = { timeoutMs: 3_000, intervalMs: 500 };
/** In a large cluster, most owners are not connected. One plan dials at most this many. */
const maxDials = 16;
const maxMembersInMessage = 8;

/** What keeps one member from giving up its part of a pool. */
interface Obstacle {
  readonly cause: string;
  readonly remedy: string;
}

/** Creates the agent's methods that remove a pool. */
export function poolRemovalMethods({
  guard,
}: MethodContext): Pick<PoolMethods, 'planPoolRemoval' | 'preparePoolRemoval'> {
  const schemas = { name: required.string, writer: required.string };
  return {
    planPoolRemoval: async (...args) => guard(planRemoval, schemas)(...args),
    preparePoolRemoval: async (...args) => guard(prepareRemoval, schemas)(...args),
  };
}

/** See `Agent.preparePoolRemoval`. */
async function prepareRemoval(
  parts: Parts,
  name: string,
  writer: MemberId,
): Promise<Result<AdditionPlan>> {
  const plan = await planRemoval(parts, name, writer);
  if (!plan.ok) return plan;
  const level = await requestLevel(parts, 'Removing a pool');
  return level.ok ? plan : level;
}

/** See `Agent.planPoolRemoval`. */
async function planRemoval(
  parts: Parts,
  name: string,
  writer: MemberId,
): Promise<Result<AdditionPlan>> {
  const before = findRemovable(parts, name, writer);
  if (!before.ok) return before;
  let obstacles: readonly Obstacle[] = [];
  await waitUntil(async () => {
    obstacles = await findObstacles(parts, before.value);
    return obstacles.length === 0 || before.value.isEnding === true;
  }, settling);
  // The pool may have changed while the members answered.
  const pool = findRemovable(parts, name, writer);
  if (!pool.ok) return pool;
  const isAsked = pool.value.isEnding === true;
  const problem = describeObstacles(obstacles);
  if (problem !== undefined && !isAsked)
    return refuseNoChange('in-use', `Pool ${name} cannot be removed, because ${problem}.`);
  const { pools, view } = parts.env.replica;
  const { network } = parts.state.store.identity;
  return ok({
    addition: {
      network,
      sequence: pools.nextSequence({ name }),
      pool: removalOf(pool.value, view),
    },
    isAsked,
    waits: problem === undefined ? describeGathering(parts, name) : `because ${problem}`,
  });
}

/** Returns the pool, unless the replicated set already shows why it cannot be removed. */
function findRemovable(parts: Parts, name: string, writer: MemberId): Result<Pool> {
  const { pools, view } = parts.env.replica;
  const { advice } = parts.audience;
  if (pools.removed(name)) return refuseNoChange('same', `Pool ${name} is removed already.`);
  const pool = pools.current.get(name);
  if (pool === undefined) return refuseUnknownPool(parts, name);
  const allowed = checkAuthority(parts.env, writer);
  if (!allowed.ok) return allowed;
  const disable = advice.disable(name, pool.prefix);
  if (pool.durable)
    return refuseNoChange(
      'bad-pool',
      `Pool ${name} has durable=only, so it cannot be removed. To stop its use, ${disable}.`,
    );
  if (!pool.disabled)
    return refuseNoChange('bad-pool', `Pool ${name} is enabled. First ${disable}.`);
  if (isFenceInForce(parts.shell.state.fences.get(name)))
    return refuseNoChange(
      'in-use',
      `A migration still protects addresses of pool ${name}. "hedgerow migration status" shows what is left to do.`,
    );
  if (view.disputes().some((each) => each.pool === name))
    return refuseNoChange(
      'in-use',
      `Addresses of pool ${name} are disputed: see ${advice.status}.`,
    );
  const voterCheck = checkHasPoolVoter(parts);
  return voterCheck.ok ? ok(pool) : voterCheck;
}

/** Asks the members that own space of the pool. */
async function findObstacles(parts: Parts, pool: Pool): Promise<readonly Obstacle[]> {
  const { state } = parts.shell;
  const owners = [...parts.env.replica.view.shares(pool.name).keys()];
  const apart = owners.filter(
    (each) =>
      each !== state.member && !state.peers.get(each)?.connected && isMemberQueryable(parts, each),
  );
  const skipped = new Set(apart.slice(maxDials));
  const obstacles = await Promise.all(
    owners.filter((each) => !skipped.has(each)).map((each) => obstacleOn(parts, pool, each)),
  );
  return obstacles.filter((each) => each !== undefined);
}

async function obstacleOn(
  parts: Parts,
  pool: Pool,
  member: MemberId,
): Promise<Obstacle | undefined> {
  const { advice } = parts.audience;
  const name = nameOf(parts, member);
  const summary = await summaryOf(parts, member);
  if (summary === undefined)
    return {
      cause: `${name} owns part of it, and does not answer`,
      remedy: `Start ${name}, or ${advice.forget(name)} if it is permanently off`,
    };
  const { used = 0, blocks = [] } = summary.pools.find((each) => each.pool === pool.name) ?? {};
  if (used > 0)
    return {
      cause: `${name} still uses ${plural(used, 'address')} of it`,
      remedy: 'Stop those containers, and release any durable addresses',
    };
  const heldDown = blocks.find(({ use }) => use === 'resting');
  if (heldDown !== undefined)
    return {
      cause: `${name} keeps ${heldDown.prefix} of a forgotten member in hold-down`,
      remedy: `See ${advice.status} on ${name} for when that ends`,
    };
  const range = await rangeObstacle(parts, pool, member);
  // Empty blocks stay open until the removal is requested.
  const open = pool.isEnding ? blocks.find(({ use }) => use === 'committed') : undefined;
  if (range !== undefined || open === undefined) return range;
  return {
    cause: `${name} closes ${open.prefix} only after its cooldown, and with a quorum`,
    remedy: `See ${advice.status} on ${name}`,
  };
}

async function summaryOf(
  parts: Parts,
  member: MemberId,
): Promise<Pick<NodeSummary, 'pools'> | undefined> {
  if (member === parts.shell.state.member) return ownSummary(parts);
  const answer = isMemberQueryable(parts, member) && (await parts.transport.queryStatus(member));
  return answer ? decodeSummary(answer) : undefined;
}

/** In a disabled pool, a host announces an empty range only while a bridge has its gateway. A peer keeps its ranges. */
async function rangeObstacle(
  parts: Parts,
  pool: Pool,
  member: MemberId,
): Promise<Obstacle | undefined> {
  const { replica } = parts.env;
  const name = nameOf(parts, member);
  const [onBridge] = announcedRanges([pool], replica.members.get(member) ?? {});
  if (onBridge !== undefined)
    return {
      cause: `a bridge on ${name} has the gateway of ${onBridge.prefix}`,
      remedy: 'Delete that bridge, or the network that created it',
    };
  const range = publishedRanges(replica).find(
    (each) => each.member === member && each.pool === pool.name,
  );
  // A host's pinned blocks are listed too, but the removal ends them.
  if (range === undefined || !(await isPeer(parts, member))) return undefined;
  return {
    cause: `${name} has the range ${range.prefix}`,
    remedy: 'Call returnRange() on each such peer',
  };
}

async function isPeer(parts: Parts, member: MemberId): Promise<boolean> {
  const { state } = parts.shell;
  if (member === state.member) return state.offline?.chosen !== undefined;
  return (await queryKind(parts, member))?.kind === 'peer';
}

/** Names every cause, and the remedy for the first. */
function describeObstacles(obstacles: readonly Obstacle[]): string | undefined {
  const [first] = obstacles;
  const causes = obstacles.slice(0, maxMembersInMessage).map(({ cause }) => cause);
  return first && `${causes.join('; ')}. ${first.remedy}`;
}

/** Names the members that still have to pass on their part, in words that complete "it waits ...". */
function describeGathering(parts: Parts, pool: string): string {
  const owners = [...parts.env.replica.view.shares(pool).keys()];
  if (owners.length === 1) return describeKeystoneWait(parts);
  const names = formatList(owners.map((each) => nameOf(parts, each)).sort(), maxMembersInMessage);
  return `until ${names} have brought its space together`;
}

function nameOf({ env }: Parts, member: MemberId): string {
  return shellSafeName(env.replica.members.get(member)?.name, member);
}
