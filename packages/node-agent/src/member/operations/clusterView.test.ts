// The cluster view, with members whose replies the test chooses.
import { must } from '@hedgerow/core';
import { expect, test } from 'vitest';
import type { AddressPage, ClusterViewMethods } from '../../contract/clusterView.ts';
import { answerQuery } from '../addresses/addressQueries.ts';
import { noBlockUser } from '../feature.ts';
import type { Parts } from '../runtime/parts.ts';
import { clusterViewMethods } from './clusterView.ts';
import { createMethodContext } from './guard.ts';

const row = {
  address: '10.0.0.9',
  pool: 'p',
  block: '10.0.0.0/28',
  network: 'n',
  container: 'c',
  interface: 'e',
};

/** Member `m<N>` owns 10.0.N.0/24. */
function viewOf(
  count: number,
  reply: (question: { after?: string }) => unknown,
): ClusterViewMethods {
  const pieces = Array.from({ length: count }, (_, at) => ({
    owner: `m${at}`,
    prefix: `10.0.${at}.0/24`,
  }));
  const each = <T>(value: T) => new Map(pieces.map(({ owner }) => [owner, value]));
  const view = { pieces: () => pieces, shares: () => each(256n), lookup: () => pieces[0] };
  const pool = { name: 'p', prefix: '10.0.0.0/16', blockLength: 28, subnet: 'pool' };
  const pools = { current: new Map([['p', pool]]) };
  const parts = {
    blocks: { ...noBlockUser, pools: () => [pool] },
    shell: { state: { member: 'self', peers: each({ connected: true }) } },
    env: {
      replica: {
        view,
        pools,
        members: new Map(),
        present: each({}),
        admissions: { members: () => [] },
      },
    },
    runDirectory: { listAddresses: async () => [] },
    transport: {
      query: async (_: string, bytes: Buffer) =>
        Buffer.from(JSON.stringify(reply(JSON.parse(`${bytes}`)))),
    },
  } as unknown as Parts;
  const tasks = {} as Parts['tasks'];
  return clusterViewMethods(createMethodContext(parts, new AbortController().signal), tasks);
}

async function listAll(view: ClusterViewMethods, cursor?: string): Promise<AddressPage> {
  const page = must(await view.listClusterAddresses({ cursor }));
  if (page.next === undefined) return page;
  const { addresses, missing } = await listAll(view, page.next);
  return { addresses: [...page.addresses, ...addresses], missing: [...page.missing, ...missing] };
}

test("the cluster's address list reads two pages from each of 40 members, and marks addresses that they do not own", async () => {
  const view = viewOf(40, ({ after }) => ({ rows: [row], ...(!after && { next: row.address }) }));
  const { addresses, missing } = await listAll(view);
  expect([addresses.length, missing]).toEqual([80, []]);
  expect(addresses.filter(({ unowned }) => !unowned).map(({ node }) => node.member)).toEqual([
    'm0',
    'm0',
  ]);
});

test.each([
  ['no object', null],
  ['a malformed address', { rows: [{ ...row, address: '10.0.0' }] }],
  ['a long name', { rows: [{ ...row, pod: 'x'.repeat(513) }] }],
  ['too many rows', { rows: Array(501).fill(row) }],
  ['too many unreachable hosts', { rows: [], unreachable: Array(501).fill('m1') }],
  ['endless pages', { rows: [], next: row.address }],
])(
  "the cluster's address list reports an invalid reply for a member that sends %s",
  async (_, reply) => {
    expect(await listAll(viewOf(1, () => reply))).toMatchObject({
      addresses: [],
      missing: [{ member: 'm0', name: '', reason: 'invalid-reply' }],
    });
  },
);

test("the cluster's address list says which peers each member cannot reach, unless an older agent omits that", async () => {
  const own = { member: 'self', unreachable: [] };
  const current = await listAll(viewOf(1, () => ({ rows: [], unreachable: ['m7'] })));
  expect(current.reachability).toContainEqual({ member: 'm0', unreachable: ['m7'] });
  expect((await listAll(viewOf(1, () => ({ rows: [] })))).reachability).toEqual([own]);
});

test("pool totals cap a member's reported counts at what it owns, and reuse cached replies in a large cluster", async () => {
  let asked = 0;
  const zeros = { kept: '0', cooldown: '0', heldDown: '0', withheld: '0', disallowed: '0' };
  const view = viewOf(100, () => {
    asked += 1;
    return [{ pool: 'p', inUse: '1', free: '999999', ...zeros }];
  });
  await view.poolTotals();
  expect(must(await view.poolTotals())).toMatchObject([{ inUse: '100', free: `${25_600 - 102}` }]);
  expect(asked).toBe(100);
});

test("the cluster's address list refuses a malformed cursor, and a node ignores a malformed query", async () => {
  expect(await viewOf(1, () => null).listClusterAddresses({ cursor: 'x' })).toMatchObject({
    error: { code: 'bad-option' },
  });
  for (const text of ['', '{', '{"type":"show","address":"x"}'])
    expect(await answerQuery({} as Parts, Buffer.from(text))).toBeUndefined();
});
