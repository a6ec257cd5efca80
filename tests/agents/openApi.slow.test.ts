// Real agents answer as their /openapi.json says, with no undeclared field.
import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { must } from '@hedgerow/core';
import { encodeEntry, signAddition, signProperties } from '@hedgerow/core/internal/entries';
import { openAllocator } from '@hedgerow/node-agent/allocator';
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  type CallArguments,
  callAgent,
  type OutputOf,
  type RouteName,
} from '../../packages/node-agent/src/api/client.ts';
import { apiSocketPath } from '../../packages/node-agent/src/api/handle.ts';
import { operations } from '../../packages/node-agent/src/api/operations.ts';
import { startApi } from '../../packages/node-agent/src/api/server.ts';
import {
  createValidator,
  type Validator,
} from '../../packages/node-agent/src/api/testValidator.ts';
import {
  createKey,
  loadAuthorityKey,
  signerOf,
} from '../../packages/node-agent/src/member/identity/keys/index.ts';
import { CheckpointCluster } from '../support/checkpointCluster.ts';
import { createCleanup } from '../support/cleanup.ts';
import { until } from '../support/until.ts';

/** These routes need a Byzantine member's dispute, and the daemon. api/operations.test.ts validates sample answers. */
const UNREACHED = ['GET /v1/disputes/ruling', 'POST /v1/disk/confirm'];

const cleanup = createCleanup();
const cluster = new CheckpointCluster(cleanup);
const runDir = join(cluster.home, 'alder/run');
const covered = new Set<string>();
let validate: Validator;

beforeAll(async () => {
  await cluster.form('birch', 'cedar');
  const api = must(await startApi(runDir, cluster.agent('alder')));
  cleanup.add('the local API', () => api.close());
  const request = get({ socketPath: apiSocketPath(runDir), path: '/openapi.json', agent: false });
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  validate = createValidator((await json(response)) as object);
});
afterAll(() => cleanup.run());

/** Calls a route that must succeed, and validates the answer. */
async function call<Name extends RouteName>(
  route: Name,
  ...input: CallArguments<Name>
): Promise<OutputOf<Name>> {
  const answer = must(await callAgent(runDir, route, ...input));
  expect.soft(validate(route, answer)).toEqual([]);
  covered.add(route);
  return answer;
}

it('the response validator rejects an undeclared field, at any depth', () => {
  const status = cluster.agent('alder').status();
  for (const more of [{ extra: 1 }, { guardians: { ...status.guardians, extra: 1 } }])
    expect(validate('GET /v1/status', { ...status, ...more })).toEqual([
      expect.stringContaining('"additionalProperty":"extra"'),
    ]);
});

it('every response of the local API matches its OpenAPI document', async () => {
  const signer = signerOf(must(loadAuthorityKey(join(cluster.home, 'alder/state/authority.key'))));
  const writer = signer.member;
  await cluster.advance(1);
  // The cluster may make another checkpoint between the two calls.
  await until('the current checkpoint is taken', async () => {
    const { checkpoint } = await call('GET /v1/status');
    return call('POST /v1/checkpoint/take', { id: checkpoint?.id ?? '' });
  });

  await call('GET /v1/pools/change', { pool: 'default', set: 'rest=1m', writer });
  const prepared = await call('POST /v1/pools/prepare', {
    pool: 'default',
    set: ['exclude+=10.70.255.250'],
    writer,
  });
  const signedChange = encodeEntry(signProperties(signer, prepared.change));
  await call('POST /v1/members', { entries: [Buffer.from(signedChange).toString('base64')] });
  await call('POST /v1/pools/confirm', {
    attempt: prepared.attempt,
    pool: 'default',
    sequence: prepared.change.sequence,
    properties: ['exclude'],
  });
  await call('GET /v1/pools/growth', { pool: 'default', prefix: '10.70.0.0/15', writer });
  async function addPool(pool: string): Promise<void> {
    const { addition } = await call('GET /v1/pools/addition', { pool, writer });
    const entry = Buffer.from(encodeEntry(signAddition(signer, addition))).toString('base64');
    await call('POST /v1/members', { entries: [entry] });
  }
  await addPool('unused=10.79.0.0/24,disabled=true');
  await until('the pool can be removed', () =>
    call('GET /v1/pools/removal', { pool: 'unused', writer }),
  );
  await until('all confirm the level', () =>
    call('POST /v1/pools/removal', { pool: 'unused', writer }),
  );
  await addPool('named=10.72.0.0/24,block=32,sticky=10m');

  const allocator = must(openAllocator({ runDir, network: 'pods' }));
  const wish = { attachment: 'web', pools: ['named'], pod: 'lab/web', stickyName: 'lab/web' };
  const [held] = await until('the new pool allocates', async () =>
    must(await allocator.allocate(wish)),
  );
  const address = held?.address ?? '';
  await call('GET /v1/pools');
  await call('GET /v1/addresses');
  await call('GET /v1/address', { address });
  await call('GET /v1/cluster/address', { address });
  await call('GET /v1/cluster/addresses');
  await call('GET /v1/cluster/totals');
  await call('GET /v1/cluster/live', { prefixes: '10.71.0.0/16' });
  await call('POST /v1/cluster/duplicates', {});
  await call('POST /v1/reconnect', await call('POST /v1/tokens', {}));
  await call('POST /v1/roster', { members: [] });
  await call('GET /v1/block', { block: `${address}/32` });
  await call('POST /v1/gc', { dryRun: true });
  await call('POST /v1/address/release', { address, force: true });
  await until('the address follows its name', () =>
    call('POST /v1/address/drop-name', { address }),
  );
  await call('POST /v1/durable', { name: 'a/b', pools: ['named'] });
  await call('POST /v1/durable/export', { format: 'csv' });
  await call('POST /v1/durable/import', { data: '[]' });
  await call('GET /v1/durable');
  await call('POST /v1/durable/find', { name: 'a/b' });
  await call('POST /v1/durable/release', { name: 'a/b' });
  const peer = { name: 'peer', value: { owner: 'sales' } };
  await expect(call('POST /v1/durable', { ...peer, pools: ['named'] })).rejects.toThrow(
    /stores values/,
  );
  await addPool('vpn=10.73.0.0/24,durable=only');
  const stored = await until('the name log serves', () =>
    call('POST /v1/durable', { ...peer, pools: ['vpn'] }),
  );
  expect(stored).toMatchObject([peer]);
  const change = { name: 'peer', newName: 'moved', value: null, ifRevision: stored[0]?.revision };
  expect(await call('POST /v1/durable/update', change)).toMatchObject([
    { name: 'moved', value: null },
  ]);
  await call('GET /v1/run-dir/loss');
  await call('POST /v1/run-dir/loss', { ignoreBlind: true });

  await until('all confirm the fence', () =>
    call('POST /v1/migrations', { pool: 'default', step: 'begin', range: ['10.70.9.0/24'] }),
  );
  await call('GET /v1/migrations');
  await call('GET /v1/nodes');
  await until('birch answers', () =>
    call('GET /v1/node/alarms', { member: cluster.agent('birch').member }),
  );
  await until('birch reports its routes', () =>
    call('GET /v1/node/routes', { member: cluster.agent('birch').member }),
  );
  await until('birch reports its health', () =>
    call('GET /v1/node/health', { member: cluster.agent('birch').member }),
  );
  await call('GET /v1/map');
  await call('GET /v1/names');
  await call('GET /v1/disputes');

  await call('POST /v1/tokens', { uses: 2 });
  const [token] = await call('GET /v1/tokens');
  await call('POST /v1/tokens/revoke', { id: token?.id ?? '' });
  await call('GET /v1/members');
  await call('GET /v1/members/revocation', { member: 'birch' });
  await call('GET /v1/authorities');
  await call('GET /v1/authorities/vote', {
    keys: `${writer},${createKey().member}`,
    voter: writer,
  });
  await call('POST /v1/key');

  await cluster.stop('cedar');
  await call('POST /v1/forget', { member: 'cedar' });
  await call('GET /v1/forget', { member: 'cedar' });
  await call('POST /v1/drains', { draining: [], deleted: [] });
  await call('GET /v1/drains');
  await call('POST /v1/forget/plan', {});
  await call('POST /v1/members/leave', { member: 'birch' });
  await call('POST /v1/leave');
  await call('GET /v1/leave');
  // By now the status has a migration, an unreachable peer and waiting codes.
  await call('GET /v1/status');
  await call('GET /v1/events');

  const routes = operations.map(({ method, path }) => `${method} ${path}`);
  expect(
    routes.filter((route) => !covered.has(route)),
    'call these routes above',
  ).toEqual(UNREACHED);
});
