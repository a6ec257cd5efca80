/** Checks that the other members are ready for a migration step, and names those that are not. */

import { ok, type Result, refuse } from '@hedgerow/core';
import { overlaps, type Prefix, prefixOf } from '@hedgerow/core/address';
import { isLargeCluster, migrationState } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import {
  coversAll,
  hasConfirmedFence,
  type MigrationFacts,
  stageOf,
  statementAfterStep,
} from '@hedgerow/core/internal/fence';
import { encode } from 'cborg';
import * as z from 'zod';
import { hostOf } from '../containers/feature.ts';
import type { MigrationStep } from '../contract/migrations.ts';
import type { Parts } from '../member/runtime/parts.ts';
import { decodeAnswer } from '../member/status/nodeSummary.ts';
import { queryNode } from '../member/status/nodes.ts';
import { formatList } from '../support/text.ts';

/**
 * Refuses a step before anything is published, if some member could not confirm a fence over `range`. The check only
 * gives an earlier error: safety rests on the confirmations. Code: `not-operator`.
 */
export async function checkMembersCanConfirm(
  parts: Parts,
  { fence, self, pool, members, isOperator }: MigrationFacts,
  range: readonly Prefix[],
): Promise<Result<void>> {
  const isFenced = fence !== undefined && coversAll(fence.range, range);
  const others = members().filter(
    (member) => member !== self && !(isFenced && hasConfirmedFence(fence, member)),
  );
  const membersWithoutStatement = others.filter((member) => fence?.statements.has(member) !== true);
  if (isFenced || isOperator(self)) return ok(undefined);
  const poolUseFlags = await Promise.all(
    membersWithoutStatement.map((member) => isUsingPool(parts, pool, member)),
  );
  const membersUsingPool = membersWithoutStatement.filter((_, at) => poolUseFlags[at]);
  if (membersUsingPool.length > 0) {
    return refuse(
      'not-operator',
      `Only an operator may fence pool ${pool}, because it is already in use on ${membersUsingPool.join(', ')}. Run "hedgerow migration begin ${pool}" on an operator host, then repeat this command. Nothing was changed.`,
    );
  }
  return ok(undefined);
}

async function isUsingPool(parts: Parts, pool: string, member: MemberId): Promise<boolean> {
  const reply = await queryNode(parts, member);
  return reply?.pools.some((each) => each.pool === pool && each.used > 0) === true;
}

/** Members that are not connected and would have to confirm a new fence over `range`. In a large cluster most are not connected, so none count. */
export function unreachableForFence(
  parts: Parts,
  position: MigrationFacts,
  range: readonly Prefix[],
): readonly MemberId[] {
  const { fence, self, members } = position;
  const { state } = parts.shell;
  if (isLargeCluster(state) || (fence !== undefined && coversAll(fence.range, range))) return [];
  return members().filter((each) => each !== self && state.peers.get(each)?.connected !== true);
}

/** Returns the refusal for members that have not confirmed a fence. `consequence` says what has taken effect so far. */
export function refuseUnconfirmed(
  pool: string,
  members: readonly MemberId[],
  consequence: string,
): Result<never> {
  return refuse(
    'unconfirmed',
    `No confirmation of the fence of pool ${pool} from ${members.join(', ')}: plugins there could allocate addresses that the old allocator uses. Start, reconnect or upgrade the agent there, or run "hedgerow forget" for a host that is permanently off. Then repeat this command. ${consequence}`,
  );
}

/**
 * Refuses with `used-elsewhere` if another node may have allocations in `range`, which the old allocator is about to
 * get back. The old allocator would not know of those allocations, and could allocate their addresses again.
 */
export async function checkRangeUnused(
  parts: Parts,
  { fence, self, pool, members }: MigrationFacts,
  range: readonly Prefix[],
): Promise<Result<void>> {
  const { view } = parts.env.replica;
  const inRange = (prefix: Prefix): boolean => range.some((each) => overlaps(each, prefix));
  const owners = new Set(
    [...view.pieces(pool)].flatMap(({ prefix, owner }) =>
      inRange(prefixOf(prefix)) ? [owner] : [],
    ),
  );
  const otherOwners = members().filter((member) => member !== self && owners.has(member));
  const problemsPerOwner = await Promise.all(
    otherOwners.map(async (member) => {
      const reply = await queryNode(parts, member);
      if (reply === undefined) return [`${member} owns part of it and does not answer`];
      // Ignore a block that overlaps the range that the member's fence statement lists as its own. In such a block, the
      // member allocates only within its own range.
      const { own = [] } = fence?.statements.get(member) ?? {};
      const isShared = (block: Prefix): boolean => own.some((each) => overlaps(each, block));
      return (reply.pools.find((each) => each.pool === pool)?.blocks ?? [])
        .filter(
          ({ prefix, used }) =>
            used > 0 && inRange(prefixOf(prefix)) && !isShared(prefixOf(prefix)),
        )
        .map(({ prefix, used }) => `${member} has allocated ${used} in ${prefix}`);
    }),
  );
  if (problemsPerOwner.flat().length === 0) return ok(undefined);
  return refuse(
    'used-elsewhere',
    `The old allocator cannot have its range of pool ${pool} back yet: ${problemsPerOwner.flat().join('; ')}. The range is fenced now, so it gets no new containers. Restart those that "hedgerow addr ls" lists there, then repeat this command.`,
  );
}

// The last check before a migration ends: every member scans its containers once more.
//
// Guarantee: the end is refused while a member finds an address of the old allocator, cannot inspect all its network namespaces, or
// does not answer. A member answers with CBOR `[unseen, [pool, ...]]`: what it could not inspect, and the pools with such an address.

const maxProblemTextLength = 1_000;
const scanAnswerSchema = z.tuple([
  z.string().max(maxProblemTextLength),
  z.array(z.string().max(63)).max(256),
]);
type ScanAnswer = z.infer<typeof scanAnswerSchema>;

const maxNamedMembers = 5;
const noAnswerText = 'it does not answer';

/**
 * Looks for orphaned addresses on this host, and encodes the reply to the operator that is about to end a migration.
 */
export async function answerScanRequest(parts: Parts): Promise<Uint8Array> {
  return encode(await scanForOrphans(parts));
}

async function scanForOrphans(parts: Parts): Promise<ScanAnswer> {
  const host = hostOf(parts);
  if (host === undefined) return ['', []];
  const { scanAllPools } = await import('./orphans.ts');
  const [unseen, pools] = await scanAllPools(host);
  return [unseen.slice(0, maxProblemTextLength), pools];
}

async function requestScan(parts: Parts, member: MemberId): Promise<ScanAnswer | undefined> {
  if (member === parts.shell.state.member) return scanForOrphans(parts);
  const bytes = await parts.transport.requestScan(member);
  return bytes && decodeAnswer(scanAnswerSchema, bytes);
}

/** Refuses to end a migration unless each member finds no orphaned address. Codes: `not-imported`, `blind`. */
export async function checkMigrationEnd(
  parts: Parts,
  request: Extract<MigrationStep, { step: 'end' }>,
): Promise<Result<void>> {
  const { pool, abandon = false, ignoreBlind = false } = request;
  const migrationFacts = migrationState(parts.shell.state, parts.env, pool);
  const { fence } = migrationFacts;
  // Skip this check for a step that is invalid anyway. Taking the step reports the reason.
  if (fence?.state !== 'open' || !statementAfterStep(migrationFacts, request).ok)
    return ok(undefined);
  const members = migrationFacts.members();
  const answers = await Promise.all(members.map((member) => requestScan(parts, member)));
  if (abandon) return ok(undefined);
  const stillMigratingMembers = members.filter((_, at) => answers[at]?.[1].includes(pool));
  if (stillMigratingMembers.length > 0) {
    return refuse(
      'not-imported',
      `The old allocator of pool ${pool} may still run on ${stillMigratingMembers.join(', ')}: a container there has an address of its range that Hedgerow did not allocate. Run "hedgerow import" there again. The migration stays open.`,
    );
  }
  const uninspectedMembers = members.flatMap((member, at) => {
    // With `force`, the operator has confirmed that a member which never ran `hedgerow import` has no old containers.
    const inspectionProblem =
      answers[at]?.[0] ?? (stageOf(fence, member) === 'none' ? '' : noAnswerText);
    return inspectionProblem === '' ? [] : [`${member} (${inspectionProblem})`];
  });
  if (uninspectedMembers.length === 0 || ignoreBlind) return ok(undefined);
  return refuse(
    'blind',
    `Cannot check for containers of the old allocator of pool ${pool} on ${formatList(uninspectedMembers, maxNamedMembers)}. Their addresses could be allocated twice. Run "hedgerow doctor" there, and repeat this command. If you have checked those hosts yourself, add \`ignoreBlind\`. The migration stays open.`,
  );
}
