// `up` and `down` turn the names of containers on and off, on a fake host.
import { must } from '@hedgerow/core';
import { beforeEach, expect, it } from 'vitest';
import {
  down,
  FakeHost,
  hostThatIsUp,
  linesOf,
  up,
  upPlan,
} from '../../cli/commands/up/testHost.ts';
import { upConfigFile } from '../../cli/config/paths.ts';
import { isDnsEnabled } from './steps.ts';

let host: FakeHost;
beforeEach(() => {
  host = new FakeHost();
  host.state.programs.add('dnsmasq');
});

/** Says whether the agent, systemd and the CNI network each have names on. */
function switches(): readonly boolean[] {
  const network = host.read('/etc/cni/net.d/zz-hedgerow.conflist');
  return [
    host.read(upConfigFile).includes('dns: on'),
    isDnsEnabled(host),
    network.includes('hedgerow.internal'),
  ];
}

it.each([
  ['down', () => down(host)],
  ['--dns off', () => up(host, { flags: { dns: 'off' } })],
])('up turns DNS names on for a new host, and %s turns them off', async (_, end) => {
  expect(linesOf(await upPlan(host)).join()).toMatch(/dns: on.*NAME.hedgerow.internal/);
  must(await up(host));
  expect(switches()).toEqual([true, true, true]);
  must(await end());
  expect(switches()).toEqual([false, false, false]);
});

it('up turns DNS names on for an existing host only with --dns on', async () => {
  host = await hostThatIsUp();
  host.state.programs.add('dnsmasq');
  must(await up(host));
  expect(switches()).toEqual([false, false, false]);
  must(await up(host, { flags: { dns: 'on' } }));
  expect(switches()).toEqual([true, true, true]);
});

it('up leaves DNS names off if the user manages the firewall', async () => {
  must(await up(host, { flags: { forwarding: 'off' } }));
  expect(switches()).toEqual([false, false, false]);
});

it.each<[string, () => unknown]>([
  ['not installed', () => host.state.programs.delete('dnsmasq')],
  ['2.90 or later', () => Object.assign(host.state, { dnsmasqVersion: '2.89' })],
  ['nft_redir', () => host.state.unknownLinks.push('nft')],
])('up succeeds without DNS names, and says why: %s', async (reason, arrange) => {
  arrange();
  must(await up(host, { flags: { dns: 'on' } }));
  expect(host.err.join()).toMatch(new RegExp(`names are off.*${reason}`));
  expect(switches()).toEqual([false, false, false]);
});
