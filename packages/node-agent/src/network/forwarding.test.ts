import { expect, test } from 'vitest';
import { forwardingProblems } from './forwarding.ts';

const four = { prefix: '10.0.0.0/16' };
const six = { prefix: 'fd00::/64' };

test('forwarding is reported as off only if its sysctl is 0 for a family that has pools', () => {
  expect(forwardingProblems([four, six], () => '1\n')).toEqual([]);
  expect(forwardingProblems([four], (path) => (path.includes('ipv4') ? '1' : '0'))).toEqual([]);
  // An unreadable setting is not reported.
  expect(forwardingProblems([four, six], () => '')).toEqual([]);
  expect(forwardingProblems([four, four, six], () => '0\n')).toMatchObject([
    { code: 'forwarding', args: { setting: 'net.ipv4.ip_forward' } },
    { code: 'forwarding', args: { setting: 'net.ipv6.conf.all.forwarding' } },
  ]);
});
