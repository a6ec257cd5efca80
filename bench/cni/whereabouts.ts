// whereabouts with its default settings, on an API server of its own. Each call takes a cluster-wide lease, and then patches one
// object that lists all allocations. In its favor, etcd's files are in memory, the administrator's credentials exempt it from rate
// limits, and the allocated addresses have short container ids and no overlap reservations.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../../tests/support/until.ts';
import type { Allocator } from './allocators.ts';
import type { ApiServer } from './apiServer.ts';
import { type Caller, subnet } from './caller.ts';

const group = 'whereabouts.cni.cncf.io';
const version = 'v1alpha1';

/** Defines its two resources. Each network has a namespace of its own, because every call lists all pools of its namespace. */
export async function whereabouts(
  caller: Caller,
  api: ApiServer,
  plugin: string,
  range: string = subnet,
): Promise<Allocator> {
  const path = caller.install(plugin);
  const string = { type: 'string' };
  const allocationSchema = {
    type: 'object',
    properties: { id: string, podref: string, ifname: string },
  };
  const allocations = { type: 'object', additionalProperties: allocationSchema };
  await defineResource(api, 'IPPool', { range: string, allocations });
  await defineResource(api, 'OverlappingRangeIPReservation', { podref: string, ifname: string });
  // For five seconds after a definition, the API server delays each creation of such a resource by two.
  await sleep(5000);
  // The plugin fails without a file of defaults.
  const defaults = join(caller.directory(), 'whereabouts.conf');
  writeFileSync(defaults, JSON.stringify({ log_level: 'error' }));
  let networks = 0;
  return {
    name: 'whereabouts',
    async network(allocated) {
      const namespace = `network-${networks++}`;
      await api.ask('/api/v1/namespaces', { metadata: { name: namespace } });
      const pools = `/apis/${group}/${version}/namespaces/${namespace}/ippools`;
      const pool = ipPoolResource(range, allocated);
      await api.ask(`${pools}?fieldManager=whereabouts`, pool);
      const program = caller.program(path, {
        type: 'whereabouts',
        range,
        configuration_path: defaults,
        kubernetes: { kubeconfig: api.kubeconfig(namespace) },
      });
      return {
        ...program,
        async unreleased() {
          const { spec } = JSON.parse(await api.ask(`${pools}/${pool.metadata.name}`));
          return Object.keys(spec.allocations).length - allocated;
        },
      };
    },
  };
}

/** A pool is named after its range, and lists allocations by their offset in it. */
function ipPoolResource(range: string, allocated: number) {
  const allocations = Array.from({ length: allocated }, (_, at) => [
    at + 1,
    { id: `held${at}`, podref: `default/held${at}`, ifname: 'eth0' },
  ]);
  return {
    apiVersion: `${group}/${version}`,
    kind: 'IPPool',
    metadata: { name: range.replace('/', '-') },
    spec: { range, allocations: Object.fromEntries(allocations) },
  };
}

async function defineResource(api: ApiServer, kind: string, properties: object): Promise<void> {
  const plural = `${kind.toLowerCase()}s`;
  const openAPIV3Schema = { type: 'object', properties: { spec: { type: 'object', properties } } };
  await api.ask('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      names: { kind, plural },
      scope: 'Namespaced',
      versions: [{ name: version, served: true, storage: true, schema: { openAPIV3Schema } }],
    },
  });
  await until(`${plural} are served`, () => api.ask(`/apis/${group}/${version}/${plural}`));
}
