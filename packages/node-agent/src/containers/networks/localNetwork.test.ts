import type { NetworkInterfaceInfo } from 'node:os';
import { must } from '@hedgerow/core';
import { parseAddress } from '@hedgerow/core/address';
import { expect, test } from 'vitest';
import { withCurrentAddresses } from './localNetwork.ts';

const address = (text: string) => must(parseAddress(text));

const alone = { networks: [], addresses: [], routers: [] };

test("the host's known addresses include one that was added since the last scan", () => {
  const info = (text: string, scopeid = 0) =>
    ({ address: text, scopeid }) as unknown as NetworkInterfaceInfo;
  const found = { eth0: [info('192.0.2.7'), info('fe80::1', 2)] };
  expect(withCurrentAddresses(alone, found).addresses).toEqual([address('192.0.2.7')]);
});

test("the host's known addresses still include one that was removed since the last scan", () => {
  const addresses = [address('192.0.2.7')];
  expect(withCurrentAddresses({ ...alone, addresses }, {}).addresses).toEqual(addresses);
});
