import { must } from '@hedgerow/core';
import { describe, expect, test } from 'vitest';
import { createKey } from '../identity/keys/index.ts';
import { addressesOf, parseDialAddress } from './multiaddrs.ts';

const { member } = createKey();
const { member: other } = createKey();

describe('parseDialAddress', () => {
  test.each([
    '/ip4/192.0.2.1/tcp/4710',
    '/ip6/2001:db8::1/tcp/1',
    '/dns/a.example/tcp/65535',
    '/dns4/a.example/tcp/4710',
    '/dns6/a.example/tcp/4710',
  ])('accepts %s, with or without a member id', (text) => {
    expect(must(parseDialAddress(text)).member).toBeUndefined();
    const named = must(parseDialAddress(`${text}/p2p/${member}`));
    expect(named.member).toBe(member);
    expect(`${named.address}`).toBe(`${text}/p2p/${member}`);
  });

  test.each([
    ['/ip4/192.0.2.1', 'it is not TCP'],
    ['/ip4/192.0.2.1/udp/4710', 'it is not TCP'],
    ['/ip4/192.0.2.1/tcp/4710/ws', 'the port is followed by'],
    ['/dnsaddr/a.example/tcp/4710', 'it is not TCP'],
    ['/ip4/192.0.2.0/ipcidr/24/tcp/4710', 'it is not TCP'],
    ['/unix/run%2Fdocker.sock', 'it is not TCP'],
    [`/p2p/${'x'.repeat(52)}`, 'it is not TCP'],
    [`/ip4/192.0.2.1/tcp/4710/p2p/${'x'.repeat(52)}`, 'is not a member id'],
    [`/ip4/192.0.2.1/tcp/4710/p2p/${member}/p2p-circuit`, 'the port is followed by'],
    ['/ip4/192.0.2/tcp/4710', '192.0.2'],
    ['/ip4/192.0.2.1/tcp/65536', '65535'],
    ['192.0.2.1:4710', 'must start with "/"'],
    ['', 'it is not TCP'],
    [`/dns4/${'a'.repeat(400)}/tcp/4710`, 'it is too long'],
  ])('refuses %s, and says why', (text, reason) => {
    const parsed = parseDialAddress(text);
    expect(parsed).toMatchObject({ error: { code: 'bad-address' } });
    expect(parsed.ok ? '' : parsed.error.message).toContain(reason);
  });
});

test('a member is dialled only at TCP addresses that name no other member', () => {
  const bare = '/ip4/192.0.2.1/tcp/4710';
  const named = `/ip4/192.0.2.2/tcp/4710/p2p/${member}`;
  const texts = [bare, named, `${bare}/p2p/${other}`, '/unix/run%2Fdocker.sock'];
  expect(addressesOf(member, texts).map(String)).toEqual([`${bare}/p2p/${member}`, named]);
});
