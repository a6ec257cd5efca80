import { must } from '@hedgerow/core';
import { expect, it } from 'vitest';
import { createPodComparison } from './duplicatePods.ts';
import { clientOf, silent, viewOf } from './testCluster.ts';

const pools = [{ name: 'default', prefix: '10.1.0.0/16' }];
const bothNodes = viewOf([], ['a', 'b']);

function pod(
  name: string,
  nodeName: string,
  { ip = '10.1.0.7', phase = 'Running', metadata = {}, hostNetwork = false } = {},
): object {
  return {
    metadata: { namespace: 'shop', name, ...metadata },
    spec: { nodeName, hostNetwork },
    status: { phase, podIPs: [{ ip }] },
  };
}

/** The alarms after these consecutive lists, each after its Node's name. */
async function alarmsAfter(
  lists: readonly object[][],
  owner = 'b',
  view = bothNodes,
): Promise<readonly string[]> {
  const api = { uids: ['a', 'b'], pods: [] as object[] };
  const compare = createPodComparison(clientOf(api), async () => owner);
  let lines: readonly string[] = [];
  for (const pods of lists) {
    api.pods = pods;
    lines = must(await compare(pools, view)).alarms.map(
      ([node, { message }]) => `${node}: ${message}`,
    );
  }
  return lines;
}

const [web, db] = [pod('web', 'a'), pod('db', 'b')];
const twice = (...pods: object[]): object[][] => [pods, pods];

it("two pods with one address raise an alarm on both Nodes, which advises keeping the pod on the address's owner", async () => {
  const message =
    '10.1.0.7 is in use twice: by shop/db on b, and by shop/web on a. Packets may reach either. Stop shop/web on a';
  expect(await alarmsAfter(twice(web, db))).toEqual([`a: ${message}`, `b: ${message}`]);
  expect(await alarmsAfter([...twice(web, db), [db]])).toEqual([]);
});

it('the duplicate alarm advises stopping the newer pod if neither Node owns the address', async () => {
  const created = (year: number) => ({
    metadata: { creationTimestamp: `${year}-01-01T00:00:00Z` },
  });
  const pods = twice(pod('new', 'a', created(2026)), pod('old', 'b', created(2025)));
  expect((await alarmsAfter(pods, 'c'))[0]).toContain('Stop shop/new on a');
});

it.each([
  ['is silent, but not forgotten', true, false, 2],
  ['was forgotten, but its kubelet reports', false, true, 2],
  ['is silent, and was forgotten', true, true, 0],
])(
  'a pod counts as a duplicate unless its Node is known to be off: it %s',
  async (_, isSilent, isGone, count) => {
    const view = viewOf([silent('b', { isGone })], ['a', 'b']);
    const nodes = new Map([...view.nodes].map(([name, node]) => [name, { ...node, isSilent }]));
    expect(await alarmsAfter(twice(web, db), 'a', { ...view, nodes })).toHaveLength(count);
  },
);

it('the pods of two different VMs with one address raise a duplicate alarm', async () => {
  const pods = twice(pod('virt-launcher-one-bcdfg', 'a'), pod('virt-launcher-two-hjklm', 'b'));
  expect(await alarmsAfter(pods)).toHaveLength(2);
});

it.each([
  ['a migrating VM', twice(pod('virt-launcher-vm-bcdfg', 'a'), pod('virt-launcher-vm-hjklm', 'b'))],
  ['a finished pod', twice(db, pod('job', 'a', { phase: 'Succeeded' }))],
  ['a failed pod', twice(db, pod('job', 'a', { phase: 'Failed' }))],
  ['a terminating pod', twice(db, pod('web', 'a', { metadata: { deletionTimestamp: 'now' } }))],
  ['an address that has just moved', [[web], [web, db]]],
  ['a pod of a deleted Node', twice(db, pod('web', 'c'))],
  ["a pod on the host's network", twice(db, pod('web', 'a', { hostNetwork: true }))],
  [
    'an address outside the pools',
    twice(pod('web', 'a', { ip: '10.2.0.7' }), pod('db', 'b', { ip: '10.2.0.7' })),
  ],
])('the duplicate pod check raises no alarm for %s', async (_, lists) => {
  expect(await alarmsAfter(lists)).toEqual([]);
});
