// A donor publishes the take-back of a grant before it writes its register. A census for the recipient can come in between.
import { assert, expect, it } from 'vitest';
import { fakeSigner } from '../../crypto/index.ts';
import { signGiveUp } from '../../entries/index.ts';
import { checkGuardedRegisters } from '../recovery/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { founder, network, pool } from '../reducer/testEntries.ts';
import { sliceOf } from '../state/index.ts';
import { queueIntent } from '../writes/index.ts';
import { hasSpaceNeedingCensus } from './conditions.ts';

/** The founder has granted a block to `e`, which died before it accepted and is now forgotten. */
function withPendingGrant() {
  const cluster = new TestCluster([...'abcde'], { heartbeatMs: 5_000 });
  const donor = cluster.node(founder);
  const inCounter = cluster.node('e').estate.in[founder] ?? 0;
  const request = { type: 'request', pool: pool.name, length: 26, needed: true } as const;
  cluster.down('e');
  cluster.apply(founder, { type: 'message', from: 'e', message: { ...request, inCounter } });
  const prefix = donor.estate.outbox[0]?.record.body.prefix;
  assert(prefix);
  cluster.advance(60_000);
  cluster.apply(founder, { type: 'forget', member: 'e', now: true });
  const { view } = donor.replica;
  const shown = () => view.lookup(pool.name, prefix);
  const until = (isDone: () => boolean): void => {
    for (let steps = 0; steps < 1_000 && !isDone(); steps += 1) cluster.advance(100);
    expect([isDone(), donor.estate.outbox.length]).toEqual([true, 1]);
  };
  const isTakenBack = () => view.kindOf(shown()?.record ?? '') === 'take-back';
  const isHeld = () => donor.estate.holdings.some(({ record }) => record === shown()?.record);
  const census = (): void => {
    const orders = [signGiveUp(network, fakeSigner(founder), { member: 'e', heir: 'b' })];
    const message = { type: 'census', owners: ['e'], stuck: [], orders } as const;
    cluster.apply(founder, { type: 'message', from: 'b', message });
    expect(donor.estate).toMatchObject({ shut: ['e'], outbox: [] });
  };
  return { cluster, donor, shown, until, isTakenBack, isHeld, census };
}

it('a donor completes a published take-back, and so holds the space again, before a census makes it bar the recipient', () => {
  const { donor, until, isTakenBack, isHeld, census } = withPendingGrant();
  until(isTakenBack);
  // A restart loses what the donor has read of the recipient's register.
  sliceOf(donor.turn().state, 'recovery').endedRegisters.clear();
  census();
  expect(isHeld()).toBe(true);
});

it("a donor does not complete a take-back that the recipient's register contradicts", () => {
  const { donor, until, isTakenBack, isHeld, census } = withPendingGrant();
  until(isTakenBack);
  const ended = { in: { [founder]: donor.estate.out.e ?? 0 }, certificate: Uint8Array.of(1) };
  sliceOf(donor.turn().state, 'recovery').endedRegisters.set('e', ended);
  census();
  expect(isHeld()).toBe(false);
});

it('a donor publishes no take-back while it is barring the recipient', () => {
  const { cluster, donor, shown, until } = withPendingGrant();
  until(() => shown()?.owner === 'e');
  cluster.clock.nowMs += 10_000;
  const turn = donor.turn();
  queueIntent(turn, { kind: 'change', change: { kind: 'shut', member: 'e' } });
  checkGuardedRegisters(turn);
  expect(turn.state.queue.map(({ kind }) => kind)).toEqual(['change']);
});

it('no node advises a census for a published grant while its donor can take it back', () => {
  const { cluster, shown, until } = withPendingGrant();
  until(() => shown()?.owner === 'e');
  for (const member of [founder, ...'bcd'])
    expect(hasSpaceNeedingCensus(cluster.node(member).turn(), 'e')).toBe(false);
});
