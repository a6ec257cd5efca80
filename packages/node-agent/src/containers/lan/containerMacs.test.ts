import { expect, it } from 'vitest';
import { macsOfLinkLocals, macsOfLinks } from './containerMacs.ts';

const derived = 'fe80000000000000085800fffe000002 02 40 20 80     eth0';

it("a container's MAC addresses are derived from its link-local addresses, and are unknown if any cannot be", () => {
  const loopback = '00000000000000000000000000000001 01 80 10 80       lo';
  expect(macsOfLinkLocals(`${loopback}\n${derived}\n`)).toEqual(['0a:58:00:00:00:02']);
  const random = 'fe800000000000001234567812345678 03 40 20 80     net1';
  for (const text of [loopback, `${derived}\n${random}`, derived.replace('eth0', 'tap0')])
    expect(macsOfLinkLocals(text)).toBeUndefined();
});

it('the MAC addresses of a namespace that may hold a VM are unknown', () => {
  const veth = { address: '0a:58:00:00:00:02', linkinfo: { info_kind: 'veth' } };
  expect(macsOfLinks([veth])).toEqual([veth.address]);
  expect(macsOfLinks([veth, { linkinfo: { info_kind: 'tun' } }])).toBeUndefined();
});
