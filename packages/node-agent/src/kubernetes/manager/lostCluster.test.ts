import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { decodeToken } from '../../member/identity/token/index.ts';
import { resolveStagedCluster } from '../../member/index.ts';
import { readSecret, secretValue, updateSecret } from '../client/index.ts';
import { type Roster, readRoster, writeRoster } from '../nodeLifecycle/index.ts';
import { type ApiState, clientOf, podOn, threeNodes } from '../nodeLifecycle/testCluster.ts';
import { ensureCluster } from './founding.ts';
import { recoverIfWithoutMember } from './lostCluster.ts';
import { withholdTokenIfRestored } from './restored.ts';
import type { Manager } from './settings.ts';

/** Creates a cluster on the Nodes `a`, `b` and `c`. Then the API has `state`, and a manager runs on the empty Node `n`. */
async function afterLoss(state: ApiState, recorded: Partial<Roster> = {}) {
  const home = mkdtempSync(join(tmpdir(), 'hedgerow-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const api = { uids: [] };
  const client = clientOf(api);
  const managerOn = (nodeName: string, deletedMeansDestroyed: boolean): Manager => {
    const config = {
      state: join(home, nodeName),
      run: join(home, 'run'),
      advertise: ['/ip4/127.0.0.1/tcp/1'],
      listen: [],
      nodeAddress: [],
      newCluster: { cluster: 'test', pools: ['default=10.244.0.0/16'], authorities: [] },
    };
    const secrets = { joinSecret: 'join', authoritySecret: 'authority', ttlMs: 60_000 };
    const log = { info: vi.fn(), warn: vi.fn() };
    return {
      ...secrets,
      client,
      log,
      context: { config, io: { env: {} } },
      nodeName,
      deletedMeansDestroyed,
    } as unknown as Manager;
  };
  const founder = managerOn('a', true);
  const network = `${must(await ensureCluster(founder.context, founder))?.network}`;
  const stored = must(await readRoster(client, 'join-roster'));
  must(await writeRoster(client, stored, { ...threeNodes, network, ...recorded }));
  Object.assign(api, state);
  const secret = async () => must(await readSecret(client, 'join'));
  const recover = async (name = 'n', isDestroyed = true) => {
    const result = await recoverIfWithoutMember(managerOn(name, isDestroyed));
    const { dial, invitation } = must(decodeToken(`${secretValue(await secret(), 'token')}`));
    return {
      dial,
      id: invitation.network,
      isNew: invitation.network !== network,
      error: result.ok ? undefined : result.error,
    };
  };
  const annotate = async (key: string, value: string) =>
    updateSecret(client, await secret(), { annotations: { [key]: value } });
  const joinWithOldToken = () => resolveStagedCluster(join(home, 'n'), network);
  const restore = async () => {
    const { metadata, data } = must(await readSecret(client, 'join-roster'));
    const copy = { metadata: { ...metadata, uid: 'restored' }, data };
    await client.request('PUT', '/api/v1/namespaces/hedgerow/secrets/join-roster', copy);
  };
  const isRestored = async () => must(await withholdTokenIfRestored(managerOn('n', true), network));
  return { recover, annotate, joinWithOldToken, restore, isRestored };
}

test("the manager creates exactly one new cluster once all members' Nodes are deleted, even if their names are reused", async () => {
  const { recover } = await afterLoss({ uids: ['n', 'b2'] });
  const { id, isNew } = await recover();
  expect(isNew).toBe(true);
  expect(await recover('b')).toMatchObject({ id });
});

test("the manager keeps its new cluster when the agent's pod tries the old token again", async () => {
  const { recover, joinWithOldToken } = await afterLoss({ uids: ['n'] });
  const { id } = await recover();
  joinWithOldToken();
  expect(await recover()).toMatchObject({ id });
});

const agent = podOn('x', '192.0.2.9', { 'app.kubernetes.io/component': 'agent' });

test.each<[string, ApiState, Partial<Roster>]>([
  ['a member has its Node', { uids: ['n', 'c'] }, {}],
  ['a page of the Nodes fails', { uids: ['n', 'fails'] }, {}],
  ['the list of Nodes is empty', { uids: [] }, {}],
  ['the pods are not listed', { uids: ['n'], pods: null }, {}],
  ['a pod has an address', { uids: ['n'], pods: [podOn('b', '10.244.1.2')] }, {}],
  ['an agent runs', { uids: ['n', 'x'], pods: [agent] }, {}],
  ['it had durable addresses', { uids: ['n'] }, { remainder: 'durable addresses' }],
  ['its members were not recorded', { uids: ['n'] }, { network: 'other' }],
])(
  'the manager does not replace a seemingly lost cluster with a new one if %s',
  async (_, state, recorded) => {
    const { recover } = await afterLoss(state, recorded);
    expect(await recover()).toMatchObject({ isNew: false });
  },
);

test('by default, the manager replaces a lost cluster only after the operator sets the advised annotation', async () => {
  const { recover, annotate } = await afterLoss({ uids: ['n'] });
  const { error, isNew } = await recover('n', false);
  expect([isNew, error?.code]).toEqual([false, 'cluster-lost']);
  const [, key = '', value = ''] = /secret join (\S+)=(\S+)`/.exec(`${error?.message}`) ?? [];
  await annotate(key, 'an earlier cluster');
  expect(await recover('n', false)).toMatchObject({ isNew: false });
  await annotate(key, value);
  expect(await recover('n', false)).toMatchObject({ isNew: true });
});

test('a roster restored from another Kubernetes cluster causes no new cluster, even with nodes.deletedMeansDestroyed', async () => {
  const { recover, restore, isRestored } = await afterLoss({ uids: ['n', 'a2', 'b2', 'c2'] });
  await restore();
  expect(await isRestored()).toBe(true);
  expect(await recover()).toMatchObject({
    isNew: false,
    dial: [expect.stringMatching(/^withheld/)],
    error: { code: 'cluster-lost' },
  });
});

test('a restored roster is trusted if one of its Nodes still exists', async () => {
  const { restore, isRestored } = await afterLoss({ uids: ['n', 'c'] });
  await restore();
  expect(await isRestored()).toBe(false);
});

test('the manager points the join token at a remaining member if all its sponsors are gone', async () => {
  const { recover } = await afterLoss({ uids: ['n', 'c'] });
  expect(await recover()).toMatchObject({ dial: ['/ip4/192.0.2.2/tcp/1'] });
});
