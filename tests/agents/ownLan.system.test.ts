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
  ip route add 10.131.99.0/24 via 10.131.40.200
  ip address add fd00:40::1:3/64 dev eth0 nodad
  ip route add default via fd00:40::1
  ip link add pods0 up type bridge
  ip address add 10.131.41.1/24 dev pods0
  exec "$@"`;

it.skipIf(requires({ root: true, netns: true }))(
  "openRanges refuses a pool that contains the host's LAN or routers, and openIpam skips the host's address",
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
      editing: expect.stringContaining('instead of widening'),
      editedPools: ['10.131.32.0/20'],
      routerOnly: expect.stringMatching(/10\.131\.40\.1\/32.*Use a pool with other addresses/),
      staticRouter: expect.stringContaining('",exclude=10.131.40.200/32"'),
      ipv6Router: expect.stringContaining('",exclude=fd00:40::1/128"'),
      slicing: expect.stringContaining('",exclude=10.131.40.3/32,exclude=10.131.40.1/32"'),
      sliceRanges: ['10.131.40.4/30'],
      addresses: ['10.131.40.2', '10.131.40.4', '10.131.40.3'],
    });
  },
);
