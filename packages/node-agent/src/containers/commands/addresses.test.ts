import { expect, test } from 'vitest';
import { durableNameHolderFields } from '../../contract/sharedRows.ts';
import { addressesText } from './addresses.ts';

test("the address list shows a durable name's node and block, unless its pool is durable=only", () => {
  const place = { address: '10.8.0.2', pool: 'vpn', block: '10.8.0.2/32' };
  const row = {
    ...place,
    ...durableNameHolderFields('laptop'),
    node: { member: '12D3a', name: 'alder' },
  };
  expect(addressesText([row])).toMatch(/10\.8\.0\.2 +\(all\) +laptop .* vpn$/);
  expect(addressesText([{ ...row, container: '3f9a' }])).toMatch(/ alder .*\/32$/);
});

test('the address list shows the MAC address of a Docker container only if its name is unknown', () => {
  const place = { address: '10.8.0.2', pool: 'default', block: '10.8.0.0/26' };
  const row = { ...place, network: 'docker', container: '02-42-0a-f4-00-07', interface: 'eth0' };
  expect(addressesText([{ ...row, pod: 'web' }])).toMatch(/10\.8\.0\.2 +web +eth0/);
  expect(addressesText([row])).toContain(row.container);
});
