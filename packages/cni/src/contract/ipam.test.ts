import { describe, expect, test } from 'vitest';
import { readIpam } from './ipam.ts';
import { poolListRule } from './podPools.ts';
import { createTestPort, outcomeOf } from './testInput.ts';

function read(ipam: unknown, more: object = {}, env: Readonly<Record<string, string>> = {}) {
  return outcomeOf(readIpam(createTestPort(env), { name: 'pods', ipam, ...more }));
}

test('an empty ipam section defaults to one address of the pool "default", and a wait of 5 s', () => {
  expect(read(undefined)).toEqual({
    pools: ['default'],
    routes: [],
    dns: {},
    gateway: undefined,
    waitMs: 5_000,
    isDefaultWait: true,
    excluded: [],
    requested: [],
  });
});

describe('the parser of the ipam section', () => {
  test.each([
    [{ pools: ['six', 'default'] }, { pools: ['six', 'default'] }],
    [{ dns: { nameservers: ['10.0.0.10'] } }, { dns: { nameservers: ['10.0.0.10'] } }],
    [{ routes: [{ dst: '10.0.0.0/8', gw: null }] }, { routes: [{ fields: { gw: undefined } }] }],
    [{ gateway: 'none' }, { gateway: 'none' }],
    [{ gateway: '10.0.0.9' }, { gateway: { family: 4 } }],
    [{ waitMs: 0 }, { waitMs: 0 }],
    [{ waitMs: 120_000 }, { waitMs: 120_000 }],
    [{ exclude: ['10.0.0.0/30'] }, { excluded: [{ family: 4, length: 30 }] }],
  ])('accepts %o', (ipam, expected) => {
    expect(read(ipam)).toMatchObject(expected);
  });

  test.each([
    ['x', '7: ipam must be an object'],
    [{ pools: [] }, `7: ipam.pools must be ${poolListRule}`],
    [{ pools: ['a', 'a'] }, `7: ipam.pools must be ${poolListRule}`],
    [{ pools: ['Default'] }, `7: ipam.pools must be ${poolListRule}`],
    [{ pools: 'default' }, '7: ipam.pools must be a list of strings'],
    [{ dns: [] }, '7: ipam.dns must be an object'],
    [{ dns: { nameservers: '10.0.0.10' } }, '7: ipam.dns.nameservers must be a list of strings'],
    [{ dns: { domain: 1 } }, '7: ipam.dns.domain must be a string'],
    [{ gateway: 'x' }, '7: ipam.gateway is not valid'],
    [{ waitMs: -1 }, '7: ipam.waitMs must be a whole number of milliseconds from 0 to 120000'],
    [{ waitMs: 120_001 }, '7: ipam.waitMs must be a whole number of milliseconds from 0 to 120000'],
    [{ waitMs: 0.5 }, '7: ipam.waitMs must be a whole number of milliseconds from 0 to 120000'],
    [{ waitMs: '5s' }, '7: ipam.waitMs must be a whole number of milliseconds from 0 to 120000'],
    [{ exclude: ['x'] }, '7: ipam.exclude is not valid'],
  ])('refuses %o, and names the key', (ipam, expected) => {
    expect(read(ipam)).toBe(expected);
  });
});

describe('ipam.routes', () => {
  test('keep all their fields, and get the address family of their destination', () => {
    const fields = { dst: '::/0', gw: 'fd00::1', mtu: 1400 };
    expect(read({ routes: [fields] })).toMatchObject({ routes: [{ family: 6, fields }] });
  });

  test.each([
    [{ dst: '10.0.0.0/8' }, '7: ipam.routes must be a list'],
    [[{ dst: '10.0.0.0/8' }, {}], '7: ipam.routes[1] must be an object with "dst"'],
    [[{ dst: '10.0.0.1/8' }], '7: ipam.routes[0].dst is not valid'],
    [[{ dst: '10.0.0.0/8', gw: 'x' }], '7: ipam.routes[0].gw is not valid'],
  ])('are refused with the path of the invalid value: %o', (routes, expected) => {
    expect(read({ routes })).toBe(expected);
  });
});

describe('requested addresses', () => {
  const runtimeConfig = { ips: ['10.0.0.1'] };
  const args = { cni: { ips: ['10.0.0.2'] } };
  const environment = { CNI_ARGS: 'IgnoreUnknown=1;IP=10.0.0.3,10.0.0.4' };
  const requested = (more: object, env = {}): unknown => {
    const all = read({}, more, env);
    return typeof all === 'object' && all !== null && 'requested' in all ? all.requested : all;
  };

  test('are read from runtimeConfig.ips, followed by args.cni.ips', () => {
    expect(requested({ runtimeConfig, args })).toEqual(['10.0.0.1', '10.0.0.2']);
  });

  test('are read from CNI_ARGS only if args.cni.ips is absent', () => {
    expect(requested({ runtimeConfig }, environment)).toEqual(['10.0.0.1', '10.0.0.3', '10.0.0.4']);
    expect(requested({ args }, environment)).toEqual(['10.0.0.2']);
  });

  test.each([
    ['', []],
    [';IP=;', []],
    ['K8S_POD_NAME=x', []],
    ['IP=10.0.0.3;IP=10.0.0.4', ['10.0.0.3', '10.0.0.4']],
    ['nonsense', '4: CNI_ARGS is not valid'],
    ['=x', '4: CNI_ARGS is not valid'],
  ])('in CNI_ARGS=%o are read as %o', (text, expected) => {
    expect(requested({}, { CNI_ARGS: text })).toEqual(expected);
  });

  test.each([
    [{ runtimeConfig: { ips: '10.0.0.1' } }, '7: runtimeConfig.ips must be a list of strings'],
    [{ args: { cni: { ips: [1] } } }, '7: args.cni.ips must be a list of strings'],
    [{ args: { cni: 'x' } }, '7: args.cni must be an object'],
  ])('of a wrong type are refused with the name of the key: %o', (more, expected) => {
    expect(requested(more)).toBe(expected);
  });
});
