/** Implements the option `replaces`: removes the host's former peer, and gets its ranges. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { announcesRanges, Succession } from '@hedgerow/core/internal/ranges';
import { nameOrId } from '../support/text.ts';
import { removePeers } from './departures.ts';
import { findFormer, rememberFormer } from './formerPeer.ts';
import { type Peer, type WaitOptions, waitFor } from './peer.ts';

/**
 * Replaces the peer with this id or name, unless an earlier start has done so. Returns the ranges that it had last, which this
 * peer has too unless they were freed. Codes: `bad-option`, `ambiguous`, `cannot-remove`, `taken`, `not-ready`, `unconfirmed`.
 */
export async function replacePeer(
  peer: Peer,
  replaces: string,
  wait: WaitOptions,
): Promise<Result<readonly string[]>> {
  const { agent, ranges } = peer;
  const { members, pins } = ranges.node.env.replica;
  const found = findFormer(peer, replaces);
  if (!found.ok) return found;
  const former = found.value;
  // A checkpoint eventually retires the former peer, while the option may stay in the configuration.
  if (former === undefined || former === agent.member || !(members.has(former) || pins.of(former)))
    return ranges.isNew ? refuseUnknown(replaces) : ok([]);
  const succession = new Succession(ranges, former);
  if (!ranges.isNew && succession.isDone) return ok([]);
  const formerCheck = checkFormer(peer, former, succession);
  if (!formerCheck.ok) return formerCheck;
  for (;;) {
    const stopped = await checkStopped(peer, former);
    if (!stopped.ok) return stopped;
    const step = await waitFor(peer, wait, () => {
      const suspended = suspendForLostNames(peer, former, succession);
      return suspended.ok ? succession.advance() : suspended;
    });
    if (!step.ok)
      return step.error.code === 'not-ready' ? (refuseOverdue(peer, succession) ?? step) : step;
    const remembered = rememberFormer(peer, replaces, former);
    if (!remembered.ok) return remembered;
    if (step.value === 'done') break;
    const removed =
      step.value === 'remove'
        ? await removeFormer(peer, former, replaces === former, wait)
        : await endPins(peer, former, step.value === 'end-known-pins', wait);
    if (!removed.ok) return removed;
  }
  await waitUntilNoGuardian(peer, former, wait);
  return ok(pins.of(former)?.blocks.map(({ prefix }) => prefix) ?? []);
}

/** The names in the former peer's ranges were lost with its state, so this peer chooses no address. Call it before it gets a range. */
function suspendForLostNames(
  { ranges }: Peer,
  former: string,
  succession: Succession,
): Result<void> {
  const { registers, pins } = ranges.node.env.replica;
  if (ranges.allocations.isSuspended || !registers.isGone(former)) return ok(undefined);
  const mayHaveNames = succession.isInDoubt || Boolean(pins.of(former)?.blocks.length);
  return mayHaveNames ? ranges.allocations.suspend() : ok(undefined);
}

/** Ends the former peer's pins. With `onlyKnown`, the rest of its space stays in hold-down. */
function endPins(
  peer: Peer,
  former: string,
  onlyKnown: boolean,
  wait: WaitOptions,
): Promise<Result<void>> {
  if (!onlyKnown) return removePeers(peer, [former], { now: true, signal: wait.signal });
  const { shell, env } = peer.ranges.node;
  shell.dispatch({ type: 'endKnownPins', former });
  return waitFor(peer, wait, () =>
    env.replica.pins.haveEnded(former) ? ok(undefined) : undefined,
  );
}

/** Gives the connected peers time to replace the former peer as a guardian. Until then, another outage can cost them their quorum. */
async function waitUntilNoGuardian(peer: Peer, former: string, wait: WaitOptions): Promise<void> {
  const isGuardian = (): boolean =>
    peer.agent
      .members()
      .some(
        ({ connected, isGone, guardians }) =>
          connected && !isGone && guardians?.members.includes(former),
      );
  await waitFor(peer, wait, () => (isGuardian() ? undefined : ok(undefined)));
}

function refuseUnknown(replaces: string): Result<never> {
  return refuse(
    'bad-option',
    `\`replaces\` is "${replaces}", which is no other peer's name or id. Find the peer with peers() on a running one.`,
  );
}

/** Refuses before the removal if `former` is no peer that can be replaced. */
function checkFormer({ ranges }: Peer, former: string, succession: Succession): Result<void> {
  const { env } = ranges.node;
  const { pins, registers } = env.replica;
  if (announcesRanges(env.replica, former))
    return refuse(
      'bad-option',
      `\`replaces\` names ${labelOf(ranges, former)}, which is a host for containers. Only a peer of openRanges can be replaced.`,
    );
  if (registers.isGone(former) && pins.of(former) === undefined && !succession.isInDoubt)
    return refuse(
      'bad-option',
      `\`replaces\` names ${labelOf(ranges, former)}, which was removed and keeps no ranges. Name the peer that this host ran last, or omit the option.`,
    );
  return ok(undefined);
}

/** A removed peer that still runs counts too. One that has no connection to this peer is protected by its guardians. */
async function checkStopped({ agent, ranges }: Peer, former: string): Promise<Result<void>> {
  if ((await agent.askNode(former)) === undefined) return ok(undefined);
  return refuse(
    'cannot-remove',
    `\`replaces\` names ${labelOf(ranges, former)}, which is running. Name the peer that this host ran before it lost its state, or omit the option.`,
  );
}

/**
 * An id confirms that the former peer's state is lost, so it allows force, but against no other peer. A name allows none,
 * because two machines can have one by accident.
 */
async function removeFormer(
  peer: Peer,
  former: string,
  force: boolean,
  wait: WaitOptions,
): Promise<Result<void>> {
  // A new peer is at first connected only to the one that admitted it.
  const connected = await waitFor(peer, wait, () => {
    const plan = peer.agent.planRemoval({ lost: [former] });
    if (!plan.ok) return plan;
    const forced = plan.value.steps.find(
      ({ action, members }) => action === 'force-forget' && members.includes(former),
    );
    const { registers } = peer.ranges.node.env.replica;
    const needsOthers = forced?.members.some((each) => each !== former && !registers.isGone(each));
    if (needsOthers) return undefined;
    return forced && !force ? refuseForceByName(peer, former) : ok(undefined);
  });
  if (!connected.ok) return connected;
  const remove = async (): Promise<Result<void>> => {
    const removed = await removePeers(peer, [former], { force, signal: wait.signal });
    if (removed.ok) return removed;
    const stopped = await checkStopped(peer, former);
    if (!stopped.ok) return stopped;
    return !force && removed.error.code === 'not-ready' ? refuseForceByName(peer, former) : removed;
  };
  const first = await remove();
  // A new peer knows no start of the former one, so after a slow read it takes the last start for a later one. The
  // option still confirms the loss, and the second order knows that start.
  const report = peer.agent.aboutForget(former);
  return !first.ok && report.ok && report.value.hasRestarted ? remove() : first;
}

function refuseForceByName({ ranges }: Peer, former: string): Result<never> {
  return refuse(
    'cannot-remove',
    `The removal of ${labelOf(ranges, former)} has no quorum and needs force, which a name does not allow. If this host ran that peer, open the same \`stateDir\`, which has joined, with \`replaces: '${former}'\`.`,
  );
}

/** Names the member that has a range in hold-down, and does not grant it. */
function refuseOverdue(
  { agent, ranges }: Peer,
  { missing: [block] }: Succession,
): Result<never> | undefined {
  const { view, registers } = ranges.node.env.replica;
  const heir = block && view.lookup(block.pool, block.prefix)?.owner;
  if (heir === undefined || heir === agent.member || registers.isGone(heir)) return undefined;
  return refuse(
    'not-ready',
    `${labelOf(ranges, heir)} keeps ${block?.prefix} for this host, but has not handed it over. Start it, and repeat the call.`,
  );
}

function labelOf({ node }: Peer['ranges'], member: string): string {
  return nameOrId({ member, name: node.env.replica.members.get(member)?.name ?? '' });
}
