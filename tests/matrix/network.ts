// Builds an underlay out of network namespaces.

import { randomBytes } from 'node:crypto';
import { isIPv6 } from 'node:net';
import type { Cleanup } from '../support/cleanup.ts';
import { addNamespace, type Host, ip } from '../support/namespaces.ts';
import { enableForwarding, shellIn } from '../support/subnets.ts';
import { until } from '../support/until.ts';
import type { Underlay } from './underlays.ts';

/** Without this setting, a veth passes unsegmented packets that exceed its MTU. */
const noSegmentOffload = 'gso_max_segs 1';

const withPrefixLength = (address: string): string =>
  isIPv6(address) ? `${address}/64 nodad` : `${address}/24`;

/** Resolves to the namespaces of the two hosts and the server. */
export async function createNetwork(
  cleanup: Cleanup,
  underlay: Underlay,
): Promise<readonly [Host, Host, Host]> {
  const tag = `hg${randomBytes(3).toString('hex')}`;
  const router = await addNamespace(`${tag}-router`, cleanup);
  await shellIn(
    router,
    `${enableForwarding}
    ip link add lan up type bridge
    nft 'table inet underlay {\n${underlay.routerChains ?? ''}\n}'`,
  );

  async function connect(n: number, link: Pick<Underlay, 'mtu' | 'isOneLink'>): Promise<Host> {
    const machine = await addNamespace(`${tag}-${n}`, cleanup);
    const { own, gateway } = underlay.addresses(n);
    const sizes = `mtu ${link.mtu ?? 1500} ${noSegmentOffload}`;
    await shellIn(
      router,
      `ip link add port${n} up ${sizes} type veth peer name eth0 ${sizes} netns ${machine.name}
      ip link set port${n} ${link.isOneLink ? 'master lan' : 'nomaster'}
      ip address replace ${withPrefixLength(gateway)} dev ${link.isOneLink ? 'lan' : `port${n}`}`,
    );
    await shellIn(
      machine,
      `sysctl -qw net.ipv4.conf.all.rp_filter=1 net.ipv4.ip_forward=0
      ip address add ${withPrefixLength(own)} dev eth0
      ip link set eth0 up
      ip route add default via ${gateway}`,
    );
    await until('the link is up', async () => (await ip(machine, ['link'])).includes('state UP'));
    return { ...machine, address: own };
  }

  return [await connect(1, underlay), await connect(2, underlay), await connect(3, {})];
}
