// The three ways to an address, behind one interface: the built plugin, the library, and the Docker driver.
// The Podman driver calls the plugin.

import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { openAllocator } from '@hedgerow/node-agent/allocator';
import {
  callDriver,
  requestBodies,
} from '../../../packages/node-agent/src/runtimes/docker/testing.ts';
import { callCni } from '../../support/cni.ts';
import { hedgerowIpam, type TestNode } from '../../support/testNode.ts';
import type { TestPool } from './pools.ts';
import type { Request } from './reference.ts';
import type { CallerName } from './scenario.ts';

/** An address, and the gateway that came with it. */
interface Allocation {
  readonly address: string;
  readonly gateway?: string | undefined;
}

/** One address for each chain and the way to release them, or the refusal's text. */
export type Outcome = { readonly given: readonly Allocation[]; end(): Promise<void> } | string;

/** The network of a scenario. */
export interface Network {
  readonly name: string;
  readonly chains: readonly (readonly TestPool[])[];
  /** The plugin's `ipam`, without the fallbacks. */
  readonly ipam: object;
}

type Caller = (node: TestNode, network: Network, request: Request) => Promise<Outcome>;

/** A request for an address that is in use takes this long. */
const waitMs = 8_000;

/** Where a node's Docker driver listens. */
export function driverSocket({ place }: TestNode): string {
  return join(place.stateDir, '..', 'driver.sock');
}

function fallbacksOf({ chains }: Network) {
  const withFallbacks = chains.filter((chain) => chain.length > 1);
  const names = withFallbacks.map((chain) => chain.map(({ name }) => name));
  return Object.fromEntries(names.map(([first, ...others]) => [first, others]));
}

function withoutLength(cidr: string): string {
  return cidr.replace(/\/.*/, '');
}

/** Calls the plugin as Multus does. */
function callPlugin(verb: 'ADD' | 'DEL', node: TestNode, network: Network, request: Request) {
  const { id, name = 'web-5d8f7c9b4-b9z4q', requested } = request;
  const nodeIpam = { runDir: node.place.runDir, waitMs, fallbackPools: fallbacksOf(network) };
  return callCni({
    plugin: hedgerowIpam,
    verb,
    containerId: id,
    config: { cniVersion: '1.0.0', name: network.name, ipam: { ...network.ipam, ...nodeIpam } },
    args: `IgnoreUnknown=1;K8S_POD_NAMESPACE=lab;K8S_POD_NAME=${name}${requested ? `;IP=${requested}` : ''}`,
  });
}

const plugin: Caller = async (node, network, request) => {
  const end = async () => {
    const { ok, answer } = await callPlugin('DEL', node, network, request);
    if (!ok) throw new Error(`DEL failed: ${JSON.stringify(answer)}`);
  };
  const { ok, answer } = await callPlugin('ADD', node, network, request);
  if (!ok) return end().then(() => JSON.stringify(answer));
  const ips = answer?.ips ?? [];
  return { given: ips.map((each) => ({ ...each, address: withoutLength(each.address) })), end };
};

const library: Caller = async ({ place }, network, { id, name, requested }) => {
  const allocator = must(openAllocator({ network: `${network.name}-lib`, runDir: place.runDir }));
  const allocated = await allocator.allocate({
    attachment: id,
    pools: network.chains.flatMap((chain) => chain[0]?.name ?? []),
    fallbackPools: fallbacksOf(network),
    waitMs,
    ...(name && { stickyName: name }),
    ...(requested && { requested: [requested] }),
  });
  if (!allocated.ok) return JSON.stringify(allocated.error);
  return {
    given: allocated.value,
    end: async () => void must(allocator.release({ attachment: id })),
  };
};

/** Docker asks for one family after the other, and releases the first if the second is refused. */
const docker: Caller = async (node, { chains }, { name, requested }) => {
  const call = (verb: string, body: object) => callDriver(driverSocket(node), verb, body);
  const allocations: { readonly poolId: string; readonly address: string }[] = [];
  const end = async () => {
    for (const { poolId, address } of allocations)
      await call('ReleaseAddress', requestBodies.release(poolId, address));
  };
  for (const [at, [pool]] of chains.entries()) {
    const { PoolID: poolId = '' } = await call(
      'RequestPool',
      requestBodies.pool(pool?.prefix ?? ''),
    );
    const mac = '02:42:00:00:00:01';
    const body = name
      ? requestBodies.named(poolId, mac, name)
      : requestBodies.container(poolId, mac);
    const answer = await call('RequestAddress', {
      ...body,
      Address: (at === 0 && requested) || '',
    });
    if (!answer['Address']) return end().then(() => JSON.stringify(answer));
    allocations.push({ poolId, address: withoutLength(answer['Address']) });
  }
  return { given: allocations, end };
};

export const callersByName: Readonly<Record<CallerName, Caller>> = { plugin, library, docker };
