import { must } from '@hedgerow/core';
import { parseAddress } from '@hedgerow/core/address';
import { expect, test } from 'vitest';
import type { Host } from '../host.ts';
import { announceable, findInOtherSpace } from './otherSpace.ts';

const addressOf = (text: string) => must(parseAddress(text));
const live = (text: string, path?: string) => ({
  address: addressOf(text),
  text,
  process: '7',
  ...(path && { path }),
});

/** A host at 192.0.2.1 and 10.0.2.15 that owns nothing. */
function hostWith(ownerAddresses: readonly string[], ...inPool: string[]): Host {
  return {
    bootId: '00000000-0000-4000-8000-000000000000',
    options: { runDir: '/nonexistent' },
    pools: [{ name: 'lan', prefix: '10.1.0.0/16', blockLength: 26, subnet: 'pool' }],
    findings: { addresses: ['192.0.2.1', '10.0.2.15', ...inPool].map(addressOf), inOtherSpace: [] },
    shell: { state: { register: { value: { estate: { holdings: [] } } } } },
    env: {
      signer: { member: 'self' },
      replica: {
        fences: { of: () => new Map() },
        view: { lookup: () => ({ owner: 'owner' }) },
        members: new Map([['owner', { nodeAddresses: ownerAddresses }]]),
      },
    },
  } as unknown as Host;
}

test.each([
  ['on another machine', ['192.0.2.2'], [], ['10.1.0.5', '10.1.0.6']],
  [
    'that has one address of this host too',
    ['192.0.2.2', '10.0.2.15'],
    [],
    ['10.1.0.5', '10.1.0.6'],
  ],
  ['in this network namespace', ['192.0.2.1', '127.0.0.1'], [], []],
  ['in a mounted namespace', ['192.0.2.2'], [live('192.0.2.2', '/run/netns/owner')], []],
  ['that shares only processes', ['192.0.2.2'], [live('192.0.2.2')], ['10.1.0.5']],
])(
  'a host announces only containers that cannot belong to an owner %s',
  async (_, owner, more, expected) => {
    const addresses = [
      live('10.1.0.5', '/run/netns/web'),
      live('10.1.0.6'),
      live('10.1.0.1'),
      ...more,
    ];
    expect([...(await findInOtherSpace(hostWith(owner), { addresses })).keys()]).toEqual(expected);
  },
);

test("containers leave room in the announcement for the host's own address", () => {
  const all = Array.from({ length: 70 }, (_, at) => ({
    ...live(`10.1.${at}.9`),
    pool: 'lan',
    where: '',
  }));
  expect(announceable(hostWith([], '10.1.200.1'), all)).toEqual(all.slice(0, 63));
});
