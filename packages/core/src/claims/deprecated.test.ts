// Calls as a program written against release 623671a makes them.
import { describe, expect, it } from 'vitest';
import { parseAddress, parsePrefix } from '../address/index.ts';
import { must } from '../result.ts';
import * as claims from './index.ts';
import {
  addressTexts,
  createTestbed,
  podAttachment,
  refusalCode,
  smallPool,
  smallPool6,
} from './testbed.ts';

const address = (text: string) => must(parseAddress(text));
const prefix = (text: string) => must(parsePrefix(text));
const block = '10.244.1.0/30';

function createNode() {
  const { files, place } = createTestbed({ pools: [smallPool(block), smallPool6('fd00::10/126')] });
  const textAt = (path: string) => (files.readText(path, 4096) as { text: string }).text;
  const open = (name: string) =>
    must(claims.parsePoolFile(textAt(claims.poolFilePath(place, name))));
  const pool = open('default');
  const waits: string[] = [];
  let count = 0;
  const context = (id: string): claims.ClaimAttachContext => ({
    files,
    place,
    attachment: podAttachment(id),
    netns: '',
    wallMs: () => 1_000_000,
    newClaim: () => (count++).toString(16).padStart(64, '0'),
    waitForSpace(name) {
      waits.push(name);
      return false;
    },
  });
  const add = (id: string, request: Partial<claims.PoolWish> = {}) =>
    claims.attach(context(id), [{ pool, excluded: [], ...request }]);
  return { files, place, textAt, open, pool, waits, context, add };
}

describe('attach with newClaim', () => {
  it('fills a block, passes the pool name to waitForSpace, and respects the cooldown', () => {
    const { files, place, add, waits } = createNode();
    expect(new Set(['a', 'b', 'c', 'd'].flatMap((id) => addressTexts(add(id)))).size).toBe(4);
    claims.detach(files, place, podAttachment('a'));
    expect(add('e')).toMatchObject({ error: { code: 'no-space', shortage: { resting: 1 } } });
    expect(waits).toEqual(['default']);
  });

  it('refuses a repeated ADD with other-held, unless the caller sets repeat=answer', () => {
    const { add, context, pool } = createNode();
    const first = add('a');
    const other = address('10.244.1.3');
    expect([add('a'), add('a', { requested: other })].map(refusalCode)).toEqual([
      'other-held',
      'other-held',
    ]);
    const wishes = [{ pool, excluded: [], preferred: other }];
    expect(claims.attach({ ...context('a'), repeat: 'answer' }, wishes)).toEqual(first);
  });

  it('allocates a preferred address even in its cooldown', () => {
    const { files, place, add } = createNode();
    for (const id of ['a', 'b']) {
      expect(addressTexts(add(id, { preferred: address('10.244.1.2') }))).toEqual(['10.244.1.2']);
      claims.detach(files, place, podAttachment(id));
    }
  });

  it.each([
    ['in use', '10.244.1.2'],
    ['excluded', '10.244.1.3'],
    ['in no open block', '10.244.9.1'],
    ['outside the pool', 'fd00::11'],
  ])(
    'skips a preferred address that is %s, and honours the preference in the other pool',
    (_, text) => {
      const { add, context, pool, open, waits } = createNode();
      must(add('a', { requested: address('10.244.1.2') }));
      const attached = claims.attach(context('b'), [
        { pool: open('six'), excluded: [], preferred: address('fd00::12') },
        { pool, excluded: [prefix('10.244.1.3/32')], preferred: address(text) },
      ]);
      expect(addressTexts(attached)).toEqual(['fd00::12', '10.244.1.0']);
      expect(waits).toEqual([]);
    },
  );
});

it('undoClaim still accepts a whole claim record, and isHeld then returns false', () => {
  const { files, place, add } = createNode();
  const held = must(add('a'))[0] as claims.HeldAddress;
  expect(claims.isHeld(files, place, held)).toBe(true);
  claims.undoClaim(files, place, podAttachment('a'), held.claim, {
    record: { pool: held.pool, block: held.block, candidates: [held.address], netns: '' },
  });
  expect(claims.isHeld(files, place, held)).toBe(false);
});

it('isFull still accepts a pool and its exclusions as separate arguments', () => {
  const { pool } = createNode();
  expect(claims.isFull(pool, prefix(block), [], 3)).toBe(false);
  expect(claims.isFull(pool, prefix(block), [], 4)).toBe(true);
  expect(claims.isFull(pool, prefix(block), [prefix('10.244.1.0/31')], 2)).toBe(true);
});

it('writeAgentFile without confirmedSeconds advances that time only while the agent is ready', () => {
  const { files, place, textAt } = createNode();
  const bootId = place.boot.slice(place.root.length + 1);
  const file = {
    member: 'm',
    name: 'a',
    bootId,
    wasReady: true,
    reasons: [],
    forgetRestMs: 1,
    pools: {},
  };
  const beat = (uptimeSeconds: number, ready: boolean) => {
    claims.writeAgentFile(files, place.root, { ...file, uptimeSeconds, ready });
    return must(claims.parseAgentFile(textAt(claims.agentPath(place.root)))).confirmedSeconds;
  };
  expect([beat(5, false), beat(10, true), beat(15, false)]).toEqual([0, 10, 10]);
});

it.each([
  ['{"layout":1000}', 'newer-layout'],
  ['{', 'bad-file'],
])('parseAgentFile refuses %s as %s', (text, code) => {
  expect(claims.parseAgentFile(text)).toMatchObject({ error: { code } });
});

it('file names, owner hints and limits match the released API', () => {
  const { files, place } = createNode();
  expect(claims.addressName(address('fd00::1'))).toBe('fd00--1');
  expect(claims.parseAddressName('fd00--1')).toEqual(address('fd00::1'));
  claims.writeOwners(files, place, 'default', [{ prefix: prefix(block), name: 'birch' }]);
  expect(claims.ownerHint(files, place, 'default', address('10.244.1.1'))).toBe('birch');
  expect([claims.collectAfterMs, claims.maxOwnersBytes]).toEqual([60_000, 65_536]);
});
