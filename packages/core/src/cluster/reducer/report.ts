/** What a node tells about itself: its phase, what it waits for and why. Reads the state, changes nothing. */
import type { MemberId } from '../../crypto/types.ts';
import { type Holding, isTradedOut, mostTraded, reserveBlocks } from '../../estate/index.ts';
import type { Pool } from '../../pool/types.ts';
import { quorumOf } from '../../register/index.ts';
import { freeCommitted, isServing } from '../blocks/index.ts';
import type { Alarm, Env, Phase, Waiting } from '../contract/index.ts';
import { heldHere } from '../fences/index.ts';
import { isReachable, type Knowledge } from '../members/index.ts';
import { heardReason, hearers } from '../recovery/index.ts';
import { guardiansOf, isConfirmed, missingGuardians } from '../register/index.ts';
import type { BlockPhase, Demand, Peer, ReadOnly, RecoveryCase } from '../state/index.ts';
import { estateOf, mayOpen, type NodeState, watermarksOf, withLiveCount } from '../state/index.ts';
import { isCrumbled } from '../supply/index.ts';
import { isPassedOver, maxNamed, startReason, whoseKey } from './starting.ts';

/** Where the node stands. */
export function phaseOf(state: NodeState, knownMembers: number): Phase {
  if (state.quarantined && !servesOn(state)) return 'quarantined';
  if (state.isLeaving) return 'leaving';
  if (!state.booted || ![...state.blocks.values()].some(isOurs)) return 'joining';
  const isAlone = ![...state.peers.values()].some((peer) => peer.connected);
  return isAlone && knownMembers > 1 ? 'isolated' : 'ready';
}

/** True in a quarantine that is about the run directory alone, once a block is open that it still has, or has anew. */
function servesOn(state: NodeState): boolean {
  if (!mayOpen(state) || state.isLeaving) return false;
  return [...state.blocks.values()].some(({ phase }) => phase === 'open');
}

/** A block that was found and is not judged yet, or is closed, serves nobody. */
function isOurs({ phase }: { readonly phase: BlockPhase }): boolean {
  return phase !== 'found' && phase !== 'closed' && phase !== 'lost';
}

/** True while every block that takes new addresses is known to be this node's: its start is confirmed, or none does. */
export function areBlocksConfirmed(state: NodeState): boolean {
  return (state.booted && state.register.doubt === undefined) || !isServing(state);
}

/**
 * What the node may be said to own. Nothing until this start has its register confirmed: after a long stop, or on a
 * disk that was restored, what the disk says may belong to others by now.
 */
export function shownHoldings(state: NodeState, nowMs: number): readonly Holding[] {
  return state.booted || isConfirmed(state, nowMs) ? estateOf(state).holdings : [];
}

/** Everything the node waits for, each with its reason. `env`: the set that it has. */
export function waitingOf(
  state: NodeState,
  env: Pick<Env, 'replica' | 'nowMs'>,
): readonly Waiting[] {
  const waiting: Waiting[] = [];
  if (state.retryAtMs !== undefined) {
    waiting.push({ code: 'storage', message: 'for the database to accept a write' });
  } else if (!state.booted && !state.isInDoubt && !estateOf(state).sealed) {
    waiting.push({ code: 'start', message: startReason(state) });
  }
  if (state.register.doubt !== undefined) {
    const why = 'this agent stood still for long, and others may have forgotten it';
    const message = `for a word of others that its blocks are still its own: ${why}; containers get no new addresses until then. Where all others are off for good, and no copy of this node runs, start the agent once with \`alone\``;
    waiting.push({ code: 'start', message });
  }
  waiting.push(...waitingForRegister(state), ...waitingForGuardians({ state, env }));
  waiting.push(...waitingForWords(state, env));
  for (const { to, counter, record } of estateOf(state).outbox) {
    const { pool, prefix } = record.body;
    const isUp = state.peers.get(to)?.connected === true;
    const why = isUp ? 'its acknowledgement' : 'it to come back';
    const about = `to ${to}: for ${why}`;
    const message = `grant ${counter} of ${prefix} ${about}`;
    waiting.push({ code: 'acknowledgement', pool, message, many: `grants ${about}` });
  }
  for (const pool of state.pools.values()) waiting.push(...waitingForPieces(state, pool));
  for (const [pool, demand] of state.demands)
    waiting.push(...waitingForSpace({ state, env }, pool, demand));
  return waiting;
}

/** For how long containers get addresses where nobody can tell this node what it owns. */
function servesText(state: NodeState): string {
  if (!isServing(state)) return 'no block is open here, so containers get no addresses, and ';
  if (areBlocksConfirmed(state))
    return 'addresses in blocks that are open are given out as ever, but ';
  return 'addresses in blocks that are open are given out until this node has not known for half of the rest (`--rest`) whose they are, and ';
}

/** What a missing quorum prevents right now, and what leaving waits for. */
function waitingForRegister(state: NodeState): readonly Waiting[] {
  const waiting: Waiting[] = [];
  const { members, quorum, reachable } = guardiansOf(state);
  if (reachable < quorum) {
    const serves = state.quarantined ? '' : servesText(state);
    const message = `for ${quorum} of the ${members.length} guardians of this node's register, ${reachable} are reachable: ${serves}no block can be opened, given or taken until then`;
    waiting.push({ code: 'quorum', message });
  }
  for (const recovery of state.recoveries.values()) {
    if (recovery.kind === 'forget')
      waiting.push({
        code: 'forget',
        member: recovery.owner,
        message: forgetReason(state, recovery),
      });
  }
  for (const { owner, kind, asked } of state.errands.values()) {
    if (kind !== 'forget') continue;
    const message = `to forget ${owner}: for ${asked ?? 'a guardian of its register'}, who keeps its register and is asked to do it`;
    waiting.push({ code: 'forget', member: owner, message });
  }
  if (!state.isLeaving || state.hasLeft) return waiting;
  if (heldHere(state) > 0) {
    const message = `for ${heldHere(state)} addresses of the old allocator to be released on this node; \`hedgerow migration status\` lists them`;
    return [...waiting, { code: 'leaving', message }];
  }
  const { holdings } = estateOf(state);
  const inUse = holdings.filter(({ use }) => use === 'committed').length;
  const resting = holdings.filter(({ use }) => use === 'resting').length;
  const canGive = [...state.peers.values()].some((peer) => peer.connected && !peer.isLeaving);
  const message =
    inUse > 0
      ? `for the containers in ${inUse} of its blocks to end, and these to close; \`addr ls\` names them`
      : resting > 0
        ? `for the rest of ${resting} of its blocks to end, which were those of a forgotten member`
        : canGive
          ? 'for others to take what is left, and to find other guardians for what is kept here'
          : 'for a member that stays to be in reach, and to take what is left; to end the whole cluster, stop its last agents';
  waiting.push({ code: 'leaving', message });
  return waiting;
}

/** What a member says of itself comes within seconds, also by others. Milliseconds. */
const silentAfterMs = 30_000;

/** Members that are connected and of which nothing but short messages arrives. Example: a tunnel that drops long packets, and says nothing. */
function waitingForWords(
  { peers }: NodeState,
  { replica, nowMs }: Pick<Env, 'replica' | 'nowMs'>,
): readonly Waiting[] {
  const isMute = ([member, { connected, metAtMs = nowMs }]: [MemberId, Peer]): boolean =>
    connected && !replica.members.has(member) && nowMs - metAtMs >= silentAfterMs;
  const mute = [...peers].filter(isMute).map(([member]) => member);
  if (mute.length === 0) return [];
  const message = `for what ${mute.slice(0, maxNamed).join(', ')} should have said of ${mute.length === 1 ? 'itself' : 'themselves'} long ago: connected, but only short messages seem to arrive. Packets may be too large for the path: lower the MTU of the interface, or have the router clamp the MSS. Or they have greeted another machine with this node's key, as when its disk was copied: then stop whichever of the two is the copy`;
  return [{ code: 'words', message }];
}

/** Requested addresses have blocks of their own, which break up all around them. */
function waitingForPieces(state: NodeState, pool: Pool): readonly Waiting[] {
  const estate = estateOf(state);
  if (!isCrumbled(estate, pool)) return [];
  const message = `for fewer pieces: this node's space is in ${estate.holdings.length}, because containers requested addresses that lie far apart. Until some of these containers have ended it opens no more blocks for requested addresses; choose such addresses near each other`;
  return [{ code: 'pieces', pool: pool.name, message }];
}

/** Whom this node must reach before it may take space. */
function waitingForGuardians(known: Knowledge): readonly Waiting[] {
  const missing = missingGuardians(known);
  if (missing.length === 0) return [];
  const more = missing.length > maxNamed ? ` and ${missing.length - maxNamed} more` : '';
  const names = `${missing.slice(0, maxNamed).join(', ')}${more}`;
  const message = `for guardians of this node's register: in a cluster of three or more at least two others must keep it, and this node has no connection to ${names}. Until it has, it can take no more space, whoever has some: agents must reach each other, not only one of them. Who is off for good, as a machine that was installed anew, must be forgotten`;
  return [{ code: 'guardians', message }];
}

/** Whose agreement a `forget` waits for. */
function forgetReason(
  state: NodeState,
  { owner, proposing, lastRead, hearing, waitsSinceMs }: ReadOnly<RecoveryCase>,
): string {
  const { set } = proposing.proposer;
  const [needed, count] = [quorumOf(set), set.members.length];
  const reachable = set.members.filter(({ member }) => isReachable(state, member)).length;
  const what = `to forget ${owner}: for`;
  if (reachable < needed) {
    return `${what} ${needed} of the ${count} guardians of its register, ${reachable} are reachable from here; on the other side of a partition somebody may be able to; if the others are off for good too, forget all of them at once with \`unsafe\``;
  }
  const own = guardiansOf(state);
  const isEnded = lastRead?.cell.value.sealed === true;
  if (isEnded && own.reachable < own.quorum) {
    return `${what} ${own.quorum} of the ${own.members.length} guardians of this node's own register, ${own.reachable} are reachable: it is forgotten, and this node takes what it owned once they are`;
  }
  const isHeard = hearers({ hearing }).length > 0;
  if (isHeard && !isEnded) return `to forget ${owner}: ${heardReason({ owner, hearing })}`;
  if (waitsSinceMs !== undefined)
    return `${what} its guardians to say whether they hear it, which one that was connected a moment ago cannot know yet`;
  return `${what} its guardians to answer`;
}

function waitingForSpace(
  { state, env }: Knowledge,
  name: string,
  demand: ReadOnly<Demand>,
): readonly Waiting[] {
  const pool = state.pools.get(name);
  // A start asks nobody for space, and blocks that it found serve meanwhile.
  if (pool === undefined || state.isLeaving || !state.booted) return [];
  const { round, answers } = demand;
  const free = freeCommitted(state, pool);
  const isShort = state.wanted.has(name) || free < watermarksOf(state, pool).lowFree;
  // Only a reserve is missing: that a small pool has none for everybody harms nobody.
  if (!isShort) return [];
  const need = free === 0 ? 'no free address here' : 'little left here';
  if ([...state.alarms.values()].some(({ code }) => code === 'storage')) {
    const why =
      "this node's database refuses writes, so it can open no block: make room on its disk, or mend it";
    return [{ code: 'space', pool: name, message: `${need}; ${why}` }];
  }
  if (state.fences.get(name)?.state === 'open') {
    const why =
      'the pool is being migrated, and addresses that the old allocator may use are fenced: run `hedgerow migration status`';
    return [{ code: 'space', pool: name, message: `${need}; ${why}` }];
  }
  const words = [...answers].map(([member, { left, message }]) =>
    left === undefined ? `${member}: ${message}` : `${member} has ${left} blocks free: ${message}`,
  );
  const asked = round?.asked === undefined ? '' : `; asking ${round.asked}`;
  const connected = [...state.peers.values()].some((peer) => peer.connected);
  const owners = env.replica.view.shares(name);
  const ownsAll = owners.size === 1 && owners.has(state.member);
  const alone = connected ? '' : '; no other member is reachable';
  const nobody = ownsAll
    ? '; this node owns the whole pool, so nobody has more: addresses come back when containers end, and `hedgerow pool add` adds others'
    : alone;
  const bound = isTradedOut(estateOf(state))
    ? `; this node has dealt with ${mostTraded} members, as many as its register is meant for, and asks no other: let it leave, and join again`
    : '';
  const message = `${need}${asked}${nobody}${bound}${words.length > 0 ? `; ${words.join('; ')}` : ''}`;
  return [{ code: 'space', pool: name, message }];
}

/** All alarms that stand, with the number of addresses that are in use at this moment. */
export function alarmsOf(state: NodeState): readonly Alarm[] {
  const raised = [...state.alarms.values()].map((alarm) => withLiveCount(state, alarm));
  if (!isPassedOver(state)) return raised;
  const message = `a member is connected and does not greet this start. ${whoseKey}`;
  return [...raised, { code: 'clone', message }];
}

/** Free addresses in committed blocks and blocks in reserve, of one pool. */
export function freeOf(state: NodeState, name: string): { committed: number; reserve: number } {
  const pool = state.pools.get(name);
  if (pool === undefined) return { committed: 0, reserve: 0 };
  const { holdings } = estateOf(state);
  const reserve = reserveBlocks(holdings, name, pool.blockLength);
  return { committed: freeCommitted(state, pool), reserve };
}
