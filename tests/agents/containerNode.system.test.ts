// A node that is itself a container restarts as in kind: with a new machine id, an empty /run and the same boot id.
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import { createLan, ip } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { createHome, createNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { wipe } from '../support/wipe.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

describe.skipIf(requires({ root: true, netns: true, binaries: ['ip'] }))('--container-node', () => {
  it('accepts a wiped run directory at a restart, but not while a container still uses one of its addresses', async () => {
    const home = createHome(cleanup);
    const machineId = join(home, 'machine-id');
    const mount = `mount --bind ${machineId} /etc/machine-id && exec "$@"`;
    const node = await createNode(cleanup, home, 'a', ['unshare', '-m', 'sh', '-c', mount, 'sh']);
    const start = () => {
      writeFileSync(machineId, randomBytes(16).toString('hex'));
      return node.start('--container-node', 'on');
    };
    writeFileSync(machineId, '');
    await node.init('default=10.184.7.0/26,block=26');
    let agent = start();
    await agent.untilReady();
    const live = addressOf(await node.cni('ADD', 'pod'));
    const pod = await (await createLan(cleanup)).addHost('pod', live);

    await agent.kill();
    wipe(node.place.runDir);
    agent = start();
    await until('the loss stands', async () =>
      (await agent.status()).alarms.some(({ code }) => code === 'wiped'),
    );
    expect(await node.cni('ADD', 'early', { waitMs: 500 })).toMatchObject({ ok: false });

    await agent.kill();
    await ip(pod, ['address', 'flush', 'dev', 'eth0']);
    agent = start();
    await agent.untilReady();
    expect((await agent.status()).alarms).toEqual([]);
    expect(await node.cni('ADD', 'after')).toMatchObject({ ok: true });
  });
});
