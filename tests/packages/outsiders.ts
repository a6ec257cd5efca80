// The machines and containers around a host that must stay out, and a record of what their packets reach.

import { echoCountCommand, readEchoCount } from '../support/echoes.ts';
import type { Host, Namespace } from '../support/namespaces.ts';
import { type Subnets, shellIn } from '../support/subnets.ts';
import type { BareHost } from './bareHost.ts';

/** A neighbour, a container on `docker0`, and a host that a test may add to the cluster and remove. */
export interface Outsiders {
  readonly removed: Host;
  /** Lists each outsider with each target at which its ping arrives. */
  reach(): Promise<readonly string[]>;
}

/** Docker lets its containers out to every network of the host. */
export const expectedReachability: readonly string[] = [
  'a foreign container > the private network',
];

/** Starts a CNI container, which is a target from then on. */
export const startCniContainer = `ip netns add pod
  echo '{"cniVersion":"1.0.0","name":"pods","type":"ptp","ipam":{"type":"hedgerow-ipam","routes":[{"dst":"0.0.0.0/0"}]}}' |
    CNI_COMMAND=ADD CNI_CONTAINERID=pod CNI_NETNS=/run/netns/pod CNI_IFNAME=eth0 CNI_PATH=/usr/lib/cni:/opt/cni/bin /usr/lib/cni/ptp`;

/** For each container of the pool, the words that run a command in its network. They fail while it does not run. */
const containers = {
  'a Docker container':
    "systemctl -q is-active docker; nsenter -n -t $(docker inspect -f '{{.State.Pid}}' web)",
  'a CNI container': 'ip netns exec pod',
};

interface Target {
  readonly name: string;
  readonly address: string;
  count(): Promise<number>;
}

/** Connects the outsiders and a private network to the host, whose network namespace is `lanHost`. */
export async function addOutsiders(
  subnets: Subnets,
  lanHost: Host,
  host: BareHost,
): Promise<Outsiders> {
  async function attach(link: string, address: string, gateway: string): Promise<Namespace> {
    const other = await subnets.addContainer(link);
    await shellIn(lanHost, `ip link add ${link} up type veth peer name eth0 netns ${other.name}`);
    await shellIn(
      other,
      `ip link set eth0 up; ip address add ${address} dev eth0; ip route add default via ${gateway}`,
    );
    return other;
  }
  const storage = await attach('eth1', '192.168.77.2/24', '192.168.77.1');
  const foreign = await attach('vethforeign', '172.17.255.2/16', '172.17.0.1');
  await shellIn(
    lanHost,
    'ip address add 192.168.77.1/24 dev eth1; ip link set vethforeign master docker0',
  );
  for (const prefix of ['192.168.77.0/24', '10.244.0.0/16'])
    await shellIn(subnets.router, `ip route add ${prefix} via ${lanHost.address}`);
  const removed = await subnets.addHost('birch');
  const senders = {
    'a neighbour': subnets.router,
    'a foreign container': foreign,
    'a removed host': removed,
  };

  async function targets(): Promise<readonly Target[]> {
    const found = [
      { name: 'the private network', address: '192.168.77.2', count: () => readEchoCount(storage) },
    ];
    for (const [name, enter] of Object.entries(containers)) {
      const [address] =
        /10\.244[\d.]+/.exec((await host.try(`${enter} ip -4 address`)).stdout) ?? [];
      const count = async () => Number(await host.sh(`${enter} busybox ${echoCountCommand()}`));
      if (address !== undefined) found.push({ name, address, count });
    }
    return found;
  }

  async function sendersTo({ name, address, count }: Target): Promise<readonly string[]> {
    const arrived: string[] = [];
    let before = await count();
    for (const [sender, from] of Object.entries(senders)) {
      await shellIn(from, `ping -c 1 -W 0.1 ${address} || :`);
      const after = await count();
      if (after > before) arrived.push(`${sender} > ${name}`);
      before = after;
    }
    return arrived;
  }

  return {
    removed,
    reach: async () => (await Promise.all((await targets()).map(sendersTo))).flat(),
  };
}
