// The backup, restore and recovery in examples/wireguard-controller/README.md, on replicas in this process.

import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { type Ipam, must } from '@hedgerow/node-agent';
import { afterAll, expect, test, vi } from 'vitest';
import { createApi } from '../../examples/wireguard-controller/http.ts';
import { recoveryRoutesOf } from '../../examples/wireguard-controller/recovery.ts';
import { createCleanup } from '../support/cleanup.ts';
import { createSite, untilMembersAre } from '../support/listedReplicas.ts';
import { mustRun } from '../support/run.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { readme } from './controller.ts';

vi.mock('hedgerow', () => import('@hedgerow/node-agent'));

const cleanup = createCleanup();
const home = createHome(cleanup);
afterAll(() => cleanup.run());

/** Runs a script of the README against this replica. */
async function type(ipam: Ipam, script: string): Promise<void> {
  await using server = createApi(recoveryRoutesOf(ipam), 'token').listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const helper = readme.after('use this function:').replace('8080', `${port}`);
  const lines = [`cd ${home}`, 'echo API_TOKEN=token >.env', helper, script];
  await mustRun('sh', ['-ec', lines.join('\n')], { env: { no_proxy: '*' }, timeoutMs: 120_000 });
}

test('the controller recovers a lost majority, and restores a backup with its pools', async () => {
  const { openThree, open, wipe, entries } = await createSite(cleanup);
  const all = await openThree();
  const [a, b, c] = all;
  must(await a.setPool('vpn=10.218.0.0/23'));
  must(
    await a.setPool('vpn=10.218.0.0/23,gateway=10.218.0.9,exclude-=10.218.0.1,exclude+=10.218.0.3'),
  );
  must(await a.allocate('laptop', { value: { owner: 'sales' } }));
  const backup = must(await a.export());
  await type(a, readme.after('Save a backup regularly:'));

  await untilMembersAre(...all);
  await until('all have guardians', () =>
    all.every(({ agent }) => agent.status().guardians.members.length === 3),
  );
  const removal = readme
    .after('Then remove the lost replicas:')
    .replace('ctl-1:4710', b.agent.status().name)
    .replace('ctl-2:4710', c.agent.status().name);
  await Promise.all([b.close(), c.close()]);
  await until('they are unreachable', () =>
    a.agent.status().peers.every((peer) => !peer.connected),
  );
  await type(a, removal);
  expect(await a.allocate('phone')).toMatchObject({ error: { code: 'unverified' } });
  await type(a, readme.after('that the list is complete:'));
  must(await a.allocate('phone'));

  await a.close();
  wipe(0);
  const fresh = await open(0, { replicas: entries.slice(0, 1) });
  await type(fresh, readme.after('Then restore the backup:'));
  expect(must(await fresh.export())).toBe(backup);
  expect(await fresh.allocate('phone')).toMatchObject({ error: { code: 'unverified' } });
});
