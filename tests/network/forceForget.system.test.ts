// Three of five machines, including the founder, are permanently lost, and with them every quorum. A force-forget on any survivor
// recovers the cluster.

import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { overlaps, prefixOf } from '@hedgerow/core/address';
import { refusal } from '@hedgerow/core/internal/diagnostics';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import {
  createHostCluster,
  type HostCluster,
  type HostNode,
  ownersOf,
  untilGuardedByAllOthers,
  untilMapsAgree,
  untilNoOverlaps,
} from '../support/hostCluster.ts';
import { requires } from '../support/requires.ts';
import { hedgerow, hedgerowIpam } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const blocked = requires({
  root: true,
  netns: true,
  binaries: ['ip', hedgerow, hedgerowIpam],
});

const pool = '10.220.0.0/20';
const poolSize = 4096;

function isIn(part: string, prefix: string): boolean {
  return overlaps(prefixOf(part), prefixOf(prefix));
}

describe.skipIf(blocked)('after three of five machines are permanently lost', () => {
  const cleanup = createCleanup();
  let cluster: HostCluster;
  let living: readonly HostNode[];
  let lost: readonly HostNode[];
  /** Blocks that the lost ones had open. */
  let open: readonly string[];
  /** The key of the authority, away from all machines. */
  let key: string;
  let containers = 0;

  beforeAll(async () => {
    cluster = await createHostCluster(cleanup, 5);
    const [first, second, third, ...others] = cluster.members as [HostNode, HostNode, HostNode];
    living = [second, third];
    lost = [first, ...others];
    key = join(cluster.home, 'authority.key');
    renameSync(join(first.node.place.stateDir, 'authority.key'), key);
    await untilGuardedByAllOthers(cluster.members);
    await Promise.all(lost.map(add));
    const blocks = await Promise.all(lost.map((each) => has(each, 'committed')));
    open = blocks.flat();
    await Promise.all(lost.map(({ agent }) => agent.kill()));
    const names = lost.map(({ id }) => id);
    await until('the living have seen them go', async () => {
      const all = await Promise.all(living.map(({ agent }) => agent.status()));
      const peers = all.flatMap((status) => status.peers);
      return !peers.some(({ member, connected }) => connected && names.includes(member));
    });
  });
  afterAll(() => cleanup.run());

  const heir = (): HostNode => living[0] as HostNode;
  const add = async ({ node }: HostNode): Promise<string> =>
    addressOf(await node.cni('ADD', `c${containers++}`));
  const forget = (...words: readonly string[]) =>
    heir().node.cli('forget', ...words, '--unsafe', '--authority-key', key);

  /** Prefixes of one use that a node has by its own register. */
  async function has({ agent }: HostNode, use: string): Promise<readonly string[]> {
    const { pools } = await agent.status();
    const holdings = pools.flatMap((each) => each.holdings);
    return holdings.filter((each) => each.use === use).map(({ prefix }) => prefix);
  }

  test('the survivors report a lost quorum, and an ordinary forget times out', async () => {
    for (const { agent } of living) {
      const { waiting } = await agent.status();
      expect(waiting.map(({ code }) => code)).toContain('quorum');
    }
    const words = ['forget', 'n1', '--yes', '--timeout', '5s'];
    const ordinary = await heir().node.cli(...words, '--authority-key', key);
    expect(ordinary).toMatchObject({ code: 1 });
    const forgetting = (await heir().agent.status()).waiting.find(({ code }) => code === 'forget');
    expect(forgetting).toMatchObject({ cause: 'no-quorum', args: { quorum: 3, guardians: 4 } });
  });

  test('a force-forget is refused without confirmation, an authority key, or the exact list of lost members', async () => {
    const unasked = await forget('n1', 'n4', 'n5');
    expect(unasked).toMatchObject({ code: 2, stderr: expect.stringContaining('--yes') });
    const { node } = heir();
    const all = ['forget', 'n1', 'n4', 'n5', '--unsafe', '--yes'];
    const keyless = await node.cli(...all);
    expect(keyless).toMatchObject({ code: 1, stderr: expect.stringContaining('--authority-key') });
    const ownKey = join(node.place.stateDir, 'key');
    const own = await node.cli(...all, '--authority-key', ownKey);
    expect(own).toMatchObject({ code: 1, stderr: expect.stringContaining('is not an authority') });
    const two = await forget('n1', 'n4', '--yes');
    expect(two).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('unreachable, and every remaining host'),
    });
    const alive = await forget('n3', 'n1', 'n4', 'n5', '--yes');
    expect(alive).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(
        refusal('connected', 'forget', { member: 'n3' }).error.message,
      ),
    });
    for (const { id } of lost) {
      expect(ownersOf(await heir().agent.map(), pool)).toContain(id);
    }
  });

  test('the node that force-forgets all lost members becomes their heir', async () => {
    const said = await forget('n1', 'n4', 'n5', '--yes');
    expect(said).toMatchObject({ code: 0 });
    const shown = ({ name, id }: HostNode): string => `${name} (${id.slice(0, 16)})`;
    const who = lost.map(shown);
    expect(said.stderr).toContain(
      `Force-forget ${who.join(', ')}: you confirm that each is permanently off.`,
    );
    for (const each of who)
      expect(said.stdout).toContain(
        `${each} is forgotten: its addresses now belong to ${shown(heir())}.`,
      );
    // It is no longer known which blocks were open, so all their space goes into hold-down.
    const resting = await has(heir(), 'resting');
    const isResting = (block: string): boolean => resting.some((prefix) => isIn(block, prefix));
    expect(open.filter((block) => !isResting(block))).toEqual([]);
    const map = await untilMapsAgree(living);
    expect(ownersOf(map, pool).toSorted()).toEqual(living.map(({ id }) => id).toSorted());
  });

  test('the survivors can write their registers again, and reuse the lost blocks after the hold-down', async () => {
    await until('each keeps its own register', async () => {
      const all = await Promise.all(living.map(({ agent }) => agent.status()));
      return all.every(({ waiting }) => waiting.length === 0);
    });
    await Promise.all(living.map(add));
    const early: string[] = [];
    await until('the rest is over', async () => {
      const address = await add(heir());
      const rests = (await has(heir(), 'resting')).length > 0;
      if (rests) early.push(address);
      return !rests;
    });
    expect(early.filter((address) => open.some((block) => isIn(`${address}/32`, block)))).toEqual(
      [],
    );
    const map = await untilMapsAgree(living);
    for (const prefix of open) expect(ownersOf(map, prefix)).toEqual([heir().id]);
    const statuses = await Promise.all(living.map(({ agent }) => agent.status()));
    const holdings = statuses.flatMap(({ pools }) => pools.flatMap((each) => each.holdings));
    expect(holdings.reduce((sum, { size }) => sum + size, 0)).toBe(poolSize);
    await untilNoOverlaps(living);
    expect(statuses.flatMap(({ alarms }) => alarms)).toEqual([]);
  });

  test('a force-forgotten member that starts again stops allocating, and raises an alarm', async () => {
    const [back] = lost as [HostNode];
    await back.start();
    const status = await until('it knows', async () => {
      const found = await back.agent.status();
      return found.state === 'quarantined' && found;
    });
    expect(status.alarms.map(({ code }) => code)).toContain('forgotten');
    expect((await back.node.cni('ADD', 'too-late', { waitMs: 0 })).ok).toBe(false);
    await untilNoOverlaps(living);
  });
});
