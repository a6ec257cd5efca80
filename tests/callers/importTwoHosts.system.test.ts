// Two machines, each with its own host-local subnet, join one cluster and import their containers' addresses.

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { AgentProcess } from '../support/agentProcess.ts';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import { createLan, type Lan } from '../support/namespaces.ts';
import { createPrivateHost, type PrivateHost } from '../support/privateHost.ts';
import { formCluster, startReady } from '../support/processCluster.ts';
import { requires } from '../support/requires.ts';
import { createHome, createNode, hedgerow, type TestNode } from '../support/testNode.ts';
import { commonBinaries, installPlugins, type ListedAddress } from './callerSetup.ts';
import { createLibcni, type Libcni } from './libcni.ts';

const conf = '/etc/cni/net.d/pods.conflist';
const typed = ['import', 'host-local', '--conf', conf, '--yes'];

/** A machine with containers before it knows of any cluster. */
interface Machine {
  readonly host: PrivateHost;
  readonly node: TestNode;
  /** The addresses of its containers. */
  readonly addresses: readonly string[];
}

describe.skipIf(
  requires({
    root: true,
    netns: true,
    binaries: [...commonBinaries, 'ptp', 'bridge', 'host-local'],
  }),
)('import from host-local on two machines', () => {
  const cleanup = createCleanup();
  const home = createHome(cleanup);
  let lan: Lan;
  beforeAll(async () => {
    lan = await createLan(cleanup);
  });
  afterAll(() => cleanup.run());

  async function network(host: PrivateHost): Promise<Libcni> {
    return createLibcni({ host }, JSON.parse((await host.must('cat', [conf])).stdout));
  }

  async function add(host: PrivateHost, id: string): Promise<string> {
    await host.must('ip', ['netns', 'add', id]);
    return addressOf(await (await network(host)).add({ id, netns: `/run/netns/${id}` }));
  }

  async function machine(number: number, type = 'ptp'): Promise<Machine> {
    const name = `m${number}`;
    const on = await lan.addHost(name, `192.0.2.${number}`);
    const runDir = join(home, name, 'run');
    mkdirSync(runDir, { recursive: true });
    const host = await createPrivateHost(cleanup, runDir, { on });
    await installPlugins(host);
    const ipam = { type: 'host-local', subnet: `10.244.${number}.0/24` };
    const list = { cniVersion: '1.0.0', name: 'pods', plugins: [{ type, isGateway: true, ipam }] };
    await host.write(conf, JSON.stringify(list));
    const addresses = [await add(host, 'one'), await add(host, 'two')];
    const reachedAt = `/ip4/${on.address}/tcp/4710`;
    return {
      host,
      node: await createNode(cleanup, home, name, host.enter, reachedAt),
      addresses,
    };
  }

  const heldBy = async ({ node }: Machine): Promise<readonly string[]> =>
    (await node.json<readonly ListedAddress[]>('addr', 'ls')).map(({ address }) => address);

  it("adopts each machine's container addresses, whichever node owns their blocks", async () => {
    const [first, second] = [await machine(1), await machine(2)];
    await formCluster([first, second], ['default=10.244.0.0/16'], startReady);
    for (const { host, node, addresses } of [second, first]) {
      await host.must(hedgerow, typed, { timeoutMs: 120_000 });
      expect(await heldBy({ host, node, addresses })).toEqual(addresses);
    }
    const later = [await add(first.host, 'three'), await add(second.host, 'three')];
    const all = [...first.addresses, ...second.addresses, ...later];
    expect(new Set(all).size).toBe(6);
    expect([await heldBy(first), await heldBy(second)].flat().sort()).toEqual(all.sort());
  });

  it("makes each machine's old subnet its only range, also after a restart", async () => {
    const [first, second] = [await machine(3, 'bridge'), await machine(4)];
    const pool = 'default=10.244.0.0/16,block=24,subnet=block,static=10.244.0.0/21';
    const { started } = await formCluster([first, second], [pool], startReady);
    for (const { host } of [second, first])
      await host.must(hedgerow, typed, { timeoutMs: 120_000 });
    const ended = await first.host.must(hedgerow, ['migration', 'end', 'default']);
    expect(ended.stdout).toContain('holds back no address');
    await started[1].stop();
    const agents = [started[0], await startReady(second)];
    const rangesOf = async (agent: AgentProcess): Promise<string> =>
      (await agent.status()).pools
        .flatMap(({ holdings }) => holdings)
        .flatMap(({ use, prefix }) => (use === 'committed' ? [prefix] : []))
        .join();
    await expect
      .poll(() => Promise.all(agents.map(rangesOf)), { timeout: 60_000 })
      .toEqual(['10.244.3.0/24', '10.244.4.0/24']);
    expect((await first.host.run(hedgerow, ['doctor'])).stdout).toContain('no pool overlaps');
    expect(await add(first.host, 'three')).toMatch(/^10\.244\.3\./);
    expect(await add(second.host, 'three')).toMatch(/^10\.244\.4\./);
  });
});
