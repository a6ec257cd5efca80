import { expect, test } from 'vitest';
import { publicTunnelAddress } from './publicAddress.ts';

const unconfigured = { nodeAddress: [], advertise: [] };

test.each(['11.0.0.1', '100.128.0.1', '172.32.0.1', '2a00::1', '2002:b00:1::1'])(
  '%s is public',
  (address) => expect(publicTunnelAddress(unconfigured, [address])).toBe(address),
);

test.each([
  ...['10.0.0.1', '172.31.0.1', '192.168.0.1', '100.127.0.1', '198.19.0.1', 'fd00::1'],
  ...['192.0.2.1', '198.51.100.1', '203.0.113.1', '2001:db8::1', '3fff::1'],
])('%s is not public', (address) =>
  expect(publicTunnelAddress(unconfigured, [address])).toBeUndefined(),
);

test('a second interface counts, but an address of the family that the tunnel does not use does not', () => {
  expect(publicTunnelAddress(unconfigured, ['10.0.0.1', '11.0.0.1'])).toBe('11.0.0.1');
  expect(publicTunnelAddress(unconfigured, ['2a00::1', '10.0.0.1'])).toBeUndefined();
});

test('a configured endpoint replaces the detected addresses', () => {
  const behindNat = { nodeAddress: [], advertise: ['/ip4/11.0.0.1/tcp/4710'] };
  expect(publicTunnelAddress(behindNat, ['10.0.0.1'])).toBe('11.0.0.1');
  const onPrivateLink = { ...behindNat, nodeAddress: ['10.0.0.1'] };
  expect(publicTunnelAddress(onPrivateLink, ['11.0.0.1', '10.0.0.1'])).toBeUndefined();
});
