// The order of core's `claims/allocation/choose.ts`, through the plugin. The test writes the agent's files in its place.
import { must } from '@hedgerow/core';
import { parseAddress, prefixOf } from '@hedgerow/core/address';
import {
  nameKey,
  publishBlock,
  publishPool,
  readWanted,
  sweep,
  writeStickyNames,
} from '@hedgerow/core/internal/claims';
import { type Pool, parsePoolSpec } from '@hedgerow/core/internal/pool';
import { describe, expect, test } from 'vitest';
import { createTestNode, envOf } from '../testPort.ts';
import { config, del, ips } from './testVerbs.ts';

const chain = { pools: ['a'], fallbackPools: { a: ['b'] } };

/** Pools `a`, `b` and `v6` with two addresses each, all open on this node. */
function stage(isSingle: boolean, sticky = 'sticky=1h') {
  const node = createTestNode();
  const { files, place } = node;
  const bases = { a: '10.1.0.', b: '10.2.0.', v6: 'fd01::' };
  const open = (name: keyof typeof bases, last: number, bits = 0): void => {
    const length = (name === 'v6' ? 128 : 32) - bits;
    publishBlock(files, place, name, prefixOf(`${bases[name]}${last}/${length}`));
  };
  const set = (name: keyof typeof bases, settings: string): void => {
    const bits = name === 'v6' ? 128 : 32;
    const spec = `${name}=${bases[name]}0/${bits - 8},block=${isSingle ? bits : bits - 1},${settings}`;
    const pool: Pool = must(parsePoolSpec(spec));
    publishPool(files, place, pool, 30_000);
    writeStickyNames(files, place, name, { seenAtMs: 0, lines: [] });
  };
  for (const name of ['a', 'b', 'v6'] as const) {
    set(name, sticky);
    for (const last of isSingle ? [4, 5] : [4]) open(name, last, isSingle ? 0 : 1);
  }
  const call = (id: string, pod: string, ipam: object = chain, more: object = {}) => {
    node.clock.passedMs += 1;
    node.writeAgent({});
    const args = { CNI_ARGS: `K8S_POD_NAMESPACE=lab;K8S_POD_NAME=${pod}` };
    return node.call(envOf('ADD', id, args), config(ipam, more));
  };
  const start = (...given: Parameters<typeof call>): string =>
    ips(call(...given))
      .map((cidr) => cidr.split('/')[0])
      .join();
  /** Lists an address that another node owns for `db-0`. */
  const list = (pool: string, at: string, state: 'used' | 'released'): void => {
    const key = nameKey({ network: 'pods', containerId: '', ifname: '' }, 'lab/db-0:eth0');
    const untilMs = state === 'used' ? 0 : node.clock.passedMs + 60_000;
    const line = { address: must(parseAddress(at)), key, untilMs, state, node: 'birch' };
    writeStickyNames(files, place, pool, { seenAtMs: node.clock.passedMs, lines: [line] });
  };
  return { node, set, open, call, start, list, stop: (id: string) => del(node, id) };
}

describe.each([
  ['single-address blocks', true],
  ['larger blocks', false],
])('sticky pools with %s', (_, isSingle) => {
  test("ADD prefers a free fallback address to other names' sticky addresses, which it then takes in pool order", () => {
    const { start, stop } = stage(isSingle);
    const [one, two] = [start('1', 'db-0'), start('2', 'db-1')];
    stop('2');
    expect([start('3', 'db-2'), start('4', 'db-3')]).toEqual(['10.2.0.4', '10.2.0.5']);
    stop('3');
    stop('1');
    expect(start('5', 'db-0')).toBe(one);
    expect([start('6', 'new-0'), start('7', 'new-1')]).toEqual([two, '10.2.0.4']);
  });

  test('a name keeps its sticky address in the fallback pool until it expires, even if the first pool has room', () => {
    const { node, start, stop } = stage(isSingle);
    for (const id of ['1', '2']) start(id, `web-x7k2${id === '1' ? 'p' : 'q'}`);
    const own = start('3', 'db-0');
    for (const id of ['1', '2', '3']) stop(id);
    expect(start('4', 'db-0')).toBe(own);
    stop('4');
    node.clock.passedMs += 3_600_000;
    expect(start('5', 'db-0')).toMatch(/^10\.1\./);
  });

  test('a name that moved to the fallback pool keeps that address when its first pool is enabled again', () => {
    const { set, start, stop } = stage(isSingle);
    start('1', 'db-0');
    stop('1');
    set('a', 'sticky=1h,disabled=true');
    expect(start('2', 'db-0')).toBe('10.2.0.4');
    stop('2');
    set('a', 'sticky=1h');
    expect(start('3', 'db-0')).toBe('10.2.0.4');
  });

  test.each([
    ['any address', {}, {}],
    ['an address outside the first one', { exclude: ['10.1.0.4'] }, {}],
    ['a requested address', {}, { args: { cni: { ips: ['10.1.0.5'] } } }],
  ])(
    'a second running container of the same name gets %s, and the name keeps its sticky address',
    (_, keys, more) => {
      const { node, start, stop } = stage(isSingle);
      const own = start('1', 'db-0');
      const beforeMs = node.clock.passedMs;
      expect(start('2', 'db-0', { ...chain, ...keys }, more)).toBe('10.1.0.5');
      expect(node.clock.passedMs - beforeMs).toBe(1);
      stop('1');
      sweep(node.files, node.place, { wallMs: node.clock.passedMs });
      stop('2');
      expect([start('3', 'other-0'), start('4', 'db-0')]).toEqual(['10.1.0.5', own]);
    },
  );

  test("an ADD that fails in one family keeps the name's sticky address in the other", () => {
    const { call, start, stop } = stage(isSingle);
    const own = start('1', 'db-0');
    stop('1');
    for (const id of ['2', '3']) start(id, `six-${id}`, { pools: ['v6'] });
    expect(call('4', 'db-0', { pools: ['a', 'v6'] }).answer?.code).toBe(11);
    expect([start('5', 'new-0'), start('6', 'new-1')]).not.toContain(own);
    expect(start('7', 'db-0')).toBe(own);
  });

  test.each([
    ['its pod name', {}, false],
    ['its stickyName', { stickyName: 'fixed' }, false],
    ['its pod name, after an ADD of the last release', {}, true],
  ])("when sticky is turned on, a running container's address is bound to %s", (_, keys, isOld) => {
    const { node, set, start, stop } = stage(isSingle, 'sticky=0s');
    const own = start('1', 'db-0', { ...chain, ...keys });
    const ending = node.files.tree().find((path) => path.includes('eeee.end')) ?? '';
    const path = ending.replace(/\.end.*/, '.end');
    if (isOld)
      expect(node.files.unlink(path) ?? node.files.symlink('answered', path)).toBe(undefined);
    set('a', 'sticky=1h');
    stop('1');
    node.clock.passedMs += 60_000;
    expect([start('2', 'new-0'), start('3', 'new-1')]).not.toContain(own);
    expect(start('4', 'db-0', { ...chain, ...keys })).toBe(own);
  });

  test('turning sticky off drops the bindings, so turning it on again binds addresses to their present containers', () => {
    const { set, start, stop } = stage(isSingle);
    const first = start('1', 'db-0');
    start('2', 'db-1');
    set('a', 'sticky=0s');
    stop('1');
    expect(start('3', 'db-2')).toBe(first);
    set('a', 'sticky=1h');
    stop('3');
    expect([start('4', 'db-0'), start('5', 'db-2')]).toEqual(['10.2.0.4', first]);
  });
});

test("ADD prefers a block of the first pool that arrives within 2 s to a fallback or another name's sticky address", () => {
  for (const ipam of [chain, { pools: ['a'] }]) {
    const { node, open, start, stop } = stage(false);
    for (const id of ['1', '2']) start(id, `db-${id}`);
    stop('1');
    const atMs = node.clock.passedMs + 1_500;
    node.onSleep = () => node.clock.passedMs >= atMs && open('a', 8, 1);
    expect(start('3', 'new-0', ipam)).toBe('10.1.0.8');
  }
});

test('ADD asks the agent only for free addresses, not sticky ones, while a fallback pool is untried', () => {
  const { node, start } = stage(true);
  for (const id of ['1', '2', '3']) start(id, `db-${id}`);
  expect(readWanted(node.files, node.place)).toMatchObject([{ pool: 'a', isFreeOnly: true }]);
});

describe('a sticky name whose address another node owns', () => {
  test('waits for that address in the fallback pool, although the first pool has room', () => {
    const { node, open, list, start } = stage(true);
    list('b', '10.2.0.9', 'released');
    node.onSleep = () => open('b', 9);
    expect(start('1', 'db-0')).toBe('10.2.0.9');
  });

  test('gets the address if the container on that node ends during the wait', () => {
    const { node, open, list, start } = stage(true);
    list('a', '10.1.0.9', 'used');
    const atMs = node.clock.passedMs;
    node.onSleep = () => {
      if (node.clock.passedMs > atMs + 2_000) list('a', '10.1.0.9', 'released');
      if (node.clock.passedMs > atMs + 4_000) open('a', 9);
    };
    expect(start('1', 'db-0')).toBe('10.1.0.9');
  });

  test('gets another, non-sticky address while the container on that node runs', () => {
    const { node, list, start } = stage(true);
    list('a', '10.1.0.9', 'used');
    expect(start('1', 'db-0')).toBe('10.1.0.4');
    expect(node.files.tree().filter((path) => /kept\/./.test(path))).toEqual([]);
  });

  test('is refused while no agent can tell whether the container on that node runs', () => {
    const { node, list } = stage(true);
    list('a', '10.1.0.9', 'used');
    node.clock.passedMs += 60_000;
    const args = { CNI_ARGS: 'K8S_POD_NAMESPACE=lab;K8S_POD_NAME=db-0' };
    expect(node.call(envOf('ADD', '1', args), config(chain)).answer?.code).toBe(11);
  });
});
