import { must } from '@hedgerow/core';
import { expect, test } from 'vitest';
import { readPods } from '../kubernetes/index.ts';
import { unusedNetworkFindings } from './podNetwork.ts';
import { clientOf, viewOf } from './testCluster.ts';

const labels = { 'app.kubernetes.io/name': 'hedgerow', 'app.kubernetes.io/component': 'agent' };
const agentWith = (volume: string): object => ({
  metadata: { name: 'agent', labels },
  spec: { nodeName: 'a', hostNetwork: true, volumes: [{ name: volume }] },
});
const [primary, secondary] = [agentWith('cni-conf'), agentWith('cni-bin')];
const pod = (minute: number, ip?: string): object => ({
  metadata: { name: 'web', creationTimestamp: new Date(60_000 * minute).toISOString() },
  spec: { nodeName: 'a' },
  status: ip ? { phase: 'Running', podIPs: [{ ip }] } : { phase: 'Pending' },
});

test.each([
  ['the newest pod is in a pool', [primary, pod(2, '10.244.0.2'), pod(1, '10.42.0.2')], undefined],
  ['only an older one is', [pod(2, '10.42.0.2'), pod(1, '10.244.0.2'), primary], 'network-unused'],
  ['Hedgerow serves only secondary networks', [secondary, pod(1, '10.42.0.2')], undefined],
  ['its only pod has long waited for an address', [primary, pod(1)], 'pods-waiting'],
  ['its only pod is new', [primary, pod(9)], undefined],
  [
    'no pod has started after a waiting one',
    [primary, pod(2), pod(1, '10.244.0.2')],
    'pods-waiting',
  ],
  ['a pod has started after a waiting one', [primary, pod(1), pod(2, '10.244.0.2')], undefined],
])(
  "the check whether a Node's pods get addresses from Hedgerow gives the expected finding if %s",
  async (_, pods, code) => {
    const { byNode } = must(await readPods(clientOf({ uids: [], pods })));
    const { nodes } = viewOf([], ['a']);
    const found = unusedNetworkFindings(byNode, nodes, [{ prefix: '10.244.0.0/16' }], 600_000, {
      describePod: String,
    });
    expect(found.get('a')?.code).toBe(code);
  },
);
