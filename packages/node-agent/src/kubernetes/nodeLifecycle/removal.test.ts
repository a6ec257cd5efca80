import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must, ok } from '@hedgerow/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startApi } from '../../api/server.ts';
import { removalStep, testAgent } from '../../api/testAgent.ts';
import type { ForgetReport } from '../../contract/departures.ts';
import { removeDeletedMembers } from './removal.ts';
import { type ApiState, clientOf, podOn, silent, threeNodes, viewOf } from './testCluster.ts';

const force = removalStep('force-forget', ['b', 'c']);
const twoLost = viewOf([silent('b'), silent('c')], ['a'], threeNodes);

/** The orders that the agent gets, after the watch has shown `b` and `c` as deleted. */
async function ordersWith(
  state: ApiState,
  more: Partial<ForgetReport> = {},
  steps = [removalStep('forget', ['b']), force],
  restartedAtMs = new Map<string, number>(),
): Promise<unknown> {
  const runDir = mkdtempSync(join(tmpdir(), 'hedgerow-'));
  const owned = [{ pool: 'default', prefix: '10.244.1.0/24', size: 256 }];
  const aboutForget = (id: string) =>
    ok({
      ...silent(id),
      isConnected: false,
      lastHeardMs: null,
      owned,
      restMs: 0,
      state: 'none',
      ...more,
    } as ForgetReport);
  const forget = vi.fn(aboutForget);
  const agent = {
    ...testAgent,
    status: () => twoLost.status,
    members: () => twoLost.members,
    planRemoval: () => ok({ steps, withoutQuorum: [], unknown: [] }),
    aboutForget,
    forget,
  };
  const api = must(await startApi(runDir, agent));
  onTestFinished(async () => {
    await api.close();
    rmSync(runDir, { recursive: true });
  });
  const log = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  const signForceForget = async (_: unknown, ids: readonly string[]) =>
    ok(ids.map((id) => ({ member: id, heir: 'a', by: 'key', signature: 'AAAA' })));
  await removeDeletedMembers(
    { client: clientOf(state), runDir, log, signForceForget, revoke: vi.fn(), restartedAtMs },
    twoLost,
  );
  return forget.mock.calls;
}

test('automatic removal force-forgets without a hold-down, although pods of the deleted Nodes are still listed', async () => {
  const orders = [{ member: 'b' }, { member: 'c' }];
  expect(
    await ordersWith({ uids: ['a'], pods: [podOn('b', '10.244.1.2')] }, {}, [force]),
  ).toMatchObject([['b', { now: true, unsafe: { orders, allDestroyed: true } }]]);
});

test('automatic removal uses an ordinary forget while another silent member still has its Node', async () => {
  expect(await ordersWith({ uids: ['a', 'c'] })).toEqual([['b', { now: true }]]);
});

test('automatic removal pauses for five minutes after a member has started during its forget', async () => {
  const restartedAtMs = new Map<string, number>();
  const orders = () =>
    ordersWith(
      { uids: ['a', 'c'] },
      { state: 'refused', hasRestarted: true },
      [removalStep('forget', ['b'])],
      restartedAtMs,
    );
  expect([await orders(), await orders()]).toEqual([[], []]);
  restartedAtMs.set('b', (restartedAtMs.get('b') as number) - 300_000);
  expect(await orders()).toEqual([['b', { now: true }]]);
});

test.each([
  ['no address', {}],
  ['no sandbox', { conditions: [{ type: 'PodReadyToStartContainers', status: 'False' }] }],
])("automatic removal ignores Multus' annotation on a pod that has %s", async (_, status) => {
  const annotations = { 'k8s.v1.cni.cncf.io/network-status': '[{"ips":["10.244.1.2"]}]' };
  const pod = { metadata: { name: 'db', annotations }, spec: { nodeName: 'b' } };
  const ordersBeside = (more: object) =>
    ordersWith({
      uids: ['a', 'b2', 'c'],
      pods: [{ ...pod, status: { phase: 'Running', ...status, ...more } }],
    });
  expect(await ordersBeside({})).toEqual([['b', { now: true }]]);
  expect(await ordersBeside({ containerStatuses: [{ state: { running: {} } }] })).toEqual([]);
});

test.each<[string, ApiState, Partial<ForgetReport>]>([
  ['the watch was stale', { uids: ['a', 'b', 'c'] }, {}],
  ['a page of the Nodes fails', { uids: ['a', 'fails'] }, {}],
  ['the list of Nodes is empty', { uids: [] }, {}],
  ['the pods are not listed', { uids: ['a'], pods: null }, {}],
  ['a pod has an address', { uids: ['a', 'b2'], pods: [podOn('b', '10.244.1.2')] }, {}],
  ['the member has just connected', { uids: ['a'] }, { isConnected: true }],
  ["the member's agent refuses connections", { uids: ['a'] }, { answers: 'another key' }],
  ['the member has durable addresses', { uids: ['a'] }, { durable: 1 }],
])('automatic removal forgets no member if %s', async (_, state, report) => {
  expect(await ordersWith(state, report)).toEqual([]);
});

test('automatic removal force-forgets no member that was in contact a moment ago', async () => {
  expect(await ordersWith({ uids: ['a'] }, {}, [{ ...force, silentMs: 5_000 }])).toEqual([]);
});
