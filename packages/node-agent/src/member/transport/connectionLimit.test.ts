// A node among more members than it may be connected to, and one that runs for long.
import { afterEach, describe, expect, it, vi } from 'vitest';
import { bytes, closeAll, connect, type Peer, resend, startPeer, until } from './testPeers.ts';

afterEach(async () => {
  vi.useRealTimers();
  await closeAll();
});

const some = (count: number, first: number): Promise<Peer[]> =>
  Promise.all(Array.from({ length: count }, (_, at) => startPeer(first + at)));
const placesAmong = (all: readonly Peer[]) => (member: string) =>
  all.find((each) => each.member === member)?.transport.addresses();

describe('a node at its connection limit', () => {
  it('reaches further members, as in a census, by closing idle on-demand connections', async () => {
    const others = await some(6, 2);
    const limits = { maxOnDemand: 2, idleMs: 3_600_000 };
    const heir = await startPeer(1, { lookUpAddresses: placesAmong(others), limits });
    for (const { member, messages } of others) {
      await expect
        .poll(() => {
          heir.transport.send(member, resend(1));
          return messages.length;
        })
        .toBeGreaterThan(0);
    }
    await expect.poll(() => heir.transport.connected().length).toBeLessThanOrEqual(2);
  });

  it('still accepts its chosen peers, and refuses other members', async () => {
    const full = await startPeer(1, { limits: { maxConnections: 2 } });
    const [one, other, late, guardian] = (await some(4, 2)) as [Peer, Peer, Peer, Peer];
    full.transport.setPeers([{ member: guardian.member, dial: [] }]);
    for (const each of [one, other]) await connect(full, each);
    expect((await late.transport.dial(full.transport.addresses())).ok).toBe(false);
    await connect(full, guardian);
    expect(full.transport.connected()).toEqual([one.member, other.member, guardian.member]);
  });
});

// libp2p dropped a peer from its store after six hours, even a connected one, and then did not tell gossip when it disconnected.
it('gossip stops going to a peer that disconnects after more than six hours', async () => {
  const [stays, ends] = (await some(2, 1)) as [Peer, Peer];
  await connect(stays, ends);
  let count = 0;
  const reached = (): string | undefined => {
    stays.transport.gossip(bytes(`news ${count++}`));
    return stays.log.findLast((line) => line.includes('gossiped'));
  };
  await expect.poll(reached, { interval: 500 }).toMatch(/to 1 peers/);
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 7 * 3_600_000, shouldAdvanceTime: true });
  await ends.transport.stop();
  await until(() => stays.transport.connected().length === 0);
  await expect.poll(reached, { interval: 500 }).toMatch(/to 0 peers/);
});
