// Five agents on separate hosts are each other's guardians, through crashes, restores, clones and leaves.

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import {
  copyState,
  createHostCluster,
  type HostCluster,
  type HostNode,
  overlappingPieces,
  ownersOf,
  type Piece,
  untilMapsAgree,
  untilNoOverlaps,
} from '../support/hostCluster.ts';
import { requires } from '../support/requires.ts';
import { hedgerow, hedgerowIpam } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import {
  epochOf,
  mapFromPrefixes,
  ownedPrefixes,
  prefixesWithUse,
  staleHoldings,
} from './registers.ts';

const blocked = requires({
  root: true,
  netns: true,
  binaries: ['ip', hedgerow, hedgerowIpam],
});

describe.skipIf(blocked)("five agents that are each other's guardians", () => {
  const cleanup = createCleanup();
  let cluster: HostCluster;
  let living: readonly HostNode[];
  let snapshot: string;
  /** The new owners of the dead member's reserve, after the reclaim. */
  let reclaimed: readonly Piece[];
  let containers = 0;

  beforeAll(async () => {
    cluster = await createHostCluster(cleanup, 5);
    living = cluster.members;
  });
  afterAll(() => cleanup.run());

  const at = (index: number): HostNode => cluster.members[index] as HostNode;
  const add = async ({ node }: HostNode): Promise<string> =>
    addressOf(await node.cni('ADD', `c${containers++}`));

  /** Waits until every running member has this many guardians, all of them running. */
  async function untilGuarded(count: number, quorum: number): Promise<void> {
    const ids = living.map(({ id }) => id);
    await until(`all have ${count} guardians`, async () => {
      const all = await Promise.all(living.map(({ agent }) => agent.status()));
      return all.every(({ guardians: { members, quorum: needed, reachable } }) => {
        const isFull = members.length === count && needed === quorum && reachable === count;
        return isFull && members.every((member) => ids.includes(member));
      });
    });
  }
  /** Nothing is owned twice, and all maps say the same. */
  async function expectAgreement(): Promise<void> {
    await untilMapsAgree(living);
    await untilNoOverlaps(living);
  }

  test('each is guarded by the four others', async () => {
    await untilGuarded(4, 3);
    // While only four nodes were known, each was a guardian of its own.
    await until('nobody guards itself', async () => {
      const own = living.map(async ({ id, agent }) =>
        (await agent.status()).guardians.members.includes(id),
      );
      return !(await Promise.all(own)).includes(true);
    });
    await untilGuarded(4, 3);
    await expectAgreement();
  });

  test('an agent that was stopped cleanly becomes ready again after a restart', async () => {
    const node = at(4);
    await node.agent.stop();
    snapshot = join(cluster.home, 'snapshot');
    await copyState(node.node.place.stateDir, snapshot);
    await node.start();
    await node.agent.untilReady();
    await expectAgreement();
  });

  test('an agent that was killed becomes ready again with its open blocks', async () => {
    const node = at(1);
    const before = await ownedPrefixes(node, 'committed');
    const address = await add(node);
    await node.agent.kill();
    await node.start();
    await node.agent.untilReady();
    expect(await ownedPrefixes(node, 'committed')).toEqual(expect.arrayContaining([...before]));
    expect(await add(node)).not.toBe(address);
    await expectAgreement();
  });

  test('the cluster recovers without an operator after all agents are killed at once', async () => {
    const before = await Promise.all(living.map((each) => ownedPrefixes(each, 'committed')));
    await Promise.all(living.map(({ agent }) => agent.kill()));
    await Promise.all(living.map((each) => each.start()));
    await Promise.all(living.map(({ agent }) => agent.untilReady()));
    for (const [index, each] of living.entries()) {
      const blocks = before[index] as readonly string[];
      expect(await ownedPrefixes(each, 'committed')).toEqual(expect.arrayContaining([...blocks]));
    }
    await untilGuarded(4, 3);
    await expectAgreement();
  });

  test('a clone is quarantined while the original is reachable, and both raise an alarm', async () => {
    const original = at(3);
    const clone = await cluster.addHost();
    await copyState(original.node.place.stateDir, clone.node.place.stateDir);
    await clone.start();
    const { alarms } = await until('the original hears of it', async () => {
      const found = await original.agent.status();
      return found.alarms.length > 0 && found;
    });
    expect(alarms).toMatchObject([{ code: 'clone' }]);
    const status = await until('the clone says what it is', async () => {
      const found = await clone.agent.status();
      return found.alarms.some(({ cause }) => cause === 'disowned') && found;
    });
    expect(status.state).toBe('quarantined');
    expect((await clone.node.cni('ADD', 'on-the-clone', { waitMs: 0 })).ok).toBe(false);
    await clone.agent.kill();
    expect(await add(original)).toBeTruthy();
    await expectAgreement();
  });

  test("a dead member's reserve is reclaimed, but it keeps its open blocks", async () => {
    const dead = at(4);
    const status = await dead.agent.status();
    const [committed, reserve] = [
      prefixesWithUse(status, 'committed'),
      prefixesWithUse(status, 'reserve'),
    ];
    expect([committed.length > 0, reserve.length > 0]).toEqual([true, true]);
    await dead.agent.kill();
    living = living.filter((each) => each !== dead);
    await until('its reserve belongs to others', async () => {
      const map = await at(0).agent.map();
      return reserve.every((prefix) => !ownersOf(map, prefix).includes(dead.id));
    });
    const map = await untilMapsAgree(living);
    for (const prefix of committed) expect(ownersOf(map, prefix)).toEqual([dead.id]);
    reclaimed = reserve.flatMap((prefix) => overlappingPieces(map, prefix));
    await expectAgreement();
  });

  test('a member that is restored from a disk snapshot owns only what its guardians have recorded', async () => {
    const back = at(4);
    // Not the one that leaves below: its blocks must be empty then.
    const writers = living.filter((each) => each !== at(2));
    const epochs = await Promise.all(writers.map(epochOf));
    rmSync(back.node.place.stateDir, { recursive: true });
    await copyState(snapshot, back.node.place.stateDir);
    await back.start();
    const status = await back.agent.untilReady();
    living = [...living, back];
    expect(status.alarms).toMatchObject([{ code: 'abstains' }]);
    expect(staleHoldings(status, reclaimed)).toEqual([]);
    await expectAgreement();
    // Its copies of the others' registers were rolled back too, so they begin new epochs, at their next writes at the latest.
    await until('its part as a guardian has begun anew', async () => {
      for (const each of writers) await add(each);
      const now = await Promise.all(writers.map(epochOf));
      return epochs.every((epoch, index) => epoch < (now[index] as number));
    });
    await untilGuarded(4, 3);
  });

  test("forget passes a dead member's open blocks to the heir, which allocates none of them during the hold-down", async () => {
    const [heir, dead] = [at(0), at(4)];
    const rest = await ownedPrefixes(dead, 'committed');
    await dead.agent.kill();
    living = living.filter((each) => each !== dead);
    await until('the heir has seen it go', async () => {
      const { peers } = await heir.agent.status();
      return peers.some(({ member, connected }) => member === dead.id && !connected);
    });
    // On a busy machine, the hold-down can end before the command does.
    const [forgotten] = await Promise.all([
      heir.node.cli('forget', dead.name, '--yes'),
      expect.poll(() => ownedPrefixes(heir, 'resting')).toEqual(rest),
    ]);
    expect(forgotten).toMatchObject({ code: 0, stdout: expect.stringContaining('is forgotten') });
    const early = new Set<string>();
    for (;;) {
      const address = await add(heir);
      if ((await ownedPrefixes(heir, 'resting')).length === 0) break;
      early.add(address);
      await sleep(100);
    }
    const block = rest[0] as string;
    for (const address of early)
      expect(ownersOf(mapFromPrefixes(rest), `${address}/32`)).toEqual([]);
    expect(await heirs(block)).toEqual([heir.id]);
    await untilGuarded(4, 3);
    await until('the others count it out and wait for nothing', async () => {
      const { peers, waiting } = await at(1).agent.status();
      return waiting.length === 0 && !peers.some(({ name }) => name === dead.name);
    });
    await expectAgreement();
  });

  async function heirs(prefix: string): Promise<readonly string[]> {
    return ownersOf(await at(1).agent.map(), prefix);
  }

  test('leave hands over all space while others allocate, and the remaining members keep their guardians', async () => {
    const leaver = at(2);
    living = living.filter((each) => each !== leaver);
    const writing = living.map(async (each) => {
      for (let count = 0; count < 20; count++) await add(each);
    });
    const [left] = await Promise.all([leaver.node.cli('leave'), ...writing]);
    expect(left).toMatchObject({ code: 0 });
    expect(await leaver.agent.ended).toBe(0);
    await untilGuarded(3, 2);
    const map = await untilMapsAgree(living);
    expect(ownersOf(map, '10.220.0.0/20')).not.toContain(leaver.id);
    await expectAgreement();
  });
});
