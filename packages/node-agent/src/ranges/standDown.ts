/** Ends a first start that was refused, so that the other peers do not depend on a host that may never return. */
import { setTimeout as sleep } from 'node:timers/promises';
import { checkActiveMember, type Peer } from './peer.ts';

/** The longest wait for the other peers, and the pause between two checks. Milliseconds. */
const [standDownTimeoutMs, pollIntervalMs] = [10_000, 50];

/** Keeps voting until the connected members have replaced this peer as a guardian, or the time is up. */
export async function standDown(peer: Peer): Promise<void> {
  const { agent, ranges } = peer;
  const deadline = performance.now() + standDownTimeoutMs;
  const others = () =>
    agent
      .members()
      .filter(({ member, connected, isGone }) => connected && !isGone && member !== agent.member);
  const isGuardian = (): boolean =>
    others().some(({ guardians }) => guardians?.members.includes(agent.member));
  // A change of guardians that is under way may still add this peer, so one check is not enough.
  let clearChecks = 0;
  while (clearChecks < 2 && performance.now() < deadline && checkActiveMember(peer).ok) {
    ranges.node.shell.dispatch({ type: 'standDown' });
    await Promise.all(others().map(({ member }) => agent.askNode(member)));
    await sleep(pollIntervalMs);
    clearChecks = isGuardian() ? 0 : clearChecks + 1;
  }
}
