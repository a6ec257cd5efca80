/** Implements the option `replaces`: removes the host's former peer, and gets its ranges. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { announcesRanges, Succession, wantOfPrefixes } from '@hedgerow/core/internal/ranges';
import { rangePools } from '../member/runtime/poolKinds.ts';
import { nameOrId } from '../support/text.ts';
import { removePeers } from './departures.ts';
import { type Peer, type WaitOptions, waitFor } from './peer.ts';

/**
 * Replaces the peer with the id `former`, unless an earlier start has done so. Returns the ranges that it had last, which
 * this peer has too unless they were freed. Codes: `bad-option`, `cannot-remove`, `taken`, `not-ready`, `unconfirmed`.
 */
export async function replacePeer(
  peer: Peer,
  former: string,
  wait: WaitOptions,
): Promise<Result<readonly string[]>> {
  const { agent, ranges } = peer;
  const { members, pins } = ranges.node.env.replica;
  const succession = new Succession(ranges, former);
  // A checkpoint eventually retires the former peer, while the option may stay in the configuration.
  const isSettled = former === agent.member || succession.isDone || !members.has(former);
  if (!ranges.isNew && isSettled) return ok([]);
  const formerCheck = checkFormer(peer, former, succession);
  if (!formerCheck.ok) return formerCheck;
  for (;;) {
    const stopped = await checkStopped(peer, former);
    if (!stopped.ok) return stopped;
    const step = await waitFor(peer, wait, () => succession.advance());
    if (!step.ok)
      return step.error.code === 'not-ready' ? (refuseOverdue(peer, succession) ?? step) : step;
    if (step.value === 'done') break;
    const removed =
      step.value === 'remove'
        ? await removeFormer(peer, former, wait)
        : await removePeers(peer, [former], { now: true, signal: wait.signal });
    if (!removed.ok) return removed;
  }
  await waitUntilNoGuardian(peer, former, wait);
  return ok(pins.of(former)?.blocks.map(({ prefix }) => prefix) ?? []);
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

/** Refuses before the removal if `former` is no peer, or has a range that this peer could not get. */
function checkFormer(
  { agent, ranges }: Peer,
  former: string,
  succession: Succession,
): Result<unknown> {
  const { env, options } = ranges.node;
  const { members, pins, registers } = env.replica;
  if (former === agent.member || !members.has(former)) {
    const namesakes = agent
      .members()
      .filter(({ member, name, isGone }) => name === former && member !== agent.member && !isGone);
    const advice =
      namesakes.length > 0
        ? `The peer with that name has the id ${namesakes.map(({ member }) => member).join(' or ')}.`
        : 'Find the id with peers() on a running peer.';
    return refuse(
      'bad-option',
      `\`replaces\` is "${former}", which is no other peer's id. ${advice}`,
    );
  }
  if (announcesRanges(env.replica, former))
    return refuse(
      'bad-option',
      `\`replaces\` names ${labelOf(ranges, former)}, which is a host for containers. Only a peer of openRanges can be replaced.`,
    );
  if (registers.isGone(former) && pins.of(former) === undefined)
    return refuse(
      'bad-option',
      `\`replaces\` names ${labelOf(ranges, former)}, which was removed and keeps no ranges. Name the peer that this host ran last, or omit the option.`,
    );
  const cidrs = succession.missing.map(({ prefix }) => prefix);
  return wantOfPrefixes(rangePools(ranges.node), options.zone ?? '', cidrs);
}

/** A removed peer that still runs counts too. One that has no connection to this peer is protected by its guardians. */
async function checkStopped({ agent, ranges }: Peer, former: string): Promise<Result<void>> {
  if ((await agent.askNode(former)) === undefined) return ok(undefined);
  return refuse(
    'cannot-remove',
    `\`replaces\` names ${labelOf(ranges, former)}, which is running. Name the peer that this host ran before it lost its state, or omit the option.`,
  );
}

/** The option confirms that the former peer's state is lost, so it allows force, but against no other peer. */
async function removeFormer(peer: Peer, former: string, wait: WaitOptions): Promise<Result<void>> {
  // A new peer is at first connected only to the one that admitted it.
  const connected = await waitFor(peer, wait, () => {
    const plan = peer.agent.planRemoval({ lost: [former] });
    if (!plan.ok) return plan;
    const forced = plan.value.steps.find(
      ({ action, members }) => action === 'force-forget' && members.includes(former),
    );
    const { registers } = peer.ranges.node.env.replica;
    const needsOthers = forced?.members.some((each) => each !== former && !registers.isGone(each));
    return needsOthers ? undefined : ok(undefined);
  });
  if (!connected.ok) return connected;
  const remove = async (): Promise<Result<void>> => {
    const removed = await removePeers(peer, [former], { force: true, signal: wait.signal });
    if (removed.ok) return removed;
    const stopped = await checkStopped(peer, former);
    return stopped.ok ? removed : stopped;
  };
  const first = await remove();
  // A new peer knows no start of the former one, so after a slow read it takes the last start for a later one. The
  // option still confirms the loss, and the second order knows that start.
  const report = peer.agent.aboutForget(former);
  return !first.ok && report.ok && report.value.hasRestarted ? remove() : first;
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
    `${labelOf(ranges, heir)} keeps ${block?.prefix} for this host, but has not handed it over. It must run, and be newer than Hedgerow 0.7.0. Start or upgrade it, and repeat the call.`,
  );
}

function labelOf({ node }: Peer['ranges'], member: string): string {
  return nameOrId({ member, name: node.env.replica.members.get(member)?.name ?? '' });
}
