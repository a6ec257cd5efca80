import { must } from '@hedgerow/core';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { readPods } from '../client/index.ts';
import { createRuntimeCheck } from './podNetwork.ts';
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

const { nodes } = viewOf([], ['a']);
const pools = [{ prefix: '10.244.0.0/16' }];

beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'], now: 600_000 }));
afterEach(() => void vi.useRealTimers());

/** Lists all pods once, and returns a function that checks the Node with that list. */
async function checkAfterList(api: { uids: []; pods: object[] | null }) {
  const { byNode } = must(await readPods(clientOf(api)));
  const check = createRuntimeCheck(clientOf(api), { describePod: String });
  return async () => (await check(byNode, nodes, pools)).get('a')?.code;
}

test.each([
  ['the newest pod is in a pool', [primary, pod(2, '10.244.0.2'), pod(1, '10.42.0.2')], undefined],
  ['only an older one is', [pod(2, '10.42.0.2'), pod(1, '10.244.0.2'), primary], 'network-unused'],
  ['Hedgerow serves only secondary networks', [secondary, pod(1, '10.42.0.2')], undefined],
  ['its only pod has long waited for an address', [primary, pod(1)], 'pods-waiting'],
  [
    'its only pod has long waited for the scheduler',
    [
      primary,
      { ...pod(1), status: { phase: 'Pending', startTime: new Date(590_000).toISOString() } },
    ],
    undefined,
  ],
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
    const check = await checkAfterList({ uids: [], pods });
    expect(await check()).toBe(code);
  },
);

test.each([
  ['has started', [primary, pod(9, '10.244.0.2')], undefined],
  ['still waits', [primary, pod(9)], 'pods-waiting'],
  ['cannot be listed', null, undefined],
])(
  'a pod that was new in an old list is blamed only if it still waits: it %s',
  async (_, later, code) => {
    const api: Parameters<typeof checkAfterList>[0] = { uids: [], pods: [primary, pod(9)] };
    const check = await checkAfterList(api);
    api.pods = later;
    vi.setSystemTime(1_200_000);
    expect(await check()).toBe(code);
    api.pods = [primary, pod(9, '10.244.0.2')];
    expect(await check()).toBeUndefined();
  },
);
