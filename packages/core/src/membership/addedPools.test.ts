// Which added pools take effect, and which requests to add one are still pending.
import { beforeEach, expect, test } from 'vitest';
import { fakeSigner } from '../crypto/index.ts';
import { signAddition, signProperties } from '../entries/clusterEntry.ts';
import type { SignedAddition } from '../entries/types.ts';
import type { Added } from '../ownership/types.ts';
import type { Pool } from '../pool/types.ts';
import { Admissions } from './admissions.ts';
import { Pools } from './pools.ts';
import { roots, vote } from './testAdmissions.ts';

const network = `sha256:${'0'.repeat(64)}`;
const born: Pool = { name: 'lan', prefix: '192.0.2.0/24', blockLength: 28, subnet: 'pool' };

function request(name: string, prefix: string, sequence: number = 1, writer: string = 'A') {
  const pool = { name, prefix, blockLength: 26, subnet: 'pool' } as const;
  return signAddition(fakeSigner(writer), { network, sequence, pool });
}

let admissions: Admissions;
let added: Added[];
let pools: Pools;
beforeEach(() => {
  admissions = new Admissions(roots);
  added = [];
  pools = new Pools([born], admissions.authorities, { added });
});

const names = (): readonly string[] => [...pools.current.values()].map(({ prefix }) => prefix);
const wanted = (): readonly string[] => pools.wanted.map(({ body }) => body.pool.prefix);
const add = (addition: SignedAddition, version: number, record: string): unknown =>
  added.push({ addition, version, record });

test('of two added pools that overlap or share a name, the one with the earlier record wins, in any order of arrival', () => {
  add(request('b', '10.0.0.0/8'), 3, 'r3');
  expect(names()).toEqual([born.prefix, '10.0.0.0/8']);
  add(request('a', '10.1.0.0/16'), 2, 'r2');
  add(request('b', '10.3.0.0/16'), 4, 'r4');
  add(request('c', '10.2.0.0/16'), 4, 'r5');
  add(request('c', '10.4.0.0/16'), 4, 'r1');
  expect(names()).toEqual([born.prefix, '10.1.0.0/16', '10.4.0.0/16', '10.3.0.0/16']);
});

test('an added pool outlives the authority that requested it, and one without an authority is ignored', () => {
  add(request('more', '10.1.0.0/16', 1, 'A'), 2, 'r2');
  add(request('evil', '10.2.0.0/16', 1, 'Z'), 3, 'r3');
  expect(names()).toEqual([born.prefix, '10.1.0.0/16']);
  admissions.add(vote('A', 2, 'B'));
  expect(names()).toEqual([born.prefix, '10.1.0.0/16']);
});

test('properties that arrive before their pool apply once it is added', () => {
  const body = { network, pool: 'more', sequence: 4, properties: { quota: 40 } };
  pools.add(signProperties(fakeSigner('A'), body));
  expect(pools.current.size).toBe(1);
  add(request('more', '10.1.0.0/16'), 2, 'r2');
  expect(pools.current.get('more')).toMatchObject({ quota: 40 });
  expect(pools.nextSequence({ name: 'more' })).toBe(5);
});

test('a request to add a pool is pending until it is fulfilled, becomes impossible, or is replaced by a later one', () => {
  for (const each of [
    request('more', '10.1.0.0/16'),
    request('wide', '10.0.0.0/8'),
    request('x', '10.7.0.0/16', 1, 'Z'),
  ])
    pools.add(each);
  expect(wanted()).toEqual(['10.1.0.0/16', '10.0.0.0/8']);
  expect(pools.nextSequence({ name: 'more' })).toBe(2);
  pools.add(request('more', '10.2.0.0/16', 2));
  expect(wanted()).toEqual(['10.2.0.0/16', '10.0.0.0/8']);
  add(request('more', '10.2.0.0/16', 2), 2, 'r2');
  expect(wanted()).toEqual([]);
});
