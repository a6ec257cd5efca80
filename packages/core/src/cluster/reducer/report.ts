/** A node's status: its phase, waiting codes and alarms. Reads the state, and changes nothing. */

import { prefixOf } from '../../address/index.ts';
import { usableBlocks } from '../../book/automatic.ts';
import { bookPool } from '../../book/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import { type Allocation, alarm, waiting } from '../../diagnostics/index.ts';
import { type Holding, isTradedOut, mostTraded, reserveBlocks } from '../../estate/index.ts';
import type { Pool } from '../../pool/types.ts';
import { quorumOf, silentHeartbeats } from '../../register/index.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import {
  capacityOf,
  countFreeAddresses,
  departedPins,
  holdDownLeftMs,
  isHoldDownExtended,
  isServingAddresses,
  keepsRanges,
  overdueHoldDowns,
} from '../blocks/index.ts';
import type { Alarm, Env, Phase, Waiting } from '../contract/index.ts';
import { waitingForHandovers } from '../handover/index.ts';
import { waitingToLeave } from '../leaving/index.ts';
import {
  awaitsOperator,
  currentMembers,
  isDraining,
  isReachable,
  type NodeContext,
} from '../members/index.ts';
import { formerOwnersOfHoldDowns, guardiansInContact } from '../recovery/index.ts';
import {
  awaitsHellos,
  guardiansOf,
  hasOwnQuorum,
  isIsolated,
  isStartConfirmed,
  lacksVoucher,
  membersAwaitedToConfirmCopy,
  missingGuardians,
} from '../register/index.ts';
import {
  type AddressSearch,
  type BlockPhase,
  type BlockState,
  estateOf,
  isOfflineBlock,
  isOutsideZone,
  isSetOutdated,
  mayOpenBlocks,
  type NodeState,
  type Peer,
  type PoolDemand,
  type ReadOnly,
  type RecoveryCase,
  type Shortage,
  withInUseAddressCount,
} from '../state/index.ts';
import {
  hasFewFreeAddresses,
  isOpeningBlock,
  isServingOffline,
  isTooFragmented,
} from '../supply/index.ts';
import {
  foundNoFreeRange,
  waitingForClosedRange,
  waitingForFreeRange,
  waitingForNamedRange,
  waitingInFullRange,
} from './rangeWaits.ts';
import { isHelloOverdue, waitingForStart } from './starting.ts';

/** The node's current phase, such as `joining` or `ready`. */
export function phaseOf(state: NodeState, knownMembers: number): Phase {
  if (state.quarantined && !servesDespiteWipe(state)) return 'quarantined';
  if (state.isLeaving) return 'leaving';
  if (isServingOffline(state))
    return [...state.blocks.values()].some(isOpenOffline) ? 'isolated' : 'joining';
  // A node with the alarm `isolated` reports `joining`, because it allocates nothing until its guardians confirm its
  // register.
  if (isIsolated(state)) return 'joining';
  const needsNoBlock = [...state.pools.keys()].every((pool) => state.onDemand.has(pool));
  if (!state.booted || !(needsNoBlock || [...state.blocks.values()].some(isReadyBlock)))
    return 'joining';
  const isAlone = ![...state.peers.values()].some((peer) => peer.connected);
  return isAlone && knownMembers > 1 ? 'isolated' : 'ready';
}

/**
 * True if a node is quarantined only for a wiped run directory, and has a surviving or newly opened block to allocate
 * from.
 */
function servesDespiteWipe(state: NodeState): boolean {
  if (!mayOpenBlocks(state) || state.isLeaving) return false;
  return [...state.blocks.values()].some(({ phase }) => phase === 'open');
}

/**
 * A block in these phases does not make the node ready. One that is `opening` or `late` may still wait for the check of the
 * host's addresses.
 */
const unreadyPhases: ReadonlySet<BlockPhase> = new Set([
  'found',
  'opening',
  'late',
  'closed',
  'lost',
  'borrowed',
]);

function isOpenOffline({ phase, isPublishing }: Readonly<BlockState>): boolean {
  return phase === 'found' && isPublishing !== true;
}

function isReadyBlock({ phase }: { readonly phase: BlockPhase }): boolean {
  return !unreadyPhases.has(phase);
}

/**
 * True if every block that plugins can allocate from is known to be this node's: its register is confirmed, or there is
 * no such block.
 */
export function areBlocksConfirmed(state: NodeState): boolean {
  return (state.booted && state.register.doubt === undefined) || !isServingAddresses(state);
}

/**
 * The holdings to report. None until this start has confirmed its register, because after a long stop or a rollback
 * they may belong to others. Offline blocks that are in use are the exception.
 */
export function shownHoldings(state: NodeState, nowMs: number): readonly Holding[] {
  const { holdings } = estateOf(state);
  if (isServingOffline(state))
    return holdings.filter(({ pool, prefix }) => isOfflineBlock(state, pool, prefix));
  return state.booted || isStartConfirmed(state, nowMs) ? holdings : [];
}

/** The node's waiting codes. */
export function waitingOf(
  state: NodeState,
  env: Pick<Env, 'replica' | 'nowMs'>,
): readonly Waiting[] {
  const waitingCodes: Waiting[] = [];
  if (state.retryAtMs !== undefined) {
    waitingCodes.push(waiting('storage', 'retrying', {}));
  } else if (!state.booted && !state.isInDoubt && !estateOf(state).sealed) {
    const members = isSetOutdated(state) ? [] : membersAwaitedToConfirmCopy({ state, env });
    if (members.length > 0) waitingCodes.push(waiting('start', 'copied', { members }));
    else if (lacksVoucher(state) && awaitsHellos(state))
      waitingCodes.push(waiting('start', 'restored', {}));
    else waitingCodes.push(waitingForStart(state, currentMembers({ state, env })));
  }
  if (state.register.doubt !== undefined && !isIsolated(state))
    waitingCodes.push(waiting('start', 'suspended', {}));
  waitingCodes.push(...waitingForRegister(state, env));
  if (!isSetOutdated(state))
    waitingCodes.push(
      ...waitingForGuardians({ state, env }),
      ...waitingForAnnouncements(state, env),
    );
  for (const { to: member, counter, record } of estateOf(state).outbox) {
    const { pool, prefix } = record.body;
    const isConnected = state.peers.get(member)?.connected === true;
    const args = { member, pool, prefix, counter, isConnected };
    const pluralMessage = `grants to ${member} are not acknowledged`;
    waitingCodes.push({ ...waiting('acknowledgement', 'grant', args), many: pluralMessage });
  }
  waitingCodes.push(...waitingForHandovers(state));
  for (const pool of state.pools.values())
    waitingCodes.push(...fragmentationWaitingCodes(state, pool));
  for (const [pool, demand] of state.demands)
    waitingCodes.push(...waitingForSpace(state, env, pool, demand));
  return waitingCodes;
}

/** Whether and for how long this node keeps allocating without a quorum. */
function allocationMode(state: NodeState): Allocation {
  if (state.quarantined) return 'quarantined';
  if (isIsolated(state)) return 'expired';
  if (!isServingAddresses(state)) return 'no-block';
  if (areBlocksConfirmed(state)) return 'continues';
  if (state.offline?.hasOpenedPins) return 'pinned';
  if (isServingOffline(state)) return 'offline';
  return state.offline?.untilMs === 0 ? 'expired' : 'expires';
}

/** Returns the waiting codes for a missing quorum, and for a leave in progress. */
function waitingForRegister(
  state: NodeState,
  env: Pick<Env, 'replica' | 'nowMs'>,
): readonly Waiting[] {
  const all: Waiting[] = [];
  const { members, quorum, reachable } = guardiansOf(state);
  // Report no missing quorum if this node's checkpoint is outdated, because the guardians that it knows may have left
  // long ago. A retired node has no guardians at all.
  const areGuardiansOutdated = isSetOutdated(state) || isRetired(env.replica, state.member);
  if (reachable < quorum && !areGuardiansOutdated) {
    const counts = { quorum, guardians: members.length, reachable };
    const allocationArgs = {
      allocation: allocationMode(state),
      limitMs: state.tuning.forgetRestMs / 2,
    };
    const unconfirmedGuardians = members.filter((member) => awaitsOperator(state, member));
    if (unconfirmedGuardians.length > 0)
      all.push(waiting('quorum', 'unconfirmed', { members: unconfirmedGuardians }));
    else all.push(waiting('quorum', 'unreachable', { ...counts, ...allocationArgs }));
  }
  for (const recovery of state.recoveries.values()) {
    if (recovery.kind === 'forget') all.push(waitingToForget(state, recovery));
  }
  for (const { owner: member, kind, asked: guardian } of state.forwardedRequests.values()) {
    if (kind !== 'forget') continue;
    const args = guardian === undefined ? { member } : { member, guardian };
    all.push(waiting('forget', 'forwarded', args));
  }
  if (state.isLeaving && !state.hasLeft) all.push(waitingToLeave(state, env));
  return all;
}

/** A connected member's announcement is overdue after this time. It normally arrives within seconds. Milliseconds. */
const announcementTimeoutMs = 30_000;

/**
 * Reports connected members whose announcement has not arrived, which suggests that only short messages do. Example: a
 * tunnel silently drops large packets.
 */
function waitingForAnnouncements(
  { peers }: NodeState,
  { replica, nowMs }: Pick<Env, 'replica' | 'nowMs'>,
): readonly Waiting[] {
  const isUnannounced = ([member, { connected, metAtMs = nowMs }]: [MemberId, Peer]): boolean =>
    connected && !replica.members.has(member) && nowMs - metAtMs >= announcementTimeoutMs;
  const unannounced = [...peers].filter(isUnannounced).map(([member]) => member);
  if (unannounced.length === 0) return [];
  return [waiting('words', 'no-announcement', { members: unannounced })];
}

/**
 * Reports an estate that is too fragmented. Each requested address needs its own block, which splits the prefix around
 * it.
 */
function fragmentationWaitingCodes(state: NodeState, pool: Pool): readonly Waiting[] {
  const estate = estateOf(state);
  if (!isTooFragmented(estate, pool)) return [];
  return [waiting('pieces', 'fragmented', { pool: pool.name, fragments: estate.holdings.length })];
}

/** Reports the members that this node must reach to get guardians. */
function waitingForGuardians(node: NodeContext): readonly Waiting[] {
  const missing = missingGuardians(node);
  if (missing.length === 0) return [];
  return [waiting('guardians', 'unreachable', { members: missing })];
}

/** Returns the waiting code that says what a running `forget` waits for. */
function waitingToForget(
  state: NodeState,
  { owner: member, proposing, lastRead, hearing, waitsSinceMs }: ReadOnly<RecoveryCase>,
): Waiting {
  const { set } = proposing.proposer;
  const [quorum, guardians] = [quorumOf(set), set.members.length];
  const reachable = set.members.filter((each) => isReachable(state, each.member)).length;
  if (reachable < quorum)
    return waiting('forget', 'no-quorum', { member, quorum, guardians, reachable });
  const ownGuardians = guardiansOf(state);
  const isSealed = lastRead?.cell.value.sealed === true;
  if (isSealed && ownGuardians.reachable < ownGuardians.quorum) {
    const counts = {
      quorum: ownGuardians.quorum,
      guardians: ownGuardians.members.length,
      reachable: ownGuardians.reachable,
    };
    return waiting('forget', 'no-own-quorum', { member, ...counts });
  }
  const seenBy = guardiansInContact({ hearing });
  const waitMs = silentHeartbeats * state.tuning.heartbeatMs;
  if (seenBy.length > 0 && !isSealed)
    return waiting('forget', 'still-running', { member, seenBy, waitMs });
  return waiting('forget', waitsSinceMs === undefined ? 'voting' : 'contact-unknown', { member });
}

function waitingForSpace(
  state: NodeState,
  env: Pick<Env, 'replica' | 'nowMs'>,
  name: string,
  demand: ReadOnly<PoolDemand>,
): readonly Waiting[] {
  const pool = state.pools.get(name);
  // Report no shortage before this start has booted. Until then the node requests no space, and uses the blocks that it
  // found at startup.
  if (pool === undefined || state.isLeaving || !state.booted) return [];
  if (isOutsideZone(state, name)) return [];
  const closedRangeWait = waitingForClosedRange(state, pool);
  if (closedRangeWait) return [closedRangeWait];
  const free = countFreeAddresses(state, pool);
  const searches = [...state.searches.values()].filter((each) => each.pool === name);
  const latestSearch = searches.sort((a, b) => a.requestedAtMs - b.requestedAtMs).at(-1);
  const isAddWaiting = state.wanted.has(name) || latestSearch !== undefined;
  const view = env.replica.view;
  const namedRangeWait = waitingForNamedRange(state, env, pool);
  const fullRangeWait = isAddWaiting ? undefined : waitingInFullRange(state, pool);
  if (fullRangeWait && !namedRangeWait) return [fullRangeWait];
  const isLowOnAddresses = isAddWaiting || hasFewFreeAddresses(state, pool);
  const hasShortage =
    capacityOf(pool).blocks > 0 &&
    (isOnDemandPool(state, name) || isDraining(state)
      ? isContainerBlocked(state, latestSearch)
      : isLowOnAddresses);
  // Report nothing while enough addresses are free. An empty reserve alone is harmless, and normal in a small pool.
  if (!hasShortage && !namedRangeWait && !foundNoFreeRange(state, view, pool)) return [];
  if ([...state.alarms.values()].some(({ code }) => code === 'storage'))
    return [waiting('space', 'storage', { pool: name, free })];
  if (!hasOwnQuorum(state)) return [waiting('space', 'no-quorum', { pool: name, free })];
  if (namedRangeWait) return [namedRangeWait];
  if (state.fences.get(name)?.state === 'open')
    return [waiting('space', 'migration', { pool: name, free })];
  return explainMissingSpace(state, env, pool, demand, latestSearch);
}

/** Explains a shortage on a node that could open a block, if it had one. */
function explainMissingSpace(
  state: NodeState,
  env: Pick<Env, 'replica' | 'nowMs'>,
  pool: Pool,
  demand: ReadOnly<PoolDemand>,
  latestSearch: ReadOnly<AddressSearch> | undefined,
): readonly Waiting[] {
  const { name } = pool;
  const { round } = demand;
  const view = env.replica.view;
  const free = countFreeAddresses(state, pool);
  const hasConnectedPeer = [...state.peers.values()].some((peer) => peer.connected);
  const owners = view.shares(name);
  const ownsAll = owners.size === 1 && owners.has(state.member);
  const hasNoDonor = latestSearch?.shortage?.kind === 'stranded' || (ownsAll && free === 0);
  const pinsWaitingCode = hasNoDonor && waitingForPins(state, env, pool);
  if (pinsWaitingCode) return [pinsWaitingCode];
  if (
    latestSearch?.shortage !== undefined &&
    (hasConnectedPeer || latestSearch.shortage.kind !== 'unreachable')
  )
    return [shortageWaitingCode(state, pool, latestSearch, latestSearch.shortage, env)];
  // A node that is opening another block of its own pool lacks no space.
  if (ownsAll && free > 0 && isOpeningBlock(state, name)) return [];
  const isUsedUp = ownsAll && free === 0;
  const holdDownWaitingCode =
    isUsedUp && waitingForHoldDown(state, pool, latestSearch?.excluded ?? [], env.nowMs, env);
  if (holdDownWaitingCode) return [holdDownWaitingCode];
  if (foundNoFreeRange(state, view, pool))
    return [
      waitingForPins(state, env, pool) ??
        waitingForHoldDown(state, pool, [], env.nowMs, env) ??
        waitingForFreeRange(state, pool),
    ];
  const donorState = hasConnectedPeer ? 'reachable' : 'unreachable';
  return [
    waiting('space', 'requesting', {
      ...shortageArgs(state, pool),
      donors: ownsAll ? 'none' : donorState,
      ...(round?.asked === undefined ? {} : { asking: round.asked }),
      ...(isTradedOut(estateOf(state)) ? { partnerLimit: mostTraded } : {}),
      answers: donorRefusals(demand, latestSearch),
    }),
  ];
}

/** True for a small pool that this node shares with others: having few free addresses of it, or none, is normal. */
function isOnDemandPool({ small, onDemand, peers }: NodeState, pool: string): boolean {
  return small.has(pool) === true && onDemand.has(pool) === true && peers.size > 0;
}

/** True if a container waits, and not just for the moment that a block takes to arrive. */
function isContainerBlocked(
  state: NodeState,
  search: ReadOnly<AddressSearch> | undefined,
): boolean {
  if (search === undefined) return false;
  const { shortage, hasSilent, slow } = search;
  return (
    shortage !== undefined ||
    hasSilent ||
    slow.size > 0 ||
    !hasOwnQuorum(state) ||
    state.retryAtMs !== undefined
  );
}

/** Returns the reasons why donors granted nothing, in the last round of requests or after they had offered a block. */
function donorRefusals(
  { answers }: ReadOnly<PoolDemand>,
  search: ReadOnly<AddressSearch> | undefined,
) {
  const refused = [...(search?.slow ?? [])].map(([member, detail]) => ({ member, detail }));
  const others = [...answers].filter(([member]) => !search?.slow.has(member));
  return [
    ...refused,
    ...others.map(([member, { left, message: detail }]) =>
      left === undefined ? { member, detail } : { member, detail, freeBlocks: left },
    ),
  ];
}

function shortageArgs(state: NodeState, pool: Pool) {
  const ranges = pool.range === undefined ? {} : { hasRanges: true };
  return { pool: pool.name, free: countFreeAddresses(state, pool), ...ranges };
}

/** Returns the waiting code for a pool without spare blocks, if forgotten members pin some of it. */
function waitingForPins(
  state: NodeState,
  env: Pick<Env, 'replica'>,
  pool: Pool,
): Waiting | undefined {
  if (freeOf(state, pool.name).reserve > 0) return undefined;
  const [first] = departedPins(env).filter(({ blocks }) =>
    blocks.some((block) => block.pool === pool.name),
  );
  if (first === undefined) return undefined;
  const blocks = first.blocks.filter((block) => block.pool === pool.name).length;
  return waiting('space', 'pinned', {
    ...shortageArgs(state, pool),
    pinnedBy: first.member,
    blocks,
  });
}

/** Returns the waiting code for a hold-down, if this node has addresses outside `excluded` in hold-down. */
function waitingForHoldDown(
  state: NodeState,
  pool: Pool,
  excluded: ReadOnly<AddressSearch>['excluded'],
  nowMs: number,
  env: Pick<Env, 'replica'>,
): Waiting | undefined {
  const area = usableBlocks(bookPool(pool), excluded.map(prefixOf));
  const leftMs = holdDownLeftMs(state, pool.name, nowMs, area);
  if (leftMs === undefined) return undefined;
  const args = { ...shortageArgs(state, pool), isRestricted: excluded.length > 0 };
  const extendedField = isHoldDownExtended(state, pool.name, area) ? { isExtended: true } : {};
  const formerOwner = formerOwnersOfHoldDowns(state, env, pool.name)[0];
  return waiting('space', 'hold-down', {
    ...args,
    ...extendedField,
    ...(formerOwner && { heldFor: formerOwner }),
    minutes: Math.ceil(leftMs / 60_000),
  });
}

/** The waiting code for the shortage that the last survey of owners found. */
function shortageWaitingCode(
  state: NodeState,
  pool: Pool,
  { excluded }: ReadOnly<AddressSearch>,
  { kind, members, stranded, held, cooling, cooldownMs = 0, atMs }: Shortage,
  env: Pick<Env, 'replica' | 'nowMs'>,
): Waiting {
  const { nowMs } = env;
  const args = { ...shortageArgs(state, pool), isRestricted: excluded.length > 0 };
  if (kind === 'full') return waiting('space', 'full', args);
  if (kind === 'unreachable') return waiting('space', 'owners-unreachable', { ...args, members });
  if (kind === 'stranded') {
    // Report this node's hold-down only if no other node has free addresses, since the container could start there.
    const ownHoldDownCode =
      stranded > 0 ? undefined : waitingForHoldDown(state, pool, excluded, nowMs, env);
    if (ownHoldDownCode) return ownHoldDownCode;
    if (keepsRanges(state, pool) && !args.isRestricted) return waitingForFreeRange(state, pool);
    return waiting('space', 'stranded', { ...args, members, stranded, held });
  }
  const seconds = Math.max(0, Math.ceil((atMs + cooldownMs - nowMs) / 1000));
  return waiting('space', 'cooldown', { ...args, members, cooling, seconds });
}

/** All alarms that stand, with the number of addresses that are in use at this moment. */
export function alarmsOf(state: NodeState): readonly Alarm[] {
  const activeAlarms = [...state.alarms.values()].map((each) => withInUseAddressCount(state, each));
  return isHelloOverdue(state) ? [...activeAlarms, alarm('clone', 'no-hello', {})] : activeAlarms;
}

/** Free addresses in committed blocks and blocks in reserve, of one pool. */
export function freeOf(state: NodeState, name: string): { committed: number; reserve: number } {
  const pool = state.pools.get(name);
  if (pool === undefined) return { committed: 0, reserve: 0 };
  const { holdings } = estateOf(state);
  const reserve = reserveBlocks(holdings, name, pool.blockLength);
  const committed = isOutsideZone(state, name) ? 0 : countFreeAddresses(state, pool);
  return { committed: Math.min(committed, Number.MAX_SAFE_INTEGER), reserve };
}

/** The most addresses that one waiting code about hold-downs lists. */
const maxListedAddresses = 16;

/**
 * Returns the holdings that are due for a hold-down probe. Returns none without a quorum, because an unanswered probe
 * may then mean that this node is cut off.
 */
export function holdingsToProbe(state: NodeState, nowMs: number): readonly Holding[] {
  return hasOwnQuorum(state) ? overdueHoldDowns(state, nowMs) : [];
}

/** Returns the waiting codes that explain extended hold-downs, one for each pool and cause. */
export function waitingForHoldDowns(state: NodeState): readonly Waiting[] {
  const { holdDownExtensions, pools } = state;
  if (holdDownExtensions.size === 0) return [];
  return [...pools.keys()].flatMap((pool) => {
    const all = [...holdDownExtensions].flatMap(([key, each]) =>
      key.startsWith(`${pool} `) ? [each] : [],
    );
    const liveAddresses = [
      ...new Set(all.flatMap((each) => ('addresses' in each ? each.addresses : []))),
    ];
    const liveAddressArgs = {
      pool,
      addresses: liveAddresses.slice(0, maxListedAddresses),
      count: liveAddresses.length,
    };
    const detail = all.find((each) => each.cause === 'probe-failed')?.detail;
    const isInContact = all.some(({ cause }) => cause === 'contact');
    return [
      ...(isInContact ? [waiting('hold-down', 'contact', { pool })] : []),
      ...(liveAddresses.length === 0 ? [] : [waiting('hold-down', 'answers', liveAddressArgs)]),
      ...(detail === undefined ? [] : [waiting('hold-down', 'probe-failed', { pool, detail })]),
    ];
  });
}
