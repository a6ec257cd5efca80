import { expect, it } from 'vitest';
import { type NeighbourEntry, parseArp, parseNeighbours } from './kernel.ts';

const short = ({ text, device, mac, state }: NeighbourEntry): string =>
  `${text} ${device} ${mac} ${state}`;

it('reads /proc/net/arp without failed, incomplete and proxy entries', () => {
  const text = `IP address       HW type     Flags       HW address            Mask     Device
192.0.2.3        0x1         0x2         00:1b:a9:00:00:01     *        eth0
192.0.2.4        0x1         0x0         00:1b:a9:00:00:02     *        eth0
192.0.2.5        0x1         0x0         00:00:00:00:00:00     *        eth0
192.0.2.6        0x1         0x6         00:1b:a9:00:00:03     *        eth0.7
192.0.2.7        0x1         0xc         00:00:00:00:00:00     *        eth0
`;
  expect(parseArp(text).map(short)).toEqual([
    '192.0.2.3 eth0 00:1b:a9:00:00:01 cached',
    '192.0.2.6 eth0.7 00:1b:a9:00:00:03 static',
  ]);
});

it('parseNeighbours classifies the states of ip neigh, and drops unusable entries', () => {
  const states = ['REACHABLE', 'STALE', 'DELAY', 'PROBE', 'PERMANENT', 'FAILED', 'NOARP'];
  const rows = states.map((state) => ({
    dst: '2001:db8::3',
    dev: 'eth0',
    lladdr: 'm',
    state: [state],
  }));
  const json = JSON.stringify([...rows, { dst: '192.0.2.3', dev: 'eth0', state: ['INCOMPLETE'] }]);
  expect(
    parseNeighbours(json)
      .map(({ state }) => state)
      .join(),
  ).toBe('reachable,cached,cached,cached,static');
  expect(parseNeighbours('')).toEqual([]);
});
