/**
 * A container requests an address in the reserve of an unreachable owner. A guardian reclaims that one block without
 * the reclaim delay. If the container is on another node, that node then requests the block from the guardian.
 *
 * Guarantee: only reserve moves, by a write to the owner's register, so the owner has no container there and can start
 * none.
 */
import { prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import type { MemberId } from '../../crypto/types.ts';
import { type Diagnostic, grantRefusal } from '../../diagnostics/index.ts';
import { signRecord } from '../../entries/idsAndSignatures.ts';
import { containing, type Estate, type GuardianSet } from '../../estate/index.ts';
import { isTooFragmented, partialReclaimBody } from '../../estate/recovery.ts';
import type { Pool } from '../../pool/types.ts';
import { quorumOf } from '../../register/index.ts';
import type { Message, RefusalReason } from '../contract/index.ts';
import { generationStamp, refuseRequest, whyNoBlockReclaim } from '../exchange/index.ts';
import { currentAcceptor, isBarredByCensus, maxPartialReclaimBlocks } from '../guarding/index.ts';
import { isOwnRegisterSealed, probeContact, seemsAlive } from '../members/index.ts';
import { hasOwnQuorum } from '../register/index.ts';
import { blockKey, estateOf, type RecoveryCase, sliceOf, type Turn } from '../state/index.ts';
import { isSelfGuardian, type RecoveryCaseStep, startRecovery } from './cases.ts';

/** A guardian drops a request for a block if the requester has not repeated it for this long. */
const requestLifetimeMs = 2_000;
/**
 * The delay between the guardians' turns to reclaim a block. The requester asks all of them at once, and the delay
 * keeps their writes from competing.
 */
const staggerMs = 600;
/** The most requests to reclaim a block that a guardian keeps at a time. */
const maxPendingRequests = 256;

type GrantRefusal = Diagnostic<RefusalReason>;

/**
 * Handles a member's request that this node, as a guardian, reclaim a block whose owner does not answer that member.
 */
export function onBlockReclaimRequest(
  turn: Turn,
  from: MemberId,
  message: Extract<Message, { type: 'handOut' }>,
): void {
  const pool = turn.state.pools.get(message.pool);
  const refusal = pool && reclaimBlockFor(turn, from, pool, message.block);
  if (refusal !== undefined) refuseRequest(turn, from, message, refusal);
}

/**
 * Starts or continues to reclaim a block for the member `to`, which keeps repeating its request. Returns the reason for
 * a refusal. Returns undefined if the work proceeds, or if this node is not in a position to reclaim the block.
 */
export function reclaimBlockFor(
  turn: Turn,
  to: MemberId,
  pool: Pool,
  block: Cidr,
): GrantRefusal | undefined {
  const { state, env } = turn;
  const prefix = prefixOf(block);
  if (prefix.length !== pool.blockLength || !mayInherit(turn)) return undefined;
  const { owner, disputed } = env.replica.view.lookup(pool.name, block) ?? {};
  if (owner === undefined || disputed || owner === state.member) return undefined;
  const { set, accepted } = currentAcceptor(turn, owner)?.record ?? {};
  const estate = accepted?.cell.value;
  if (!set || !estate || !isSelfGuardian(state, set) || isBarredByCensus(state, owner))
    return undefined;
  const contact = probeContact(turn, owner);
  if (contact === 'present') return grantRefusal('not-ready', 'owner-reachable', {});
  const use = containing(estate.holdings, pool.name, prefix)?.use;
  if (use === 'committed') return grantRefusal('no-reserve', 'owner-open', {});
  if (use === 'resting') return grantRefusal('no-reserve', 'hold-down', {});
  if (contact === 'probing') return undefined;
  if (use === undefined) {
    // Fetch any transfer to this node that is still in the outbox. An earlier recovery case may have reclaimed the
    // block, and ended before this node accepted it.
    if (estate.outbox.some((entry) => entry.to === state.member))
      startRecovery(turn, owner, 'collect');
    return grantRefusal('no-reserve', 'moving', {});
  }
  return whyNoReclaim(turn, estate, set) ?? scheduleReclaim(turn, to, { owner, set }, pool, block);
}

function mayInherit(turn: Turn): boolean {
  const { booted, quarantined, isLeaving } = turn.state;
  return (
    booted && !quarantined && !isLeaving && hasOwnQuorum(turn.state) && !isOwnRegisterSealed(turn)
  );
}

function whyNoReclaim(turn: Turn, estate: Estate, set: GuardianSet): GrantRefusal | undefined {
  if (votersOf(turn, estate.member, set).length < quorumOf(set))
    return grantRefusal('not-ready', 'no-quorum', {});
  const isFragmented = isTooFragmented(estate) || isTooFragmented(estateOf(turn.state));
  return isFragmented ? grantRefusal('no-reserve', 'fragmented', {}) : undefined;
}

function votersOf(turn: Turn, owner: MemberId, { members }: GuardianSet): readonly MemberId[] {
  return members.flatMap(({ member }) =>
    member !== owner && seemsAlive(turn, member) ? [member] : [],
  );
}

/**
 * Records a request to reclaim a block, and starts the reclaim once it is this guardian's turn. A requester that is a
 * guardian goes first.
 */
function scheduleReclaim(
  turn: Turn,
  to: MemberId,
  { owner, set }: { readonly owner: MemberId; readonly set: GuardianSet },
  pool: Pool,
  block: Cidr,
): GrantRefusal | undefined {
  const { state, env } = turn;
  const { blockReclaims, recoveries } = sliceOf(state, 'recovery');
  for (const [key, { atMs }] of blockReclaims)
    if (env.nowMs - atMs >= requestLifetimeMs) blockReclaims.delete(key);
  const key = blockKey(pool.name, block);
  const existing = blockReclaims.get(key);
  if (existing === undefined) {
    if (blockReclaims.size >= maxPendingRequests) return grantRefusal('too-fast', 'rate-limit', {});
    const refusal = whyNoBlockReclaim(turn, to, pool, block);
    if (refusal !== undefined) return refusal;
  }
  const voters = votersOf(turn, owner, set).toSorted((a, b) => Number(b === to) - Number(a === to));
  const { dueMs = env.nowMs + voters.indexOf(state.member) * staggerMs } = existing ?? {};
  const isDue = env.nowMs >= dueMs;
  blockReclaims.set(key, { pool: pool.name, prefix: block, dueMs, atMs: env.nowMs });
  if (!isDue) return undefined;
  startRecovery(turn, owner, 'settle');
  const recovery = recoveries.get(owner);
  const isFirstDue = existing === undefined || existing.atMs < dueMs;
  if (isFirstDue && recovery?.nextAtMs !== undefined) recovery.nextAtMs = env.nowMs;
  return undefined;
}

/** True while a member waits for this node to reclaim a block of this owner. */
export function isBlockReclaimWaiting({ state, env }: Turn, owner: MemberId): boolean {
  return [...state.blockReclaims.values()].some(
    ({ pool, prefix, atMs }) =>
      env.nowMs - atMs < requestLifetimeMs &&
      env.replica.view.lookup(pool, prefix)?.owner === owner,
  );
}

/** The write that takes the requested blocks out of this estate's reserve, if it has any. */
export function reclaimRequestedBlocks(
  turn: Turn,
  { owner, proposing }: RecoveryCase,
  estate: Estate,
): RecoveryCaseStep | undefined {
  const { state, env } = turn;
  const bodies = [...state.blockReclaims.values()]
    .filter(({ dueMs, atMs }) => dueMs <= atMs && env.nowMs - atMs < requestLifetimeMs)
    .flatMap((block) => partialReclaimBody(estate, state.network, state.member, block) ?? [])
    .slice(0, maxPartialReclaimBlocks);
  if (bodies.length === 0 || !mayInherit(turn) || probeContact(turn, owner) !== 'absent')
    return undefined;
  if (whyNoReclaim(turn, estate, proposing.proposer.set) !== undefined) return undefined;
  const change = {
    kind: 'reclaim',
    isPartial: true,
    to: state.member,
    counter: (estate.out[state.member] ?? 0) + 1,
    records: bodies.map((body) => signRecord(env.signer, body)),
    ...generationStamp(turn),
  } as const;
  return { kind: 'write', changes: [change] };
}
