import { expect, test } from 'vitest';
import { defaultListen } from '../transport/index.ts';
import { nodeName, tokenDialAddresses } from './announcement.ts';

// An announcement that other members would reject stops the agent that makes it.
test.each([
  ['alder', 'alder'],
  ['büro rechner', 'b-ro-rechner'],
  ['\u001b[31mred', '-[31mred'],
  ['(none)', '(none)'],
  ['', ''],
  ['n'.repeat(300), 'n'.repeat(253)],
])('a host named %j is announced as %j', (host, name) => {
  expect(nodeName(undefined, host)).toBe(name);
  expect(nodeName(host, 'elsewhere')).toBe(name || 'elsewhere');
});

test('a token of an IPv6-only host has its IPv6 address by default', () => {
  const reached = { advertise: [], listen: defaultListen };
  expect(tokenDialAddresses(reached, [], ['2001:db8::1'])).toEqual(['/ip6/2001:db8::1/tcp/4710']);
});
