import { describe, expect, test } from 'vitest';
import { createTestNode, envOf } from '../testPort.ts';
import { add, config, ips, ipv4Block, ipv6Block } from './testVerbs.ts';

describe('ipam.subnets', () => {
  const subnets = [{ subnet: '10.244.7.0/29', gateway: '10.244.7.5' }];

  test('limits a pool to the usable addresses of the subnet, with its length and gateway', () => {
    const node = createTestNode(ipv4Block, '10.244.7.0/30', '10.244.7.4/30');
    const answers = [1, 2, 3, 4, 5].map((n) => add(node, `c${n}`, { subnets }).answer?.ips);
    expect(answers.flat()).toEqual(
      [1, 2, 3, 4, 6].map((n) => ({ address: `10.244.7.${n}/29`, gateway: '10.244.7.5' })),
    );
    expect(add(node, 'c6', { subnets }).answer?.code).toBe(11);
    const status = config({ subnets, notReadyWhenFull: true }, { cniVersion: '1.1.0' });
    expect(node.call({ CNI_COMMAND: 'STATUS' }, status).answer?.code).toBe(50);
  });

  test('does not affect other pools, and returns no gateway for a subnet without one', () => {
    const node = createTestNode('10.244.7.0/30', ipv6Block);
    const ipam = { pools: ['default', 'six'], subnets: [{ subnet: '10.244.7.0/24' }] };
    expect(add(node, 'c', ipam).answer?.ips).toEqual([
      { address: '10.244.7.1/24' },
      { address: 'fd00::4/64', gateway: 'fd00::1' },
    ]);
  });

  test("makes ADD fail while the subnet's gateway address is allocated to a container", () => {
    const node = createTestNode('10.244.7.4/30');
    add(node, 'other', {}, { args: { cni: { ips: ['10.244.7.5'] } } });
    expect(add(node, 'c', { subnets }).answer?.msg).toContain(
      '10.244.7.5 is the address of a container',
    );
  });
});

test('ADD returns ipam.staticAddresses after the allocated address, with the routes of their family', () => {
  const staticAddresses = [{ address: '2001:db8::5/64', gateway: '2001:db8::1' }];
  const routes = [{ dst: '::/0' }];
  const node = createTestNode(ipv4Block);
  const { answer } = add(node, 'c', { staticAddresses, routes });
  expect(answer).toMatchObject({ ips: [{ address: '10.244.0.4/16' }, ...staticAddresses], routes });
  expect(
    node.call(envOf('CHECK', 'c'), config({ staticAddresses }, { prevResult: answer })).status,
  ).toBe(0);
});

describe('ipam.fallbackPools', () => {
  const ipam = { pools: ['default', 'six'], fallbackPools: { default: ['lan'] } };

  test('supplies the address once the first pool is full', () => {
    const node = createTestNode(ipv4Block, ipv6Block, 'fd00::8/126', '192.0.2.0/28');
    const firsts = [1, 2, 3, 4].map((n) => ips(add(node, `c${n}`, ipam))[0]);
    expect(firsts).toEqual([4, 5, 6, 7].map((n) => `10.244.0.${n}/16`));
    const before = node.clock.passedMs;
    const fifth = add(node, 'c5', ipam);
    expect(ips(fifth)).toEqual(['192.0.2.8/28', 'fd00::8/64']);
    expect(node.clock.passedMs - before).toBe(2000);
    expect(node.call(envOf('CHECK', 'c5'), config(ipam, { prevResult: fifth.answer })).status).toBe(
      0,
    );
    const status = config({ ...ipam, notReadyWhenFull: true }, { cniVersion: '1.1.0' });
    expect(node.call({ CNI_COMMAND: 'STATUS' }, status).status).toBe(0);
  });

  test('allows a request for a fixed address in a fallback pool', () => {
    const node = createTestNode(ipv4Block, ipv6Block, '192.0.2.0/28');
    const answer = add(node, 'c', ipam, { args: { cni: { ips: ['192.0.2.9'] } } });
    expect(ips(answer)).toEqual(['192.0.2.9/28', 'fd00::4/64']);
  });
});

test.each([
  { subnets: ['10.244.7.0/24'] },
  { subnets: [{ subnet: '10.244.7.1/24' }] },
  { subnets: [{ subnet: '10.244.7.0/24', rangeStart: '10.244.7.9' }] },
  { subnets: [{ subnet: '10.244.7.0/24', gateway: 'fd00::1' }] },
  { subnets: [{ subnet: '10.245.7.0/24' }] },
  { staticAddresses: [{ address: '198.51.100.1' }] },
  { staticAddresses: [{ address: '10.244.0.9/16' }] },
  { fallbackPools: ['lan'] },
  { fallbackPools: { default: ['default'] } },
  { fallbackPools: { default: ['unknown'] } },
])('ADD refuses %j, and names the key', (ipam) => {
  const { answer } = add(createTestNode(ipv4Block), 'c', ipam);
  expect(answer?.code).toBe(7);
  expect(JSON.stringify(answer)).toContain(`ipam.${Object.keys(ipam)[0]}`);
});
