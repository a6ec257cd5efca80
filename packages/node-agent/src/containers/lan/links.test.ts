import { must } from '@hedgerow/core';
import { enclosingPrefix, parseAddress } from '@hedgerow/core/address';
import { parsePoolSpec } from '@hedgerow/core/internal/pool';
import { expect, it } from 'vitest';
import { sharedLinks } from './links.ts';

it.each([
  ['a pool beside the LAN', '10.244.0.0/16', 'eth0', '192.0.2.10', '192.0.2.1', 0],
  ['the LAN', '192.0.2.0/24,routes=none', 'eth0', '192.0.2.10', '192.0.2.1', 1],
  ['a part of the LAN', '192.0.2.128/25', 'eth0', '192.0.2.10', '192.0.2.1', 1],
  ['a bridge with the router', '192.0.2.0/24', 'br0', '192.0.2.10', '192.0.2.1', 1],
  ['a bridge to a second LAN', '192.0.2.0/24,routes=none', 'br0', '192.0.2.10', '10.0.0.1', 1],
  ['the bridge of routed pods', '10.244.0.0/16', 'br0', '10.244.3.1', '192.0.2.1', 0],
  ['the bridge of local pods', '10.244.0.0/24,routes=none', 'br0', '10.244.0.1', '192.0.2.1', 0],
])(
  'the LAN survey watches a link only if it is a LAN that overlaps the pool: %s (%s)',
  (_, spec, device, own, router, count) => {
    const address = must(parseAddress(own));
    const network = {
      device,
      isBridge: device === 'br0',
      address,
      prefix: enclosingPrefix(address, 24),
    };
    const near = {
      networks: [network],
      addresses: [address],
      routers: [must(parseAddress(router))],
    };
    expect(sharedLinks([must(parsePoolSpec(`lan=${spec}`))], near)).toHaveLength(count);
  },
);
