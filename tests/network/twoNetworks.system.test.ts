// A container on two networks answers at each of its addresses, and an isolated container still cannot pose as another.

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
import { shellIn } from '../support/subnets.ts';
import { hedgerow } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { pingsArrive } from './arrivals.ts';
import {
  createRoutedCluster,
  type Member,
  type Pod,
  type RoutedCluster,
  restart,
  startPod,
  untilReached,
} from './routedCluster.ts';

const binaries = ['ptp', 'bridge', 'nft', 'ping', 'iptables', 'setpriv'];
const pools = ['default=10.244.0.0/16', 'back=10.72.0.0/16', 'vault=10.73.0.0/16'];

describe.skipIf(requires({ root: true, netns: true, binaries }))('two networks', () => {
  const cleanup = createCleanup();
  afterAll(() => cleanup.run());
  let cluster: RoutedCluster;
  let a: Member;

  beforeAll(async () => {
    cluster = await createRoutedCluster(cleanup, 'vxlan', pools);
    [a] = cluster.members;
    await restart(a, 'vxlan', '--forwarding', 'on');
  });

  function startIn(pool: string, bridge?: string): Promise<Pod> {
    const routes = [{ dst: '0.0.0.0/0' }];
    const ipam = { type: 'hedgerow-ipam', runDir: a.node.place.runDir, pools: [pool], routes };
    const main = bridge ? { type: 'bridge', bridge, isGateway: true } : {};
    return startPod(cluster, a, { name: pool, ipam, ...main });
  }

  /** Moves the interface of `second` into `first`, whose default route stays. Returns the result with both addresses. */
  async function merge(first: Pod, second: Pod): Promise<Pod> {
    await shellIn(
      second,
      `ip link set eth0 down; ip link set eth0 name eth1; ip link set eth1 netns ${first.name}`,
    );
    await shellIn(
      first,
      `ip address add ${second.addresses[0]}/32 dev eth1; ip link set eth1 up
      for f in /proc/sys/net/ipv4/conf/*/rp_filter; do echo 0 >$f; done`,
    );
    return { ...first, addresses: [...first.addresses, ...second.addresses] };
  }

  const setReversePathFilter = (value: number) =>
    shellIn(a.host, `for f in /proc/sys/net/ipv4/conf/*/rp_filter; do echo ${value} >$f; done`);

  test('of ptp carry replies from either address', async () => {
    const service = await merge(await startIn('back'), await startIn('default'));
    const client = await startIn('back');
    await setReversePathFilter(0);
    await untilReached(client, service);
  });

  test('on bridges and of ptp do so beside an isolated pool and with a strict rp_filter, and the isolation holds', async () => {
    const { stateDir, runDir } = a.node.place;
    await shellIn(
      a.host,
      `${hedgerow} pool set vault isolated=true --state ${stateDir} --run ${runDir}`,
    );
    await until('the pool is isolated', () =>
      shellIn(a.host, 'nft list ruleset | grep isolated_pools'),
    );
    const front = await startIn('default', 'hedgerow0');
    const back = await startIn('back', 'back0');
    const vault = await startIn('vault', 'vault0');
    const services = [
      await merge(await startIn('back', 'back0'), await startIn('default', 'hedgerow0')),
      await merge(await startIn('default', 'hedgerow0'), await startIn('back', 'back0')),
      await merge(await startIn('back'), await startIn('default')),
      await merge(await startIn('default'), await startIn('back', 'back0')),
    ] as const;
    const ptpClient = await startIn('back');
    await setReversePathFilter(1);
    await untilReached(back, services[0]);
    await untilReached(front, services[1]);
    await untilReached(ptpClient, services[2]);
    await untilReached(front, services[3]);
    await setReversePathFilter(0);
    for (const [sender, forged, target] of [
      [vault, '10.244.200.9', back],
      [await startIn('vault'), front.addresses[0], back],
      [await startIn('vault'), ptpClient.addresses[0], back],
      [ptpClient, (await startIn('vault')).addresses[0], vault],
      [back, '10.73.200.9', vault],
      [front, '10.73.200.9', vault],
    ] as const) {
      await shellIn(sender, `ip address add ${forged} dev lo`);
      const [arrives] = await pingsArrive(sender, target, [`-I ${forged} ${target.addresses[0]}`]);
      expect(arrives, `${forged} from ${sender.addresses[0]}`).toBe(false);
    }
  });
});
