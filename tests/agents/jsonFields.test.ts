// What programs read of `status --json` and `map --json`: fields are only ever added.

import { afterEach, beforeEach, expect, it } from 'vitest';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { createNodes, formCluster, startReady } from '../support/processCluster.ts';
import { until } from '../support/until.ts';

let cleanup: Cleanup;
beforeEach(() => {
  cleanup = createCleanup();
});
afterEach(() => cleanup.run());

it('`status --json` and `map --json` have the fields that programs rely on', async () => {
  const [a, b] = await createNodes(cleanup, ['a', 'b']);
  const [first] = (await formCluster([a, b], ['default=10.78.0.0/24,block=28'], startReady))
    .started;
  const text = expect.any(String);
  const count = expect.any(Number);
  const addressing = { name: 'default', prefix: '10.78.0.0/24', blockLength: 28 };
  const pool = { pool: 'default', used: count, free: count, blocks: expect.any(Array) };
  const told = { version: text, upMs: count, clockAheadMs: count, pools: [pool] };
  const node = (name: string, state: string) => {
    const owned = [{ pool: 'default', addresses: count }];
    const addresses = { dial: expect.any(Array), nodeAddresses: expect.any(Array) };
    const link = state === 'connected' && { connectedAt: ['127.0.0.1'] };
    return { member: text, name, zone: '', state, ...addresses, ...link, owned, told };
  };
  await until('the first sees the second, which has taken what it gave', async () => {
    const { peers, waiting } = await first.status();
    return peers[0]?.connected === true && waiting.length === 0;
  });
  const status = await a.json<{ pools: readonly { holdings: readonly unknown[] }[] }>('status');
  expect(status).toStrictEqual({
    member: expect.stringMatching(/^12D3KooW/),
    name: 'a',
    cluster: 'hedgerow',
    network: expect.stringMatching(/^sha256:[0-9a-f]{64}$/),
    zone: '',
    version: expect.stringMatching(/^\d+\.\d+\.\d+(\+dev\.\w+)?$/),
    upMs: count,
    listen: [a.address],
    routes: 'none',
    state: 'ready',
    pools: [
      {
        ...addressing,
        holdings: expect.any(Array),
        free: { committed: count, reserve: count },
      },
    ],
    guardians: { epoch: 1, members: [], quorum: 1, reachable: 1, connections: [] },
    peers: [{ member: text, name: 'b', connected: true, lastHeardMs: count }],
    waiting: [],
    alarms: [],
    hasOpenBlock: true,
    checkpoint: {
      generation: 0,
      entries: count,
      dueAt: count,
      isOverdue: false,
    },
    notices: ['one-operator', 'few-keys'].map((code) => ({
      code,
      cause: text,
      args: expect.any(Object),
      severity: 'info',
      message: text,
      remedy: text,
      runbook: text,
    })),
    nodes: [node('a', 'here'), node('b', 'connected')],
  });
  const holdings = status.pools[0]?.holdings ?? [];
  expect(holdings.length).toBeGreaterThan(1);
  for (const holding of holdings) {
    const use = expect.stringMatching(/^(reserve|committed)$/);
    const prefix = expect.stringMatching(/^10\.78\.0\.\d+\/\d+$/);
    const common = { prefix, version: count, use, used: count, size: count };
    const isOpen = (holding as { readonly use: string }).use === 'committed';
    expect(holding).toStrictEqual(isOpen ? { ...common, usable: count } : common);
  }
  const map = await a.json<{ pools: readonly { pieces: readonly unknown[] }[] }>('map');
  const share = { member: text, name: text, addresses: count, share: count };
  expect(map).toStrictEqual({
    network: text,
    member: text,
    pools: [{ ...addressing, pieces: expect.any(Array), shares: [share, share] }],
    nodes: [node('a', 'here'), node('b', 'connected')],
  });
  for (const piece of map.pools[0]?.pieces ?? []) {
    expect(piece).toStrictEqual({ prefix: text, version: count, owner: text, disputed: false });
  }
});
