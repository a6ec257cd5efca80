// A partition of five agents, each on a host of its own, with an operator on both sides who forgets the same member.

import { join } from 'node:path';
import { refusal } from '@hedgerow/core/internal/diagnostics';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import {
  createHostCluster,
  cutOff,
  type HostNode,
  heal,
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
  binaries: ['ip', 'nft', hedgerow, hedgerowIpam],
});

describe.skipIf(blocked)('a running member that both sides of a partition try to forget', () => {
  const cleanup = createCleanup();
  let members: readonly HostNode[];
  let majority: readonly HostNode[];
  let minority: HostNode;
  let victim: HostNode;
  let blocks: readonly string[];

  beforeAll(async () => {
    ({ members } = await createHostCluster(cleanup, 5, ['--hold-down', '20s']));
    [minority, victim] = members.slice(3) as [HostNode, HostNode];
    majority = members.slice(0, 3);
    await untilGuardedByAllOthers(members);
    await untilMapsAgree(members);
    addressOf(await victim.node.cni('ADD', 'before'));
    blocks = await committed(victim);
  });
  afterAll(() => cleanup.run());

  async function committed({ agent }: HostNode): Promise<readonly string[]> {
    const { pools } = await agent.status();
    const holdings = pools.flatMap((pool) => pool.holdings);
    return holdings.filter(({ use }) => use === 'committed').map(({ prefix }) => prefix);
  }
  const hears = async ({ agent }: HostNode, other: HostNode): Promise<boolean> => {
    const { peers } = await agent.status();
    return peers.some(({ member, connected }) => member === other.id && connected);
  };
  const forget = ({ node }: HostNode, ...words: readonly string[]) =>
    node.cli('forget', victim.name, '--yes', ...words);

  test('is not forgotten by a node that is connected to it', async () => {
    await cutOff(minority, ...majority);
    await cutOff(victim, ...majority);
    await until('the sides do not hear each other', async () => {
      const heard = await Promise.all(majority.map((each) => hears(each, victim)));
      return !heard.includes(true) && !(await hears(victim, majority[0] as HostNode));
    });
    expect(await forget(minority)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(
        refusal('connected', 'forget', { member: victim.name }).error.message,
      ),
    });
  });

  test('is forgotten only by the side with a quorum of its guardians, and the other side says why it waits', async () => {
    await cutOff(victim, ...majority, minority);
    await until('nobody hears it', async () => !(await hears(minority, victim)));
    const [heir, others] = [majority[0] as HostNode, majority.slice(1)];
    const key = join(heir.node.place.stateDir, 'authority.key');
    const [sealed, stuck] = await Promise.all(
      [heir, minority].map((each) => forget(each, '--timeout', '15s', '--authority-key', key)),
    );
    // Two of the heir's own guardians are on the other side, so it accepts the space only once they are back.
    expect([sealed?.code, stuck?.code]).toEqual([1, 1]);
    const forgetting = async ({ agent }: HostNode) =>
      (await agent.status()).waiting.find(({ code }) => code === 'forget');
    expect(await forgetting(heir)).toMatchObject({ cause: 'no-own-quorum' });
    expect(await forgetting(minority)).toMatchObject({
      cause: 'no-quorum',
      args: { quorum: 3, guardians: 4, reachable: 1 },
    });
    await until('its side counts it out', async () => {
      const all = await Promise.all(others.map(({ agent }) => agent.status()));
      return all.every(({ peers }) => peers.every(({ member }) => member !== victim.id));
    });
    const { waiting, peers } = await minority.agent.status();
    expect(waiting.map(({ code }) => code)).toEqual(expect.arrayContaining(['quorum', 'forget']));
    expect(peers.map(({ member }) => member)).toContain(victim.id);
    // The victim does not know, and keeps allocating from its blocks, which are in hold-down at the heir.
    addressOf(await victim.node.cni('ADD', 'meanwhile'));
  });

  test('quarantines itself after the partition heals, and all ownership views agree', async () => {
    await heal(minority);
    await heal(victim);
    const { alarms } = await until(
      'the victim hears of it, and counts what lives there',
      async () => {
        const status = await victim.agent.status();
        const isCounted = status.alarms.some(({ args }) => args['inUse'] === 2);
        return status.state === 'quarantined' && isCounted && status;
      },
    );
    expect(alarms).toMatchObject([{ code: 'forgotten' }]);
    await minority.agent.untilReady();
    await until('the heir has what it won', async () => {
      const map = await untilMapsAgree(members);
      return blocks.every((block) => ownersOf(map, block).join() === majority[0]?.id);
    });
    await untilNoOverlaps(members);
    const add = await victim.node.cni('ADD', 'after', { waitMs: 100 });
    expect(add.answer).toMatchObject({
      code: 11,
      details: expect.stringContaining('this host was forgotten'),
    });
  });

  test('has its blocks in hold-down while it is reachable, and reusable after it stops', async () => {
    const heir = majority[0] as HostNode;
    const resting = async (): Promise<boolean> => {
      const { pools } = await heir.agent.status();
      return pools[0]?.holdings.some(({ use }) => use === 'resting') === true;
    };
    const { gone } = await until('the heir hears the victim', async () => {
      const { peers } = await heir.agent.status();
      return peers.find(({ member, connected }) => member === victim.id && connected);
    });
    expect(gone).toBe(true);
    expect(await resting()).toBe(true);
    await victim.agent.stop();
    await until('the rest is over', async () => !(await resting()));
    await until('it is out of the list', async () => {
      const status = await heir.agent.status();
      return status.peers.length === 3 && status.waiting.length === 0;
    });
  });
});
