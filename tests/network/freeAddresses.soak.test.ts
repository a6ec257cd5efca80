// With `--forwarding on`, a connection ends when its server has vanished with its host's memory, and no live server loses one.

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
import { shellIn } from '../support/subnets.ts';
import { until } from '../support/until.ts';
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
const onBridge = { type: 'bridge', bridge: 'hedgerow0', isGateway: true };
const echoServer = `require('net').createServer((socket) => socket.on('error', () => {}).pipe(socket)).listen(7)`;

describe.skipIf(requires({ root: true, netns: true, binaries }))('a free address', () => {
  const cleanup = createCleanup();
  afterAll(() => cleanup.run());
  let cluster: RoutedCluster;
  let b: Member;
  let client: Pod;
  let connections = 0;

  beforeAll(async () => {
    cluster = await createRoutedCluster(cleanup, 'vxlan');
    b = cluster.members[1];
    await restart(b, 'vxlan', '--forwarding', 'on');
    client = await startPod(cluster, cluster.members[0]);
  });

  /** Connects to each address of a server. The returned function writes again, and tells what became of each connection. */
  async function connectTo(server: Pod): Promise<() => Promise<string[]>> {
    const flag = join(cluster.home, `connection${connections++}`);
    const quit = `setInterval(() => require('fs').existsSync('${flag}.end') && process.exit(), 50)`;
    const served = shellIn(server, `${process.execPath} -e "${echoServer}; ${quit}"`);
    cleanup.add('server', async () => {
      writeFileSync(`${flag}.end`, '');
      await served;
    });
    // A bridge answers no NDP for the containers of other hosts.
    await shellIn(server, `ip route replace ${client.addresses[1]} via fd00:244::1`);
    await untilReached(client, server);
    const results = server.addresses.map((address, at) =>
      shellIn(
        client,
        `bash -c 'until exec 3<>/dev/tcp/${address}/7; do sleep 0.1; done 2>/dev/null
        echo one >&3; read -r -u 3; touch ${flag}.${at}
        until [ -e ${flag} ] || [ -e ${flag}.end ]; do sleep 0.1; done
        echo two >&3; read -r -t 40 -u 3 && echo answered || :' 2>&1`,
      ),
    );
    await until('the connections are open', () =>
      server.addresses.every((_, at) => existsSync(`${flag}.${at}`)),
    );
    return async () => {
      writeFileSync(flag, '');
      return (await Promise.all(results)).map((text) => /reset|answered/.exec(text)?.[0] ?? 'hung');
    };
  }

  /** Lets the host track no TCP connection until `act` has ended, so that it knows none of those that `act` opens. */
  async function untracked<T>(act: () => Promise<T>): Promise<T> {
    const chain = 'type filter hook prerouting priority -400; meta l4proto tcp notrack;';
    await shellIn(b.host, `nft 'table inet amnesia { chain in { ${chain} }; }'`);
    const result = await act();
    await shellIn(b.host, 'nft delete table inet amnesia');
    return result;
  }

  async function vanish(server: Pod): Promise<void> {
    await server.remove();
    await shellIn(b.host, 'ip neigh flush all');
  }

  test('behind ptp resets an unknown connection, while a live container keeps its own', async () => {
    const [lost, live] = [await startPod(cluster, b), await startPod(cluster, b)];
    const writes = await untracked(() => Promise.all([connectTo(lost), connectTo(live)]));
    await vanish(lost);
    expect(await Promise.all(writes.map((write) => write()))).toEqual([
      ['reset', 'reset'],
      ['answered', 'answered'],
    ]);
  });

  test('on a bridge does so too, and spares the container that gets it while the agent is down', async () => {
    const [lost, live] = [
      await startPod(cluster, b, onBridge),
      await startPod(cluster, b, onBridge),
    ];
    await until('the host has the rules', () => shellIn(b.host, 'nft list ruleset | grep silent6'));
    const writes = await untracked(() => Promise.all([connectTo(lost), connectTo(live)]));
    await vanish(lost);
    expect(await Promise.all(writes.map((write) => write()))).toEqual([
      ['reset', 'reset'],
      ['answered', 'answered'],
    ]);
    await b.agent.stop();
    const file = join(cluster.home, 'ruleset');
    await shellIn(b.host, `nft list ruleset >${file}; unshare --net nft -f ${file}`);
    expect(readFileSync(file, 'utf8')).toContain(`${lost.addresses[0]} `);
    const heir = await startPod(cluster, b, {
      ...onBridge,
      runtimeConfig: { ips: lost.addresses },
    });
    expect(heir.addresses).toEqual(lost.addresses);
    const write = await untracked(() => connectTo(heir));
    expect(await write()).toEqual(['answered', 'answered']);
  });
});
