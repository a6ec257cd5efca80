// Removes a replica that stopped without closing its connections. A suspended process stands in for the power cut.

import { spawn } from 'node:child_process';
import { type IpamOptions, must, openIpam } from '@hedgerow/node-agent';
import { afterEach, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

const program = `
  import { must, openIpam } from '${new URL('../../packages/node-agent/src/index.ts', import.meta.url)}';
  const ipam = must(await openIpam(JSON.parse(process.argv[1])));
  must(await ipam.allocate('laptop'));
`;

it('replaces a replica that still seems connected, under the same name', {
  timeout: 400_000,
}, async () => {
  const home = createHome(cleanup);
  const optionsOf = (name: string, more: Partial<IpamOptions>): IpamOptions => ({
    stateDir: `${home}/${name}`,
    name,
    listen: ['/ip4/127.0.0.1/tcp/0'],
    tuning: { heartbeatMs: 3_000 },
    ...more,
  });
  async function open(name: string, more: Partial<IpamOptions>) {
    const ipam = must(await openIpam(optionsOf(name, more)));
    cleanup.add(name, ipam.close);
    return ipam;
  }
  const a = await open('a', { create: true, pools: ['vpn=10.218.0.0/24'] });
  const join = must(await a.invite());
  const b = await open('b', { join });
  const options = JSON.stringify(optionsOf('c', { join }));
  const child = spawn(process.execPath, ['-C', 'hedgerow-source', '-e', program, options], {
    stdio: 'inherit',
  });
  cleanup.add('the first c', () => void child.kill('SIGKILL'));
  const laptop = await until('c has allocated', async () => must(await a.lookup('laptop'))[0]);

  child.kill('SIGSTOP');
  must(await b.remove('c'));
  const c = await open('c', { join, stateDir: `${home}/new` });
  expect(must(await c.lookup('laptop'))).toEqual([laptop]);
  must(await b.remove('c'));
  expect(b.agent.status().sharedNames?.voters.toSorted()).toEqual([a.id, b.id].sort());
});
