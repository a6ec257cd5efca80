// Real agents with the default settings, each with its Docker driver, and what an operator does on them for a scenario.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { PoolReport } from '@hedgerow/node-agent';
import { startDriver } from '../../../packages/node-agent/src/runtimes/docker/driver.ts';
import type { AgentProcess } from '../../support/agentProcess.ts';
import type { Cleanup } from '../../support/cleanup.ts';
import {
  createNodes,
  formCluster,
  numberedNames,
  untilGuarded,
} from '../../support/processCluster.ts';
import { createHome, type TestNode } from '../../support/testNode.ts';
import { until } from '../../support/until.ts';
import { driverSocket, type Network } from './callers.ts';
import { fallbackChains, type TestPool } from './pools.ts';
import { nodeCount, type Scenario } from './scenario.ts';

export type Cluster = readonly { readonly node: TestNode; readonly agent: AgentProcess }[];

const silentLog = { debug() {}, info() {}, warn() {}, error() {} };

export async function startCluster(cleanup: Cleanup): Promise<Cluster> {
  const home = createHome(cleanup);
  const nodes = await createNodes(cleanup, numberedNames(nodeCount), home);
  const { started } = await formCluster(nodes, ['default=10.230.0.0/20'], async (node) => {
    const agent = node.start();
    await agent.untilReady();
    const paths = { ...node.place, socket: driverSocket(node), engine: join(home, 'no-engine') };
    const driver = await startDriver({ ...paths, checkIntervalMs: 3_600_000, log: silentLog });
    if (!driver.ok) throw new Error(driver.error.message);
    cleanup.add(`driver ${node.place.name}`, () => driver.value.close());
    return { node, agent };
  });
  await untilGuarded(started.map(({ agent }) => agent));
  return started;
}

/** Runs a command on the founder, and waits until every node reports the pool as the founder does. */
export async function changePool(cluster: Cluster, name: string, ...args: readonly string[]) {
  await cluster[0]?.node.json('pool', ...args);
  await until(`all nodes have the same pool ${name}`, async () => {
    const lists = await Promise.all(
      cluster.map(({ agent }) => agent.ask<PoolReport[]>('/v1/pools')),
    );
    const pools = lists.map((list) => ({ ...list.find((pool) => pool.name === name), kept: [] }));
    return new Set(pools.map((pool) => JSON.stringify(pool))).size === 1;
  });
}

/** Adds the pools of a scenario. `slot` keeps them apart from those of other scenarios in the cluster. */
export async function createNetwork(
  cluster: Cluster,
  scenario: Scenario,
  slot: number,
): Promise<Network> {
  const chains = fallbackChains(scenario, slot);
  const primaryPools = chains.flatMap((chain) => chain.slice(0, 1));
  const isImported = scenario.has.has('imported');
  for (const pool of chains.flat()) {
    const fence = isImported && primaryPools.includes(pool) ? ['--migrating'] : [];
    await changePool(cluster, pool.name, 'add', pool.spec, '--yes', ...fence);
  }
  const name = `net${slot}`;
  const ipam = isImported
    ? await importNetwork(cluster, name, primaryPools)
    : { type: 'hedgerow-ipam', pools: primaryPools.map((pool) => pool.name) };
  return { name, chains, ipam };
}

/** Takes a network over from whereabouts on every node, and returns the `ipam` that the import wrote. */
async function importNetwork(cluster: Cluster, name: string, pools: readonly TestPool[]) {
  const ipRanges = pools.map(({ prefix }) => ({ range: prefix }));
  const ipam = { type: 'whereabouts', ipRanges, gateway: pools[0]?.gateway };
  let conf = '';
  for (const { node } of cluster) {
    conf = join(node.place.stateDir, '..', `${name}.conf`);
    writeFileSync(conf, JSON.stringify({ cniVersion: '1.0.0', name, type: 'macvlan', ipam }));
    writeFileSync(`${conf}.ippools`, '{"items":[]}');
    const args = ['import', 'whereabouts', '--conf', conf, '--ippools', `${conf}.ippools`];
    await until(`${node.place.name} has imported`, () => node.json(...args, '--yes'));
  }
  for (const pool of pools)
    await until('the migration has ended', () =>
      cluster[0]?.node.json('migration', 'end', pool.name),
    );
  return JSON.parse(readFileSync(conf, 'utf8')).ipam as object;
}
