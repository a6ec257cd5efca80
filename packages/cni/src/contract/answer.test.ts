import { parseAddress, prefixOf } from '@hedgerow/core/address';
import type { HeldAddress, OpenPool } from '@hedgerow/core/internal/claims';
import { describe, expect, test } from 'vitest';
import {
  type AllocatedAddress,
  buildAddResult,
  buildVersionAnswer,
  listAddresses,
} from './answer.ts';
import type { IpamConfig } from './ipam.ts';
import { supportedVersions } from './versions.ts';

function given(text: string, prefix: string, blockLength: number): AllocatedAddress {
  const address = parseAddress(text);
  if (!address.ok) throw new Error(address.error.message);
  const block = { ...prefixOf(prefix), length: blockLength };
  const pool: OpenPool = {
    name: 'default',
    prefix: prefixOf(prefix),
    blockLength,
    subnet: 'pool',
    restMs: 0,
  };
  const held: HeldAddress = { claim: '0', pool: 'default', block, address: address.value };
  return { held, pool };
}

const four = given('10.0.0.5', '10.0.0.0/16', 26);
const six = given('fd00::5', 'fd00::/64', 122);
const plain: IpamConfig = {
  pools: ['default'],
  routes: [],
  dns: { nameservers: ['10.0.0.10'] },
  gateway: undefined,
  waitMs: 0,
  excluded: [],
  requested: [],
};

describe('the result of ADD', () => {
  test.each(supportedVersions)('has exactly the fields of CNI version %s', (version) => {
    const fields = { dst: '10.0.0.0/8', gw: '10.0.0.9', mtu: 1400 };
    const bare = { dst: '0.0.0.0/0', priority: 1 };
    const routes = [fields, bare].map((each) => ({ family: 4 as const, fields: each }));
    const answer = buildAddResult(version, [four], { ...plain, routes });
    const ip = { address: '10.0.0.5/16', gateway: '10.0.0.1' };
    const isOld = version.startsWith('0.');
    expect(answer).toEqual({
      cniVersion: version,
      ips: [isOld ? { version: '4', ...ip } : ip],
      routes:
        version === '1.1.0'
          ? [fields, bare]
          : [{ dst: '10.0.0.0/8', gw: '10.0.0.9' }, { dst: '0.0.0.0/0' }],
      dns: plain.dns,
    });
  });

  test('lists the addresses in the order in which they were requested', () => {
    const { ips } = buildAddResult('0.4.0', [six, four], plain);
    expect(ips).toMatchObject([{ version: '6' }, { version: '4' }]);
  });

  test('omits the routes of a family in which the container has no address', () => {
    const routes = [
      { family: 4 as const, fields: { dst: '0.0.0.0/0' } },
      { family: 6 as const, fields: { dst: '::/0' } },
    ];
    expect(buildAddResult('1.0.0', [six], { ...plain, routes }).routes).toEqual([{ dst: '::/0' }]);
  });

  test('has no gateway if ipam.gateway is "none"', () => {
    const { ips } = buildAddResult('1.0.0', [four], { ...plain, gateway: 'none' });
    expect(ips).toEqual([{ address: '10.0.0.5/16' }]);
  });
});

test('the result of VERSION echoes the requested version, even an unsupported one', () => {
  expect(buildVersionAnswer('0.1.0')).toEqual({ cniVersion: '0.1.0', supportedVersions });
});

test('listAddresses joins addresses with commas, and returns "nothing" for none', () => {
  expect(listAddresses([four.held, six.held])).toBe('10.0.0.5, fd00::5');
  expect(listAddresses([])).toBe('nothing');
});
