import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { FakeKernel } from '../testKernel.ts';
import { AgentEnabledForwarding } from './ownForwarding.ts';

const ipForward = '/proc/sys/net/ipv4/ip_forward';
let runDir: string;
let kernel: FakeKernel;
beforeEach(() => {
  runDir = mkdtempSync(join(tmpdir(), 'forwarding-'));
  kernel = new FakeKernel();
  kernel.files.set(ipForward, '0');
  kernel.outputs.set('ip -json link show type bridge', '[{"ifname":"virbr0"}]');
});
afterEach(() => rmSync(runDir, { recursive: true }));

const start = (bootId = 'first') => new AgentEnabledForwarding(runDir, bootId, kernel);

test('the agent treats IP forwarding as its own setting until the next boot, if it was off when the agent started', async () => {
  const own = start();
  kernel.files.set(ipForward, '1');
  expect(await own.claim([4])).toEqual([4]);
  expect(await start().claim([4])).toEqual([4]);
  expect(await start('second').claim([4])).toEqual([]);
});

test.each([
  ['1', []],
  ['0', [4]],
])(
  'the agent waits for Docker to start, and owns forwarding only if it is still off (ip_forward=%s)',
  async (value, families) => {
    const own = start();
    kernel.outputs.set('systemctl', '87 docker.service start waiting');
    expect(await own.claim([4])).toEqual([]);
    kernel.outputs.set('systemctl', '');
    kernel.files.set(ipForward, value);
    expect(await own.claim([4])).toEqual(families);
  },
);

const bridge = {
  mtu: 1500,
  flags: [],
  addr_info: [{ local: '192.168.122.1', prefixlen: 24, scope: 'global' }],
};

test.each<[string, string, () => unknown]>([
  ['nothing else', '0', () => undefined],
  ['a bridge for VMs', '1', () => kernel.links.set('virbr0', bridge)],
  ['a rule of the user', '1', () => kernel.chains.set('filter FORWARD', ['-i wg0 -j ACCEPT'])],
])(
  'on a host with %s, the agent leaves ip_forward at %s when it stops managing it',
  async (_name, value, arrange) => {
    await start().claim([4]);
    kernel.files.set(ipForward, '1');
    arrange();
    await start().release({ network: 'sha256:abcdef', pools: ['10.0.0.0/16'] });
    expect(kernel.readFile(ipForward)).toBe(value);
    expect(await start().claim([])).toEqual([]);
  },
);
