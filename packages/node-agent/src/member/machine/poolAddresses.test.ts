import { must } from '@hedgerow/core';
import { type Cidr, formatPrefix, parseAddress } from '@hedgerow/core/address';
import { type Pool, parsePoolSpec } from '@hedgerow/core/internal/pool';
import { expect, test } from 'vitest';
import { announcedAddressesInPool, ownPoolAddresses } from './poolAddresses.ts';

const address = (text: string) => must(parseAddress(text));

const lan = must(parsePoolSpec('lan=192.0.2.0/24,gateway=192.0.2.254'));
const alone = { networks: [], addresses: [], routers: [] };

/** The part of a member's announcement that other nodes accept. */
function keptFor(pool: Pool, inPools: readonly Cidr[]): readonly Cidr[] {
  return announcedAddressesInPool(pool, { nodeAddresses: [], inPools }).map(formatPrefix);
}

test('a host announces its addresses inside pools as prefixes, and other nodes withhold them', () => {
  const many = Array.from({ length: 24 }, (_, at) => address(`192.0.2.${30 + at}`));
  const addresses = [address('203.0.113.7'), address('192.0.2.254'), ...many];
  const told = ownPoolAddresses([lan], { ...alone, addresses });
  expect(told).toEqual(['192.0.2.30/31', '192.0.2.32/28', '192.0.2.48/30', '192.0.2.52/31']);
  expect(keptFor(lan, told)).toEqual(told);
});

test("a Byzantine member's announcement can withhold at most half of a pool", () => {
  expect(keptFor(lan, ['192.0.2.0/24'])).toEqual([]);
  expect(keptFor(lan, ['192.0.2.0/25', '192.0.2.128/26'])).toEqual(['192.0.2.0/25']);
});
