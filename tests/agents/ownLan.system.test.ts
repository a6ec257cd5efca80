// The library keeps the addresses of its own host's LAN out of ranges, and its host's address out of allocations.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterEach, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
import { createHome } from '../support/testNode.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

const setUpHost = `
  ip link set lo up
  ip link add eth0 up type veth peer name far0
  ip link set far0 up
  ip address add 10.131.40.3/24 dev eth0
  ip route add default via 10.131.40.1
  ip link add pods0 up type bridge
  ip address add 10.131.41.1/24 dev pods0
  exec "$@"`;

it.skipIf(requires({ root: true, netns: true }))(
  "openRanges refuses a pool that contains the host's LAN, and openIpam skips the host's address",
  async () => {
    const program = [`${import.meta.dirname}/ownLan.fixture.ts`, createHome(cleanup)];
    const node = [process.execPath, '--conditions=hedgerow-source', ...program];
    const shell = ['sh', '-ec', setUpHost, 'sh', ...node];
    const { stdout } = await promisify(execFile)('unshare', ['--net', ...shell]);
    expect(JSON.parse(stdout)).toEqual({
      founding: expect.stringContaining('",exclude=10.131.40.0/24"'),
      lifting: expect.stringContaining("on this host's eth0"),
      widening: expect.stringContaining('instead of widening'),
      adding: expect.stringContaining('",exclude+=10.131.40.0/24"'),
      addresses: ['10.131.40.2', '10.131.40.4', '10.131.40.3'],
    });
  },
);
