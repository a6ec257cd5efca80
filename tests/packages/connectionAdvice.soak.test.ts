// Faults of the connection between two agents, on bare hosts. Each test follows the advice of `doctor`, reboots a host, and sees that
// the hosts still exchange updates. The tests share the hosts, in order.

import { randomBytes } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { upConfigFile } from '../../packages/node-agent/src/cli/config/paths.ts';
import { createCleanup } from '../support/cleanup.ts';
import type { Namespace } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { createSubnets, shellIn } from '../support/subnets.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { type BareHost, createBareHost, installPackage } from './bareHost.ts';
import { builtPackage } from './builtPackage.ts';
import { faultsOf } from './doctorAdvice.ts';
import { firewalls } from './firewalls.ts';
import { upCluster } from './upCluster.ts';

const needs = { root: true, netns: true, binaries: ['ip', 'nft', 'dpkg-deb', 'apt-get', 'gcc'] };
/** The list of the other tests, with which this one shares its cached root. */
const extraPackages = ['ufw', 'firewalld', 'dbus', 'wireguard-go', 'wireguard-tools'];
const timeout = 600_000;

describe.skipIf(requires(needs))("doctor's advice for the agents' connection", { timeout }, () => {
  const cleanup = createCleanup();
  afterAll(() => cleanup.run(), timeout);
  let router: Namespace;
  let alder: BareHost, birch: BareHost;
  let addedPools = 0;

  const onBoth = (script: string) => Promise.all([alder.sh(script), birch.sh(script)]);

  /** A smaller MTU on the router would not do: a veth tells its sender of the drop, which a real link does not. */
  async function dropOnPath(match: string): Promise<void> {
    const chain = `chain path { type filter hook forward priority 0; ${match} drop; }`;
    await shellIn(router, `nft 'table ip small { ${chain}; }'`);
  }

  /** Lets alder add a pool whose entry is larger than a packet. Resolves to the script that succeeds on a host that has received it. */
  async function sendLargeUpdate(): Promise<string> {
    const number = ++addedPools;
    // Random addresses, because the agents compress their messages.
    const address = () =>
      `fd00:${number}:0${randomBytes(10).toString('hex').replace(/..../g, ':$&')}`;
    const settings = [
      ...Array.from({ length: 64 }, () => `exclude=${address()}/128`),
      ...Array.from({ length: 32 }, address).map((each) => `static=${each}-${each}`),
    ];
    await alder.sh(
      `hedgerow pool add large${number}=fd00:${number}::/48,routes=none,${settings.join()} --yes`,
    );
    return `hedgerow pool ls | grep large${number}`;
  }

  /** Waits until `doctor` reports the cause, and resolves to the command at the end of its remedy. */
  async function adviceFor(host: BareHost, cause: string): Promise<string> {
    const { todo = '' } = await until(`doctor reports ${cause}`, async () =>
      (await faultsOf(host)).find((finding) => finding.cause === cause),
    );
    return todo.slice(todo.lastIndexOf(': ') + 2);
  }

  async function expectHealthAfterReboot(): Promise<void> {
    await alder.shutDown();
    // The network namespace outlives the boot, and so would its sysctl.
    await alder.powerOn('echo 0 >/proc/sys/net/ipv4/tcp_mtu_probing');
    await until('the agent is ready', () => alder.sh('hedgerow status --wait ready'));
    const hasUpdate = await sendLargeUpdate();
    await until('an update arrives after the reboot', () => birch.sh(hasUpdate));
    const connectionFaults = async () =>
      (await faultsOf(birch)).filter(({ code }) => code === 'peer' || code === 'packet-path');
    await expect.poll(connectionFaults, { timeout: 60_000 }).toEqual([]);
  }

  beforeAll(async () => {
    const options = { home: createHome(cleanup), debian: await builtPackage(), extraPackages };
    const subnets = await createSubnets(cleanup);
    router = subnets.router;
    const create = async (name: string): Promise<BareHost> => {
      const on = await subnets.addHost(name);
      return createBareHost(cleanup, { ...options, name, on, runtimes: ['containerd'] });
    };
    [alder, birch] = await Promise.all([create('alder'), create('birch')]);
    // Without offloading, the router sees packets of the size that they would have on a wire.
    await onBoth(`${installPackage}; ip link set eth0 gso_max_segs 1
      systemctl add-wants sysinit.target systemd-sysctl.service`);
    await upCluster(alder, birch);
  }, timeout);

  it('ends a stall on a path with a small MTU', async () => {
    await dropOnPath('meta length > 1400');
    const advice = await adviceFor(birch, 'mtu');
    const hasUpdate = await sendLargeUpdate();
    await adviceFor(birch, 'unresponsive');
    expect((await birch.try(hasUpdate)).stdout).toBe('');
    await onBoth(advice);
    await until('the update arrives', () => birch.sh(hasUpdate));
    await expectHealthAfterReboot();
    // The next test needs a new connection that does not probe for the MTU.
    await shellIn(router, 'nft delete table ip small');
    await onBoth(`sed -i /tunnel-mtu/d ${upConfigFile}; systemctl restart hedgerow
      hedgerow status --wait ready; echo 0 >/proc/sys/net/ipv4/tcp_mtu_probing`);
  });

  it('ends a stall on a path that drops only large TCP packets', async () => {
    await dropOnPath('meta l4proto tcp meta length > 1400');
    const hasUpdate = await sendLargeUpdate();
    const advice = await adviceFor(birch, 'unresponsive');
    expect((await birch.try(hasUpdate)).stdout).toBe('');
    await onBoth(advice);
    await until('the update arrives', () => birch.sh(hasUpdate));
    await expectHealthAfterReboot();
    await shellIn(router, 'nft delete table ip small');
  });

  it('opens the TCP port in a ufw that was turned on with only the UDP port', async () => {
    await onBoth(`${firewalls.ufw.start(['4710/udp'])}; systemctl enable ufw`);
    const advice = await Promise.all([alder, birch].map((host) => adviceFor(host, 'port-closed')));
    // Each host's remedy is for the other.
    await Promise.all([birch, alder].map((host, at) => host.sh(advice[at] ?? 'false')));
    await expectHealthAfterReboot();
    expect(await alder.sh('ufw status')).toContain('Status: active');
  });
});
