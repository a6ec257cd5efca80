// `up` and the encrypted tunnel, on a fake host.
import { must } from '@hedgerow/core';
import { beforeEach, expect, it } from 'vitest';
import { gatherUpFacts } from '../../cli/commands/up/facts.ts';
import {
  FakeHost,
  hostThatIsUp,
  refusalOf,
  token,
  up,
  upPlan,
} from '../../cli/commands/up/testHost.ts';
import { clearTextFile, upConfigFile } from '../../cli/config/paths.ts';
import { checkEncryption } from './encryption.ts';

const flags = { routes: 'wireguard' };
const publicAddress = '11.0.0.1';

let host: FakeHost;
beforeEach(() => {
  host = new FakeHost();
  host.state.programs.add('wg');
  host.write('/proc/net/if_inet6', '');
});

async function check(): Promise<string> {
  const request = { waitMs: 0, pools: [], flags, env: {} };
  return refusalOf(await checkEncryption(host, request, must(await gatherUpFacts(host, []))));
}

it('up founds with WireGuard only if the tunnel would use a public address', async () => {
  must(await up(host, { publicAddress }));
  expect(host.read(upConfigFile)).toContain('routes: wireguard');
  expect((await hostThatIsUp()).read(upConfigFile)).toContain('routes: vxlan');
});

it('a host with a public address joins only an encrypted cluster, unless the user chooses clear text', async () => {
  expect(refusalOf(await up(host, { token, publicAddress }))).toMatch(/^clear-text/);
  expect(host.state.member).toBeUndefined();
  host.state.doOthersEncrypt = true;
  must(await up(host, { token, publicAddress }));
  expect(host.read(upConfigFile)).toContain('routes: wireguard');

  const chosen = await hostThatIsUp({ token, publicAddress, flags: { routes: 'vxlan' } });
  must(await up(chosen, { publicAddress }));
  expect(chosen.read(upConfigFile)).toContain('routes: vxlan');
  expect(chosen.exists(clearTextFile)).toBe(true);
});

it('a repeated up keeps the mode of a running host, but moves its clear text to no new public address', async () => {
  const advertised = { advertise: [publicAddress] };
  must(await up(host, { flags: advertised }));
  must(await up(host, { publicAddress, flags: advertised }));
  expect(host.read(upConfigFile)).toContain('routes: vxlan');
  expect(host.exists(clearTextFile)).toBe(false);
  const moved = { publicAddress: '11.0.0.2', flags: { advertise: ['11.0.0.2'] } };
  expect(refusalOf(await upPlan(host, moved))).toMatch(/^clear-text.*11.0.0.2/);
});

it.each<[string, () => unknown]>([
  ['modprobe wireguard', () => host.state.unknownLinks.push('wireguard')],
  ['wireguard-tools', () => host.state.programs.delete('wg')],
  [
    'StrictForwardPorts',
    () => host.write('/etc/firewalld/firewalld.conf', 'StrictForwardPorts=yes'),
  ],
  ['ipv6.disable=1', () => host.remove('/proc/net/if_inet6')],
])(
  'up refuses a host that cannot run WireGuard before any change, and mentions %s',
  async (remedy, arrange) => {
    expect(await check()).toBe('no refusal');
    arrange();
    host.changesLeft = 0;
    expect(await check()).toContain(remedy);
  },
);

it('up adopts WireGuard from the other members, and creates no network until the host supports it', async () => {
  host.state.doOthersEncrypt = true;
  host.state.programs.delete('wg');
  expect(refusalOf(await up(host, { token }))).toContain('wireguard-tools');
  expect(host.state.networks.docker).toEqual([]);
  host.state.programs.add('wg');
  must(await up(host));
  expect(host.read(upConfigFile)).toContain('routes: wireguard');
});

it('up keeps an explicit routing mode, so that a cluster can switch back from WireGuard', async () => {
  host.state.doOthersEncrypt = true;
  must(await up(host, { token, flags: { routes: 'vxlan' } }));
  expect(host.read(upConfigFile)).toContain('routes: vxlan');
});
