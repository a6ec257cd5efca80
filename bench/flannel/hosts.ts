// Pairs of hosts on one cable, each with a container on a bridge and the firewall rules of Docker 26.
import { randomBytes } from 'node:crypto';
import { type Member, startPod, untilReached } from '../../tests/network/routedCluster.ts';
import { Site } from '../../tests/network/wireguardHosts.ts';
import type { Cleanup } from '../../tests/support/cleanup.ts';
import { addNamespace, type Host } from '../../tests/support/namespaces.ts';
import { enableForwarding, shellIn } from '../../tests/support/subnets.ts';
import { until } from '../../tests/support/until.ts';
import type { Container, ContainerPair } from '../manualTunnels.ts';

function dockerRules(bridge: string): string {
  const [first, second] = ['DOCKER-ISOLATION-STAGE-1', 'DOCKER-ISOLATION-STAGE-2'];
  const bridgeRules = (name: string): readonly string[] => [
    `-A FORWARD -o ${name} -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT`,
    `-A FORWARD -o ${name} -j DOCKER`,
    `-A FORWARD -i ${name} ! -o ${name} -j ACCEPT`,
    `-A FORWARD -i ${name} -o ${name} -j ACCEPT`,
    `-A ${first} -i ${name} ! -o ${name} -j ${second}`,
    `-A ${second} -o ${name} -j DROP`,
  ];
  const rules = [
    '-P FORWARD DROP',
    ...['DOCKER', 'DOCKER-USER', first, second].map((chain) => `-N ${chain}`),
    ...['DOCKER-USER', first].map((chain) => `-A FORWARD -j ${chain}`),
    ...[bridge, 'docker0'].flatMap(bridgeRules),
    ...['DOCKER-USER', first, second].map((chain) => `-A ${chain} -j RETURN`),
    '-t nat -N DOCKER',
    '-t nat -A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER',
    '-t nat -A OUTPUT -m addrtype --dst-type LOCAL -j DOCKER',
    '-t nat -A POSTROUTING -s 172.17.0.0/16 ! -o docker0 -j MASQUERADE',
  ];
  return rules.map((rule) => `iptables ${rule}`).join('\n');
}

async function addHosts(cleanup: Cleanup, bridge: string): Promise<readonly [Host, Host]> {
  const tag = `hg${randomBytes(3).toString('hex')}`;
  const add = async (name: string, address: string): Promise<Host> => ({
    ...(await addNamespace(`${tag}-${name}`, cleanup)),
    address,
  });
  const hosts = [await add('a', '198.18.0.1'), await add('b', '198.18.0.2')] as const;
  await shellIn(hosts[0], `ip link add eth0 type veth peer name eth0 netns ${hosts[1].name}`);
  for (const host of hosts)
    await shellIn(
      host,
      `${enableForwarding}
      ip address add ${host.address}/24 dev eth0; ip link set eth0 up
      ip route add default via 198.18.0.254
      ${dockerRules(bridge)}`,
    );
  for (const host of hosts)
    await until('the link is up', async () =>
      (await shellIn(host, 'ip link')).includes('state UP'),
    );
  return hosts;
}

/** Connects two hosts with the options that `up` gives its agents. `pools` are added to the cluster. */
export async function connectWithHedgerow(
  cleanup: Cleanup,
  pools: readonly string[] = [],
): Promise<ContainerPair> {
  const site = await Site.createWithoutCapture(cleanup, ['default=10.244.0.0/16', ...pools]);
  const options = ['vxlan', '--forwarding', 'on', '--dns', 'on'];
  const members: Member[] = [];
  for (const host of await addHosts(cleanup, 'hedgerow0'))
    members.push(await site.addMember(host, options));
  const start = (member: Member): Promise<Container> =>
    startPod(site.subnets, member, {
      type: 'bridge',
      bridge: 'hedgerow0',
      isDefaultGateway: true,
      mtu: 1450,
      ipam: { type: 'hedgerow-ipam', runDir: member.node.place.runDir, pools: ['default'] },
    });
  const [client, server] = await Promise.all(members.map(start));
  if (client === undefined || server === undefined) throw new Error('a host is missing');
  await untilReached(client, server);
  // An agent's periodic work would disturb the measurement, and its rules stay.
  for (const { agent } of members) await agent.stop();
  return [client, server];
}

/** Connects two hosts as flannel's VXLAN backend does: a subnet for each host, static entries, and two rules that accept. */
export async function connectWithFlannel(cleanup: Cleanup): Promise<ContainerPair> {
  const [a, b] = await addHosts(cleanup, 'cni0');
  const path = [await flannelHost(cleanup, a, b), await flannelHost(cleanup, b, a)] as const;
  await untilReached(...path);
  return path;
}

async function flannelHost(cleanup: Cleanup, host: Host, peer: Host): Promise<Container> {
  const [own, other] = [host, peer].map(({ address }) => address.split('.')[3]);
  const container = await addNamespace(`${host.name}-pod`, cleanup);
  await shellIn(
    host,
    `ip link add cni0 mtu 1450 up type bridge; ip address add 10.9.${own}.1/24 dev cni0
    ip link add pod mtu 1450 master cni0 up type veth peer name eth0 mtu 1450 netns ${container.name}
    ip link add flannel.1 address 02:09:00:00:00:0${own} up type vxlan id 1 local ${host.address} dev eth0 dstport 8472 nolearning
    ip address add 10.9.${own}.0/32 dev flannel.1
    bridge fdb add 02:09:00:00:00:0${other} dev flannel.1 dst ${peer.address}
    ip neigh add 10.9.${other}.0 dev flannel.1 lladdr 02:09:00:00:00:0${other}
    ip route add 10.9.${other}.0/24 dev flannel.1 via 10.9.${other}.0 onlink
    iptables -N FLANNEL-FWD
    iptables -A FORWARD -m comment --comment flannel -j FLANNEL-FWD
    iptables -A FLANNEL-FWD -s 10.9.0.0/16 -m comment --comment flannel -j ACCEPT
    iptables -A FLANNEL-FWD -d 10.9.0.0/16 -m comment --comment flannel -j ACCEPT
    iptables -t nat -A POSTROUTING -s 10.9.0.0/16 ! -d 10.9.0.0/16 -j MASQUERADE`,
  );
  await shellIn(
    container,
    `ip address add 10.9.${own}.2/24 dev eth0; ip link set eth0 up; ip route add default via 10.9.${own}.1`,
  );
  return { ...container, addresses: [`10.9.${own}.2`] };
}
