import { expect, test } from 'vitest';
import { defaultListen } from '../../transport/index.ts';
import { nodeName, tokenDialOf } from './told.ts';

// What others refuse to hear stops the agent that says it.
test.each([
  ['alder', 'alder'],
  ['büro rechner', 'b-ro-rechner'],
  ['\u001b[31mred', '-[31mred'],
  ['(none)', '(none)'],
  ['', ''],
  ['n'.repeat(300), 'n'.repeat(253)],
])('a host called %j is told as %j', (host, name) => {
  expect(nodeName(undefined, host)).toBe(name);
  expect(nodeName(host, 'elsewhere')).toBe(name || 'elsewhere');
});

test('a host with IPv6 alone has a token that others can use, and needs no option for it', () => {
  const reached = { advertise: [], listen: defaultListen };
  expect(tokenDialOf(reached, [], ['2001:db8::1'])).toEqual(['/ip6/2001:db8::1/tcp/4710']);
});
