import { publishPool } from '@hedgerow/core/internal/claims';
import type { Pool } from '@hedgerow/core/internal/pool';
import { describe, expect, test } from 'vitest';
import { createTestNode } from '../testPort.ts';
import { add, del, ips, ipv4Block, ipv6Block } from './testVerbs.ts';

describe('ADD', () => {
  test('returns addresses, routes and dns, and no interfaces', () => {
    const node = createTestNode(ipv4Block);
    const routes = [
      { dst: '0.0.0.0/0' },
      { dst: '::/0' },
      { dst: '10.1.0.0/16', gw: '10.244.0.9' },
    ];
    const dns = { nameservers: ['10.0.0.10'], search: ['cluster.local'] };
    const { status, answer } = add(node, 'c1', { routes, dns });
    expect(status).toBe(0);
    expect(answer).toEqual({
      cniVersion: '1.0.0',
      ips: [{ address: '10.244.0.4/16', gateway: '10.244.0.1' }],
      // The route of a family without an address would have no gateway.
      routes: [routes[0], routes[2]],
      dns,
    });
  });

  test.each(['0.3.0', '0.3.1', '0.4.0'])('includes the IP version in CNI %s', (cniVersion) => {
    const node = createTestNode(ipv4Block, ipv6Block);
    const { answer } = add(node, 'c1', { pools: ['default', 'six'] }, { cniVersion });
    expect(answer).toEqual({
      cniVersion,
      ips: [
        { version: '4', address: '10.244.0.4/16', gateway: '10.244.0.1' },
        { version: '6', address: 'fd00::4/64', gateway: 'fd00::1' },
      ],
      routes: [],
      dns: {},
    });
  });

  test("keeps a route's mtu and priority only in CNI 1.1.0", () => {
    const node = createTestNode(ipv4Block);
    const routes = [{ dst: '0.0.0.0/0', mtu: 1400, priority: 10 }];
    expect(add(node, 'c1', { routes }, { cniVersion: '1.1.0' }).answer?.routes).toEqual(routes);
    expect(add(node, 'c2', { routes }).answer?.routes).toEqual([{ dst: '0.0.0.0/0' }]);
  });

  test('refuses a container that already has addresses, names them, and releases none', () => {
    const node = createTestNode(ipv4Block, ipv6Block);
    const first = add(node, 'c1', { pools: ['six', 'default'] });
    expect(ips(first)).toEqual(['fd00::4/64', '10.244.0.4/16']);
    const before = node.files.tree();
    for (const pools of [['six', 'default'], ['default']]) {
      expect(add(node, 'c1', { pools })).toMatchObject({
        status: 1,
        answer: {
          code: 105,
          msg: expect.stringMatching(/c1:eth0 already has .*10\.244\.0\.4 of pool default/),
          details: expect.stringContaining('send DEL'),
        },
      });
    }
    expect(node.files.tree()).toEqual(before);
  });

  test("never allocates the pool's excluded addresses or gateway, even on request", () => {
    const node = createTestNode('192.0.2.0/28');
    const lan = { pools: ['lan'], waitMs: 0 };
    const given = Array.from({ length: 6 }, (_, at) => add(node, `c${at}`, lan).answer?.ips);
    expect(given).toEqual(
      [8, 9, 10, 11, 12, 13].map((last) => [
        { address: `192.0.2.${last}/28`, gateway: '192.0.2.14' },
      ]),
    );
    expect(add(node, 'c7', { ...lan, gateway: '192.0.2.1' }).answer?.code).toBe(11);
    for (const [ip, why] of [
      ['192.0.2.14', 'gateway'],
      ['192.0.2.3', 'for all networks'],
    ]) {
      const { answer } = add(node, 'c8', lan, { runtimeConfig: { ips: [ip] } });
      expect(answer).toMatchObject({ code: 103, details: expect.stringContaining(`${why}`) });
    }
  });

  test("returns the block's prefix length and gateway for a pool with subnet=block", () => {
    const node = createTestNode('10.9.0.8/29');
    const { answer } = add(node, 'c1', { pools: ['classic'] });
    expect(answer?.ips).toEqual([{ address: '10.9.0.10/29', gateway: '10.9.0.9' }]);
  });

  test('requests a block from the agent, and waits until one is open', () => {
    const node = createTestNode();
    const wished: unknown[] = [];
    node.onSleep = () => {
      wished.push(node.files.readdir(`${node.place.boot}/wanted`));
      if (wished.length === 3) node.publish(ipv4Block);
    };
    expect(ips(add(node, 'c1'))).toEqual(['10.244.0.4/16']);
    expect(wished).toEqual([['default'], ['default'], ['default']]);
  });

  test("applies changes to the pool's exclusions and gateway that were made while it waited", () => {
    const node = createTestNode();
    const pool: Pool = {
      ...{ name: 'default', prefix: '10.244.0.0/16', blockLength: 30, subnet: 'pool' },
      ...{ gateway: '10.244.0.9', exclude: ['10.244.0.4/31'] },
    };
    node.onSleep = () => {
      publishPool(node.files, node.place, pool, 30_000);
      node.publish(ipv4Block);
    };
    expect(add(node, 'c1').answer?.ips).toEqual([
      { address: '10.244.0.6/16', gateway: '10.244.0.9' },
    ]);
  });

  test('refuses a requested address that the pool excludes by the time that its block is open', () => {
    const node = createTestNode();
    const exclude = ['10.244.0.6/32'];
    const pool: Pool = {
      ...{ name: 'default', prefix: '10.244.0.0/16', blockLength: 30, subnet: 'pool' },
      exclude,
    };
    node.onSleep = () => {
      publishPool(node.files, node.place, pool, 30_000);
      node.publish(ipv4Block);
    };
    const { answer } = add(node, 'c1', {}, { args: { cni: { ips: ['10.244.0.6'] } } });
    expect(answer).toMatchObject({ code: 103, msg: expect.stringContaining('excludes it') });
  });

  test('fails after waitMs with code 11 and the reason that the agent reported', () => {
    const node = createTestNode();
    const reason = 'pool exhausted: node-b has 3 blocks free, node-c none';
    node.writeAgent({ pools: { default: { reason } } });
    const start = node.clock.passedMs;
    const { status, answer, log } = add(node, 'c1', { waitMs: 700 });
    expect(status).toBe(1);
    expect(node.clock.passedMs - start).toBe(700);
    expect(answer).toMatchObject({ cniVersion: '1.0.0', code: 11, details: reason });
    expect(answer?.msg).toBe('no free address in pool default on this host');
    expect(log).toContain(reason);
  });

  test.each([
    ['is not ready', { ready: false, reasons: ['no quorum'] }],
    ['is cut off', { pools: { default: { reason: 'no quorum', isBlocked: true } } }],
  ])('does not report the pool as exhausted on a node that %s', (_, agent) => {
    const node = createTestNode();
    node.writeAgent(agent);
    expect(add(node, 'c1', { waitMs: 10 }).answer).toMatchObject({
      code: 11,
      msg: 'cannot allocate an address of pool default',
      details: 'no quorum',
    });
  });

  test('shortens its error details to fit a Kubernetes Event, and logs all reasons', () => {
    const node = createTestNode();
    const more = Array.from(
      { length: 6 },
      (_, at) => `no connection to n${at}. ${'x'.repeat(150)}`,
    );
    node.writeAgent({ ready: false, reasons: ['no quorum', ...more] });
    const { answer, log } = add(node, 'c1', { waitMs: 10 });
    expect(answer?.details).toMatch(
      /^no quorum; .{1,340}\. Run `hedgerow status` on the host for more$/,
    );
    expect(log).toContain('no connection to n5');
  });

  test('reports a network that excludes every address of the pool', () => {
    const node = createTestNode(ipv4Block);
    node.writeAgent({ pools: { default: { reason: 'no other host is reachable' } } });
    const exclude = ['10.244.0.0/17', '10.244.128.0/17'];
    const details =
      'this network excludes all addresses of pool default: exclude fewer, or use another pool';
    expect(add(node, 'c1', { exclude, waitMs: 0 }).answer).toMatchObject({ code: 11, details });
  });

  test('says when the agent is not running', () => {
    const node = createTestNode(ipv4Block);
    for (const id of ['a', 'b', 'c', 'd']) add(node, id);
    node.clock.passedMs += 20_000;
    expect(add(node, 'e', { waitMs: 0 }).answer?.details).toMatch(/agent is not running/);
  });

  test('reuses an address in cooldown after a short wait for a block, or at once if no block can arrive', () => {
    const node = createTestNode(ipv4Block);
    for (const id of ['a', 'b', 'c', 'd']) add(node, id);
    const waited = (id: string): number => {
      del(node, id);
      const start = node.clock.passedMs;
      expect(ips(add(node, `${id}2`))).toHaveLength(1);
      expect(node.files.readdir(`${node.place.boot}/wanted`)).toEqual(['default']);
      return node.clock.passedMs - start;
    };
    expect(waited('a')).toBe(100);
    node.writeAgent({ pools: { default: { reason: 'no other host is reachable' } } });
    expect(waited('b')).toBe(0);
    node.writeAgent({});
    node.clock.passedMs += 20_000;
    expect(waited('c')).toBe(0);
  });

  test('keeps no address of the first pool when the second is full', () => {
    const node = createTestNode(ipv4Block);
    const before = node.files.tree().filter((path) => !path.includes('/wanted/')).length;
    expect(add(node, 'c1', { pools: ['default', 'six'], waitMs: 0 }).answer?.code).toBe(11);
    const after = node.files.tree().filter((path) => /c1:|10\.244\.0\.4\//.test(path));
    expect(after).toEqual([]);
    expect(before).toBeGreaterThan(0);
  });

  test('fails once the agent has sent no heartbeat for half of the hold-down', () => {
    const node = createTestNode(ipv4Block);
    node.clock.passedMs += 12 * 3_600_000 + 1;
    expect(add(node, 'c1').answer).toMatchObject({
      code: 11,
      msg: 'the agent has sent no heartbeat for 43200 s',
    });
    const reasons = ['no guardian is in reach'];
    node.writeAgent({ confirmedSeconds: 0, ready: false, reasons });
    expect(add(node, 'c1').answer).toMatchObject({
      code: 11,
      msg: 'the agent is starting and has not yet confirmed which blocks this host owns',
      details:
        'the blocks of this host may have been reclaimed by other hosts; no guardian is in reach',
    });
    node.writeAgent({});
    expect(add(node, 'c1').status).toBe(0);
  });

  test('waits for a starting agent to confirm which blocks the node owns', () => {
    const node = createTestNode(ipv4Block);
    node.clock.passedMs += 13 * 3_600_000;
    node.writeAgent({ confirmedSeconds: 0, ready: false, reasons: ['the agent is starting'] });
    const startMs = node.clock.passedMs;
    node.onSleep = () => {
      if (node.clock.passedMs - startMs >= 60) node.writeAgent({});
    };
    expect(ips(add(node, 'c1'))).toHaveLength(1);
    expect(node.clock.passedMs - startMs).toBeLessThan(100);
  });

  test('treats a heartbeat with a future timestamp as missing', () => {
    const node = createTestNode(ipv4Block);
    node.clock.passedMs += 60_000;
    node.writeAgent({});
    node.clock.passedMs = 0;
    expect(add(node, 'c1').answer?.code).toBe(11);
  });

  test('fails unless an agent has run since this boot', () => {
    const node = createTestNode(ipv4Block);
    node.writeAgent({ bootId: 'another0' });
    expect(add(node, 'c1').answer?.code).toBe(11);
    node.files.unlink('/run/hedgerow/agent.json');
    expect(add(node, 'c1').answer?.code).toBe(11);
  });
});
