// A cluster survives the loss of its first node, or of a database, by the commands that the command line advises.

import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Condition, warningText } from '@hedgerow/core/internal/diagnostics';
import { afterEach, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { callCni } from '../support/cni.ts';
import { shortTimerFlags } from '../support/hostCluster.ts';
import { requires } from '../support/requires.ts';
import { isSoak } from '../support/sample.ts';
import {
  createHome,
  createNode,
  hedgerow,
  hedgerowIpam,
  networkConfig,
  type TestNode,
} from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

async function twoNodes() {
  const home = createHome(cleanup);
  const key = join(home, 'authority.key');
  const [alder, birch] = [
    await createNode(cleanup, home, 'alder'),
    await createNode(cleanup, home, 'birch'),
  ];
  const token = await alder.init('default=10.77.0.0/24,block=28', `--authority-key=${key}`);
  const first = alder.start(...shortTimerFlags);
  await first.untilReady();
  expect(await noticesOf(alder)).toBe('');
  await birch.join(token);
  const second = birch.start(...shortTimerFlags);
  await second.untilReady();
  /** Runs the promotion that a message advises. */
  const follow = async (node: TestNode, advice: string): Promise<void> => {
    const words = /"hedgerow (token create --role operator [^"]+)"/.exec(advice)?.[1] ?? advice;
    await node.json(...words.replace(/FILE$/, key).split(' '));
  };
  return { home, key, token, alder, birch, first, second, follow };
}

async function noticesOf(node: TestNode): Promise<string> {
  const { notices = [] } = await node.ask<{ notices?: Condition[] }>('/v1/status');
  return notices.map(warningText).join('\n');
}

describe.skipIf(requires({ binaries: [hedgerow, hedgerowIpam] }))('a cluster of two', () => {
  if (isSoak())
    it('warns of its single operator and single authority key until it has two operators and three keys', async () => {
      const { home, key, alder, birch, follow } = await twoNodes();
      const warned = await until('birch warns', async () => (await noticesOf(birch)) || false);
      expect(warned).toMatch(/^alder is the only operator.*\n.*only one authority key/);
      expect((await birch.cli('status')).stdout).not.toMatch(/warning|operator/);
      expect((await birch.cli('member', 'ls')).stderr).toContain('alder is the only operator');
      expect((await birch.cli('authority', 'ls')).stderr).toContain('only one authority key');
      const doctor = await birch.cli('doctor', '--bin-dir', home, '--conf-dir', home);
      expect(doctor.stdout).not.toMatch(/only operator|only one authority key/);
      await follow(birch, warned);
      const create = (file: string) =>
        birch.json<{ key: string }>('authority', 'create', join(home, file));
      const spares = [await create('second.key'), await create('third.key')];
      const { authorities } = await birch.json<{ authorities: { key: string }[] }>(
        'authority',
        'ls',
      );
      const keys = [...authorities, ...spares].map((each) => each.key);
      await birch.json('authority', 'set', ...keys, '--authority-key', key);
      await until('alder has no warning', async () => (await noticesOf(alder)) === '');
      expect((await alder.cli('leave')).stderr).not.toContain('the only host');
    });

  if (isSoak())
    it('warns when its only operator leaves, and afterwards', async () => {
      const { alder, birch } = await twoNodes();
      const left = await alder.cli('leave');
      expect(left.code).toBe(0);
      expect(left.stderr).toContain('alder is the only host that may admit hosts and forget hosts');
      await until('birch warns', async () =>
        (await noticesOf(birch)).startsWith('no operator is left'),
      );
    });

  if (isSoak())
    it('refuses to create tokens while its only operator is dead, until the survivor is promoted', async () => {
      const { home, key, birch, first, follow } = await twoNodes();
      await first.kill();
      expect((await birch.cli('token', 'create')).stderr).toMatch(/--authority-key.*--for/);
      const refused = await birch.cli('token', 'create', '--authority-key', key);
      expect(refused).toMatchObject({ code: 1, stdout: '' });
      await follow(birch, refused.stderr);
      const { token } = await birch.json<{ token: string }>('token', 'create');
      await (await createNode(cleanup, home, 'cedar')).join(token);
      expect(await birch.json('member', 'ls')).toHaveLength(3);
    });

  it('lets a node with a damaged database rejoin once its containers have stopped', async () => {
    const { token, key, alder, birch, second } = await twoNodes();
    const { stateDir, runDir } = birch.place;
    const { member } = await second.status();
    const call = {
      plugin: hedgerowIpam,
      containerId: 'web',
      config: networkConfig(runDir),
      netns: '/proc/self/ns/net',
    };
    expect((await callCni({ ...call, verb: 'ADD' })).ok).toBe(true);
    await second.stop();
    writeFileSync(join(stateDir, 'hedgerow.db'), '');
    for (const words of [['agent'], ['join', '--if-needed', token]]) {
      expect((await birch.cli(...words)).stderr).toMatch(/is damaged.*hedgerow rejoin TOKEN/);
    }
    const early = await birch.cli('rejoin', token);
    expect(early).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/still use addresses.*web/),
    });
    expect((await callCni({ ...call, verb: 'DEL' })).ok).toBe(true);
    const back = await birch.cli('rejoin', token, '--wait=50s');
    expect(back.stderr).toContain(`hedgerow forget ${member}`);
    expect(readdirSync(join(stateDir, `damaged-${member}`)).sort()).toEqual([
      'hedgerow.db',
      'hedgerow.db-wal',
      'key',
    ]);
    const again = birch.start(...shortTimerFlags);
    // The old member counts as the third one, so the new one gets no guardians and no space until it is gone.
    await until('status advises a force-forget', async () =>
      /hedgerow forget .*--unsafe/.test((await alder.cli('status', '--verbose')).stdout),
    );
    const words = ['forget', member, '--unsafe', '--yes', '--authority-key', key];
    await until('the old member is forgotten', async () => (await alder.cli(...words)).code === 0);
    await again.untilReady();
    expect((await again.status()).member).not.toBe(member);
  });
});
