import { must } from '@hedgerow/core';
import { enclosingPrefix, parseAddress } from '@hedgerow/core/address';
import { expect, test } from 'vitest';
import { createNextHopTracker } from './nextHop.ts';

function network(text: string, length: number) {
  const address = must(parseAddress(text));
  return { address, prefix: enclosingPrefix(address, length) };
}

const own = new Set(['10.0.2.15']);
const networks = [network('192.0.2.9', 24)];
const told = ['10.0.2.15', '192.0.2.1', '192.0.2.2'];
const nobody = new Map<string, readonly string[]>();

test('the next hop is the address at which a member is connected, and stays so after it disconnects', () => {
  const hops = createNextHopTracker();
  expect(hops.choose('a', told, { own, networks, connected: nobody })).toBe('192.0.2.1');
  const connected = new Map([['a', ['192.0.2.2']]]);
  expect(hops.choose('a', told, { own, networks, connected })).toBe('192.0.2.2');
  expect(hops.choose('a', told, { own, networks, connected: nobody })).toBe('192.0.2.2');
  expect(hops.choose('a', ['192.0.2.7'], { own, networks, connected: nobody })).toBe('192.0.2.7');
  hops.retainMembers(new Set(['a']));
  expect(hops.choose('a', told, { own, networks, connected: nobody })).toBe('192.0.2.2');
  hops.retainMembers(new Set(['b']));
  expect(hops.choose('a', told, { own, networks, connected: nobody })).toBe('192.0.2.1');
});

test('the next hop is never an address of this host, nor one that the member does not announce', () => {
  const hops = createNextHopTracker();
  const connected = new Map([['a', ['10.0.2.15', '203.0.113.1']]]);
  expect(hops.choose('a', told, { own, networks, connected })).toBe('192.0.2.1');
  expect(hops.choose('a', ['10.0.2.15'], { own, networks, connected })).toBeUndefined();
});

test('a member cannot get as its next hop an address at which only another member is connected', () => {
  const hops = createNextHopTracker();
  const connected = new Map([['victim', ['192.0.2.1']]]);
  expect(hops.choose('liar', told, { own, networks, connected })).toBe('192.0.2.2');
  expect(hops.choose('liar', ['192.0.2.1'], { own, networks, connected })).toBeUndefined();
  const both = new Map([...connected, ['neighbour', ['192.0.2.1']]]);
  expect(hops.choose('neighbour', told, { own, networks, connected: both })).toBe('192.0.2.1');
});

test('an on-link next hop is preferred to the routed address at which a member is connected', () => {
  const hops = createNextHopTracker();
  const far = ['198.51.2.1', '192.0.2.1'];
  const connected = new Map([['a', ['198.51.2.1']]]);
  expect(hops.choose('a', far, { own, networks, connected })).toBe('192.0.2.1');
  expect(hops.choose('a', far, { own, networks, connected: nobody })).toBe('192.0.2.1');
  // A tunnel interface may have no network, so the kernel decides whether the next hop is valid.
  expect(hops.choose('a', far, { own, networks: [], connected })).toBe('198.51.2.1');
});

test('the next hop is never an address of this host, even on an interface that is down', () => {
  const hops = createNextHopTracker();
  const here = { own: new Set<string>(), networks, connected: nobody };
  expect(hops.choose('a', ['192.0.2.9', '192.0.2.2'], here)).toBe('192.0.2.2');
  expect(hops.choose('a', ['192.0.2.9'], here)).toBeUndefined();
});
