// Hosts that see only their own containers, each with an agent in the sandbox that it ships with.

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { AgentProcess } from '../support/agentProcess.ts';
import type { Cleanup } from '../support/cleanup.ts';
import { addressOf, type CniAnswer, callCni } from '../support/cni.ts';
import { createLan, type Host } from '../support/namespaces.ts';
import { createPrivateHost, type PrivateHost } from '../support/privateHost.ts';
import { formCluster } from '../support/processCluster.ts';
import {
  createHome,
  createNode,
  hedgerowIpam,
  networkConfig,
  type TestNode,
} from '../support/testNode.ts';
import { podSandbox, unitSandbox } from './shippedSandbox.ts';

/** A member on a host of its own. */
export interface ShippedHost {
  readonly host: PrivateHost;
  readonly node: TestNode;
  /** Of its last start. */
  agent: AgentProcess;
  start(...args: readonly string[]): Promise<void>;
  /** Runs a shell script on the host. */
  sh(script: string): Promise<unknown>;
  /** Makes a network namespace without a process, which has these addresses. */
  container(name: string, ...addresses: readonly string[]): Promise<unknown>;
  /** An ADD that requests this address. */
  request(address: string, waitMs?: number): Promise<CniAnswer>;
  /** Allocates until the pool is full. */
  fill(pool?: string): Promise<readonly string[]>;
  /** The messages of a waiting code. */
  waits(code: string): Promise<string>;
}

/** The first host founds a cluster with these words of `init`, and the others join. */
export async function createShippedHosts(
  cleanup: Cleanup,
  sandboxes: readonly ('unit' | 'pod')[],
  ...args: readonly string[]
): Promise<readonly ShippedHost[]> {
  const [home, lan] = [createHome(cleanup), await createLan(cleanup)];
  const hosts: ShippedHost[] = [];
  for (const [at, sandbox] of sandboxes.entries()) {
    const name = `n${at + 1}`;
    const lanHost = await lan.addHost(name, `192.0.2.${at + 1}`);
    const { host, node } = await createShippedNode(cleanup, home, name, lanHost, sandbox);
    hosts.push(toShippedHost(host, node));
  }
  await formCluster(hosts, args, (host) => host.start());
  return hosts;
}

/** A node in this sandbox, on a private host with the network of `lanHost`. */
export async function createShippedNode(
  cleanup: Cleanup,
  home: string,
  name: string,
  lanHost: Host,
  sandbox: 'unit' | 'pod',
): Promise<Pick<ShippedHost, 'host' | 'node'>> {
  mkdirSync(join(home, name, 'run'), { recursive: true });
  const host = await createPrivateHost(cleanup, join(home, name, 'run'), { on: lanHost });
  await host.must('sh', ['-c', 'mount --make-rshared /run && ip netns add spare']);
  const sandboxPrefix = sandbox === 'unit' ? await unitSandbox(home) : podSandbox(home);
  const listenAddress = `/ip4/${lanHost.address}/tcp/4710`;
  return {
    host,
    node: await createNode(cleanup, home, name, [...host.enter, ...sandboxPrefix], listenAddress),
  };
}

function toShippedHost(host: PrivateHost, node: TestNode): ShippedHost {
  let containers = 0;
  const sh = (script: string): Promise<unknown> => host.must('sh', ['-ec', script]);
  const add = (config: Readonly<Record<string, unknown>>): Promise<CniAnswer> =>
    callCni({
      plugin: hedgerowIpam,
      verb: 'ADD',
      containerId: `c${++containers}`,
      config,
      prefix: host.enter,
    });
  const shippedHost: ShippedHost = {
    host,
    node,
    agent: undefined as never,
    async start(...args) {
      shippedHost.agent = node.start(...args);
      await shippedHost.agent.untilReady();
    },
    sh,
    container: (name, ...addresses) =>
      sh(`ip netns add ${name}; ip -n ${name} link add eth0 type veth peer name other
        for each in ${addresses.join(' ')}; do ip -n ${name} address add $each dev eth0; done`),
    request(address, waitMs = 20_000) {
      const config = {
        ...networkConfig(node.place.runDir, { waitMs }),
        runtimeConfig: { ips: [address] },
      };
      return add(config);
    },
    async fill(pool = 'default') {
      const addresses: string[] = [];
      for (;;) {
        const added = await add(networkConfig(node.place.runDir, { pool, waitMs: 20_000 }));
        if (!added.ok) return addresses;
        addresses.push(addressOf(added).replace(/\/.*/, ''));
      }
    },
    async waits(code) {
      const { waiting } = await shippedHost.agent.status();
      return waiting.flatMap((each) => (each.code === code ? [each.message] : [])).join('\n');
    },
  };
  return shippedHost;
}
